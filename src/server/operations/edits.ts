/** The operations that change a message after it was sent: correct, retract and erase. Spec: XEP-0308 §3, XEP-0424 §3,
 *  §4, XEP-0425 §3. Not here: how the message is found (../conversations/versions.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { scopesOf } from '../../console/scopes.ts';
import { ArchiveIds } from '../../core/archive/ids.ts';
import { tombstoneOf } from '../../core/messages/meaning.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { stampOf } from '../../core/stanzas/time.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { serialize } from '../../core/xml/writer.ts';
import { BackendError } from '../calls/backend-error.ts';
import { succeeds } from '../calls/calls.ts';
import { inTime } from '../calls/deadline.ts';
import { isErased, isOfRoom, markOf, removalsIn } from '../conversations/archived.ts';
import type { Archives, Unchecked } from '../conversations/archived.ts';
import { isRoom } from '../conversations/list.ts';
import { isVersion, searchDepth } from '../conversations/originals.ts';
import { copiesOf, originalNamed, type Copy } from '../conversations/versions.ts';
import { archivesOf, peerIn } from './archives.ts';
import { contentIn, givenContent } from './content.ts';
import { deleteFiles, filesIn } from './files.ts';
import { operation, type Context } from './operation.ts';
import { boolean, integer, object, text } from '../calls/schema.ts';
import { digestOf, idempotencyKey, parties, partiesIn, submit, submitContent, submitted } from './send.ts';
import { isSameAccount } from '../../core/accounts/predecessors.ts';

const id = text('The id or the archiveId of the message, or of one of its corrections.', { minLength: 1 });

interface Parties {
  readonly from: BareJid;
  readonly to: BareJid;
}

/** An archived message. `copy` is the one by which it was found, and the first of `copies`. */
interface Found extends Parties {
  readonly archives: Archives;
  readonly copy: Copy;
  readonly copies: readonly Copy[];
}

const isAccount = (context: Context, address: BareJid): boolean => address.endsWith(`@${context.config().domain}`);

const noMessage = ({ from, to }: Parties): BackendError =>
  new BackendError('item-not-found', `"id" names no archived message from ${from} to ${to}.`);

/** Finds any entry. A private message through a room is in its author's archive, and not in the room's.
 *  @throws (rejects) BackendError */
async function find(context: Context, { from, to }: Parties, name: string): Promise<Found> {
  const archives = archivesOf(context);
  const sides = [
    { owner: to, with: from },
    { owner: from, with: to },
  ].filter(({ owner }) => isAccount(context, owner));
  const inRoom = isRoom(context.config(), to) ? await copiesOf(archives, [{ owner: to }], from, name) : [];
  const copies = inRoom.length > 0 ? inRoom : await copiesOf(archives, sides, from, name);
  const [copy] = copies;
  if (copy === undefined) throw noMessage({ from, to });
  return { from, to, archives, copy, copies };
}

const isOfRemoved = async ({ archives, from, copy }: Found): Promise<boolean> =>
  !isSameAccount(await removalsIn(archives, from), copy.original.archived.at);

/** An edit of a private message would go to the whole room. */
const isPrivate = (context: Context, { to, copy }: Found): boolean =>
  isRoom(context.config(), to) && copy.conversation.owner !== to;

/** Finds a message of the account that has the name `from` now.
 *  @throws (rejects) BackendError */
async function findOwn(context: Context, between: Parties, name: string): Promise<Found> {
  const found = await find(context, between, name);
  if (!isVersion(found.copy.original) || isPrivate(context, found)) throw noMessage(between);
  if (!(await isOfRemoved(found))) return found;
  throw new BackendError('item-not-found', '"id" names a message of a removed account. It can only be erased.');
}

const archiveIdOf = ({ secret }: Archives, { conversation }: Copy, { archived }: Unchecked): string =>
  new ArchiveIds(secret, conversation.owner).idOfMessage(archived);

const nickOf = ({ original }: Copy): string | undefined =>
  isOfRoom(original) ? parseJid(original.stanza.attrs.from ?? '')?.resource : undefined;

/** The id by which a new edit names the message; undefined if it has none that readers would follow to it. */
async function nameOf({ archives, copy: { conversation, original }, from }: Found): Promise<string | undefined> {
  const [name] = original.names;
  const latest = name === undefined ? undefined : await originalNamed(archives, conversation, from, name);
  return latest?.archived.id === original.archived.id ? name : undefined;
}

const unnamed = (): BackendError =>
  new BackendError(
    'conflict',
    `"id" names a message that clients can't find: it has no id of its own, or ${searchDepth} entries have followed.`,
  );

/** All attempts to retract a message send the same stanza. */
function retractionIdOf({ copy: { original }, from, to }: Found): string {
  const earlier = isErased(original) ? markOf(original)?.attrs.id : undefined;
  return earlier?.match(/^[\w-]+$/)?.[0] ?? digestOf(from, to, original.archived.id).slice(0, 32);
}

function submitRetraction(context: Context, found: Found, target: string) {
  const { from, to, copy } = found;
  const children = [new Element('retract', { xmlns: NS.retraction, id: target })];
  const own = retractionIdOf(found);
  const idempotency = 'servesBackends' in context.store ? { key: own, digest: own } : undefined;
  return submit(context, { from, to, id: own, nick: nickOf(copy), children, idempotency });
}

const correct = operation({
  title: 'Correct a message',
  description:
    'Replaces the whole content of an archived message, in the name of its author. The archives keep the earlier '
    + 'versions.',
  scope: 'messages:edit',
  writes: true,
  lastArgument: 'body',
  input: object({ ...parties, id }, { ...givenContent, idempotencyKey }),
  output: submitted,
  async run(context, input) {
    const content = contentIn(input);
    const found = await findOwn(context, partiesIn(context, input), input.id);
    const { from, to, copy } = found;
    if (copy.retraction !== undefined || copy.original.kind === 'tombstone')
      throw new BackendError('conflict', '"id" names a message that has been retracted.');
    const replaces = await nameOf(found);
    if (replaces === undefined) throw unnamed();
    return submitContent(context, { from, to, nick: nickOf(copy) }, content, { key: input.idempotencyKey, replaces });
  },
});

const retract = operation({
  title: 'Retract a message',
  description:
    "Takes an archived message back, in the name of its author. A room's archive drops its content; the archives of "
    + 'a chat keep it. A repeated request sends nothing new.',
  scope: 'messages:edit',
  writes: true,
  input: object({ ...parties, id }),
  output: submitted,
  async run(context, input) {
    const found = await findOwn(context, partiesIn(context, input), input.id);
    const { archives, copy, copies, to } = found;
    // The sender's archive may have a retraction that the recipient has refused.
    const theirs = copies.find(({ conversation }) => conversation.owner === to);
    const { retraction } = theirs ?? copy;
    if (retraction !== undefined) {
      const archived = theirs && { archiveId: archiveIdOf(archives, theirs, retraction) };
      return { id: retraction.stanza.attrs.id ?? '', ...archived, isDuplicate: true };
    }
    const target = isOfRoom(copy.original) ? archiveIdOf(archives, copy, copy.original) : await nameOf(found);
    if (target === undefined) throw unnamed();
    return submitRetraction(context, found, target);
  },
});

/** The versions that still have their content, the newest first. */
const unerasedOf = ({ original, corrections }: Copy): readonly Unchecked[] =>
  [original, ...corrections].filter((entry) => !isErased(entry)).toReversed();

/** The room does it, since it has its latest messages in memory too. */
async function eraseInRoom({ calls }: Context, { archives, copy, to }: Found): Promise<void> {
  if (copy.retraction !== undefined && unerasedOf(copy).length === 0) return;
  const iq = new Element('iq', { type: 'set' });
  const request = iq.c('erase', { xmlns: NS.roomsBackend, id: archiveIdOf(archives, copy, copy.original) });
  for (const each of unerasedOf(copy))
    if (each !== copy.original) request.c('version', { id: archiveIdOf(archives, copy, each) });
  await inTime(calls.make({ type: 'room.request', address: to, xml: serialize(iq) }));
}

/** A message that waits for an account refers to the archive for its text. */
async function eraseInChat(context: Context, found: Found, name: string): Promise<void> {
  const { archives, from } = found;
  const { store } = archives;
  const [own, at] = [retractionIdOf(found), Date.now()];
  const marks = [new Element('retracted', { xmlns: NS.retraction, id: own, stamp: stampOf(at) })];
  // The copy that was named goes last: a repeated request finds the other by its content.
  for (const copy of found.copies.toReversed())
    for (const { archived, stanza } of unerasedOf(copy)) {
      const xml = serialize(tombstoneOf(stanza, marks));
      await store.perform({ op: 'archive.replace', owner: copy.conversation.owner, id: archived.id, xml });
    }
  if (found.copies.every(({ retraction }) => retraction !== undefined)) return;
  const canSend = isAccount(context, from) && !isPrivate(context, found) && !(await isOfRemoved(found));
  const target = canSend ? await nameOf(found) : undefined;
  const refusals = ['item-not-found', 'forbidden', 'not-allowed', 'resource-constraint'] as const;
  if (target !== undefined) await succeeds(submitRetraction(context, found, target), ...refusals);
  // Where the author's retraction has not come, the archive gets one, for lists and for clients that catch up.
  for (const copy of (await find(context, found, name)).copies) {
    if (copy.retraction !== undefined) continue;
    const { archived, stanza } = copy.original;
    const retraction = tombstoneOf(stanza, []);
    retraction.attrs.id = own;
    retraction.children = retraction.getChildElements().filter(({ name }) => name === 'occupant-id' || name === 'x');
    const named = (await nameOf({ ...found, copy })) ?? archiveIdOf(archives, copy, copy.original);
    retraction.c('retract', { xmlns: NS.retraction, id: named });
    const entry = { owner: copy.conversation.owner, peer: archived.peer, at, xml: serialize(retraction) };
    await store.perform({ op: 'archive.append', entries: [entry] });
  }
}

/** Tombstones count too: an author's retraction in a room, or a request that has failed, leaves their events.
 *  @returns false if an event may have kept its content */
async function eraseEvents({ engine, config }: Context, { archives, copies }: Found): Promise<boolean> {
  const messages = copies.flatMap((copy) =>
    [copy.original, ...copy.corrections].map((each) => ({
      archiveId: archiveIdOf(archives, copy, each),
      at: each.archived.at,
    })),
  );
  return (await engine.eraseEvents?.(messages)) !== false || config().webhooks?.text !== true;
}

function deleteFilesOf(context: Context, { copies, from }: Found): Promise<number> {
  const ids = copies.flatMap(unerasedOf).flatMap(({ stanza }) => filesIn(stanza));
  return deleteFiles(context, new Set(ids), from);
}

const erase = operation({
  title: 'Erase a message',
  description:
    'Removes the content of a message and of its corrections from all archives of this server and from the webhook '
    + 'events that wait, whoever has written it, and tells clients that it is retracted. It can be repeated.',
  scope: 'messages:erase',
  writes: true,
  isDestructive: true,
  input: object(
    {
      from: text('Its author, who may be a user of another server.', { minLength: 1 }),
      to: parties.to,
      id,
    },
    { deleteFiles: boolean("Also deletes its author's uploads that it links to. Needs the scope files:delete too.") },
  ),
  output: object(
    { erased: integer('How many versions of the message still had their content.') },
    { deletedFiles: integer('With "deleteFiles", how many files this request has deleted.') },
  ),
  async run(context, input) {
    if (input.deleteFiles === true && !scopesOf(context).includes('files:delete'))
      throw new BackendError('forbidden', '"deleteFiles" needs a token with the scope files:delete.');
    const { domain } = context.config();
    const [from, to] = [peerIn(input.from, domain, 'from'), peerIn(input.to, domain, 'to')];
    const found = await find(context, { from, to }, input.id);
    // The archives go last, since only they tell a repeated request which files there were.
    const files = input.deleteFiles === true && { deletedFiles: await deleteFilesOf(context, found) };
    const areEventsErased = await eraseEvents(context, found);
    await (isOfRoom(found.copy.original) ? eraseInRoom(context, found) : eraseInChat(context, found, input.id));
    if (areEventsErased) return { erased: unerasedOf(found.copy).length, ...files };
    const sentence = 'The archives are erased, but the sender of webhooks has not answered. Repeat the request.';
    throw new BackendError('service-unavailable', sentence);
  },
});

export const editOperations = { correct, retract, erase };
