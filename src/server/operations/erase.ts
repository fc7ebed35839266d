/** The operation that erases a message wherever this server keeps it. Spec: XEP-0424 §4, XEP-0425 §3. Not here: how it
 *  is found (edits.ts, ../conversations/waiting.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { scopesOf } from '../../console/scopes.ts';
import { isSameAccount } from '../../core/accounts/predecessors.ts';
import { correctedBy } from '../../core/modules/erasure/chat.ts';
import { tombstoneOf } from '../../core/messages/meaning.ts';
import { stampOf } from '../../core/stanzas/time.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { serialize } from '../../core/xml/writer.ts';
import { BackendError } from '../calls/backend-error.ts';
import { succeeds, type Calls } from '../calls/calls.ts';
import { inTime } from '../calls/deadline.ts';
import { boolean, integer, object, text } from '../calls/schema.ts';
import { isErased, isOfRoom, removalsIn, type Unchecked } from '../conversations/archived.ts';
import { isRoom } from '../conversations/list.ts';
import type { Copy } from '../conversations/versions.ts';
import { waitingOf, type Waiting } from '../conversations/waiting.ts';
import { unarchivedName } from '../engine/engine.ts';
import { peerIn } from './archives.ts';
import { archiveIdOf, find, id, isAccount, isOfRemoved, isPrivate, nameOf, retractionIdOf } from './edits.ts';
import { submitRetraction, type Found, type Parties } from './edits.ts';
import { deleteFiles, filesIn } from './files.ts';
import { operation, type Context } from './operation.ts';
import { otherSideOf } from './private-copies.ts';
import { digestOf, parties, submit } from './send.ts';

/** A message as the archives have it, as it waits outside its recipient's archive, or both. */
interface Target extends Parties {
  readonly found: Found | undefined;
  /** The id by which the archives know it. */
  readonly name: string;
  readonly waiting: Waiting | undefined;
}

/** The reasons for which a retraction is not sent, while the erasure stands. */
const refusals = ['item-not-found', 'forbidden', 'not-allowed', 'resource-constraint'] as const;

/** @returns the refusal if no archive has the message */
const findArchived = (context: Context, between: Parties, name: string): Promise<Found | BackendError> =>
  find(context, between, name).catch((error: unknown) => {
    const lacks = ['item-not-found', 'feature-not-implemented'];
    if (error instanceof BackendError && lacks.includes(error.condition)) return error;
    throw error;
  });

/** @throws (rejects) BackendError */
async function targetOf(context: Context, between: Parties, name: string): Promise<Target> {
  const waitingBeside = async (copies: readonly Copy[]) =>
    isAccount(context, between.to) || (isRoom(context.config(), between.to) && copies.length === 0)
      ? waitingOf(context.calls, between, name, copies)
      : undefined;
  const found = await findArchived(context, between, name);
  if (!(found instanceof BackendError)) return { ...between, found, name, waiting: await waitingBeside(found.copies) };
  const waiting = await waitingBeside([]);
  const first = firstOf(waiting);
  if (first === undefined) throw found;
  // What waits may be only a correction of an archived message.
  const corrected = correctedBy(first.stanza) ?? name;
  const original = corrected === name ? found : await findArchived(context, between, corrected);
  if (original instanceof BackendError) return { ...between, found: undefined, name, waiting };
  return { ...between, found: original, name: corrected, waiting: await waitingBeside(original.copies) };
}

const firstOf = (waiting: Waiting | undefined): Unchecked | undefined =>
  waiting?.versions.toSorted((one, other) => one.archived.at - other.archived.at)[0];

/** The versions that still have their content, the newest first. */
const unerasedOf = ({ original, corrections }: Copy): readonly Unchecked[] =>
  [original, ...corrections].filter((entry) => !isErased(entry)).toReversed();

/** The room does it, since it has its latest messages in memory too. */
async function eraseInRoom({ calls }: Context, { archives, copy, to }: Found): Promise<void> {
  if (copy.retraction !== undefined && unerasedOf(copy).length === 0) return;
  const versions = [copy.original, ...unerasedOf(copy).filter((each) => each !== copy.original)];
  await askRoomToErase(calls, to, ...versions.map((each) => archiveIdOf(archives, copy, each)));
}

/** @param ids the stanza ids of a message, and then of its corrections */
async function askRoomToErase(calls: Calls, room: BareJid, ...[id, ...versions]: readonly string[]): Promise<void> {
  const iq = new Element('iq', { type: 'set' });
  const request = iq.c('erase', { xmlns: NS.roomsBackend, id });
  for (const each of versions) request.c('version', { id: each });
  await inTime(calls.make({ type: 'room.request', address: room, xml: serialize(iq) }));
}

/** A stored message refers to the archive for its text, but the memory of an account has copies. */
async function eraseInChat(context: Context, found: Found, name: string): Promise<void> {
  const { archives, from } = found;
  const { store } = archives;
  const [own, at] = [retractionIdOf(found), context.now()];
  const marks = [new Element('retracted', { xmlns: NS.retraction, id: own, stamp: stampOf(at) })];
  // The copy that was named goes last: a repeated request finds the other by its content.
  for (const copy of found.copies.toReversed()) {
    const { owner } = copy.conversation;
    for (const { archived, stanza } of unerasedOf(copy)) {
      const xml = serialize(tombstoneOf(stanza, marks));
      await store.perform({ op: 'archive.replace', owner, id: archived.id, xml });
    }
    const numbers = [copy.original, ...copy.corrections].map(({ archived }) => archived.id);
    const selection = { address: owner, from, ids: [], corrected: [], numbers };
    await inTime(context.calls.make({ type: 'waiting.erase', ...selection, retraction: own }));
  }
  if (found.copies.every(({ retraction }) => retraction !== undefined)) return;
  const canSend = isAccount(context, from) && !isPrivate(context, found) && !(await isOfRemoved(found));
  const target = canSend ? await nameOf(found) : undefined;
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

/** It also takes the message out of what the recipient has missed, since the retraction may be refused. */
async function eraseWaiting(context: Context, { from, to, found, name, waiting }: Target): Promise<void> {
  if (waiting === undefined) return;
  const first = firstOf(waiting);
  // A room that still has the message in its history erases that, and tells its clients.
  const inRoom = first && !isErased(first) ? waiting.stanzaIds[waiting.versions.indexOf(first)] : undefined;
  if (inRoom !== undefined) await succeeds(askRoomToErase(context.calls, to, inRoom), 'gone', ...refusals);
  const target = first?.names[0] ?? name;
  const own = found ? retractionIdOf(found) : digestOf(from, to, target, first?.archived.at).slice(0, 32);
  const number = found?.copies.find(({ conversation }) => conversation.owner === to)?.original.archived.id;
  await inTime(context.calls.make({ type: 'waiting.erase', ...waiting.selection, retraction: own, number }));
  if (found !== undefined || first === undefined || !isAccount(context, from) || !isAccount(context, to)) return;
  if (!isSameAccount(await removalsIn(context, from), first.archived.at)) return;
  // A client without presence, or a session that has not acknowledged it, may show the message.
  const children = [new Element('retract', { xmlns: NS.retraction, id: target })];
  const idempotency = { key: own, digest: own };
  await succeeds(submit(context, { from, to, id: own, children, idempotency }), ...refusals);
}

/** Tombstones count too: an author's retraction in a room, or a request that has failed, leaves their events.
 *  @returns false if an event may have kept its content */
async function eraseEvents({ engine, config }: Context, { from, to, found, waiting }: Target): Promise<boolean> {
  const archived = found?.copies.flatMap((copy) =>
    [copy.original, ...copy.corrections].map((each) => ({
      archiveId: archiveIdOf(found.archives, copy, each),
      at: each.archived.at,
    })),
  );
  const unarchived = waiting?.versions.map(({ archived: { at }, stanza }) => ({
    archiveId: unarchivedName({ from, to, id: stanza.attrs.id }),
    at,
  }));
  // The archive that had these ids has gone with its room, or has let them expire.
  const former = waiting?.stanzaIds.map((archiveId, index) => ({ archiveId, at: unarchived?.[index]?.at ?? 0 }));
  const messages = [...(archived ?? []), ...(unarchived ?? []), ...(former ?? [])];
  return (await engine.eraseEvents?.(messages)) !== false || config().webhooks?.text !== true;
}

const unerasedWaiting = ({ waiting }: Target): readonly Unchecked[] =>
  waiting?.versions.filter((version) => !isErased(version)) ?? [];

/** A version that has expired from her archive may both wait, and be in the sender's. */
function countUnerased(target: Target): number {
  const archived = target.found ? unerasedOf(target.found.copy) : [];
  const ids = new Set(archived.map(({ stanza }) => stanza.attrs.id));
  return archived.length + unerasedWaiting(target).filter(({ stanza }) => !ids.has(stanza.attrs.id)).length;
}

function deleteFilesOf(context: Context, target: Target): Promise<number> {
  const { from, found } = target;
  const versions = [...(found?.copies.flatMap(unerasedOf) ?? []), ...unerasedWaiting(target)];
  const ids = versions.flatMap(({ stanza }) => filesIn(stanza));
  return deleteFiles(context, new Set(ids), from);
}

/** @returns false if an event may have kept its content */
async function eraseTarget(context: Context, target: Target): Promise<boolean> {
  const { found, name } = target;
  const areEventsErased = await eraseEvents(context, target);
  await eraseWaiting(context, target);
  if (found) await (isOfRoom(found.copy.original) ? eraseInRoom(context, found) : eraseInChat(context, found, name));
  return areEventsErased;
}

export const erase = operation({
  title: 'Erase a message',
  description:
    'Removes the content of a message and of its corrections from all archives of this server, and from the messages '
    + 'and webhook events that wait, whoever has written it. It tells clients that the message is retracted, and can '
    + 'be repeated.',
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
    const target = await targetOf(context, { from, to }, input.id);
    const found = target.found && (await otherSideOf(context, target.found));
    const other =
      found
      && (await targetOf(
        context,
        { from: found.from, to: found.to },
        archiveIdOf(found.archives, found.copy, found.copy.original),
      ));
    // The messages go last, since only they tell a repeated request which files there were.
    const authors = other !== undefined && isRoom(context.config(), from) ? other : target;
    const files = input.deleteFiles === true && { deletedFiles: await deleteFilesOf(context, authors) };
    // The copy that was named stays until the other is done, since a repeated request finds the other by it.
    const isOtherErased = other === undefined || (await eraseTarget(context, other));
    if (!isOtherErased)
      throw new BackendError('service-unavailable', 'The sender of webhooks has not answered. Repeat the request.');
    if (await eraseTarget(context, target)) return { erased: countUnerased(target), ...files };
    const sentence = 'The archives are erased, but the sender of webhooks has not answered. Repeat the request.';
    throw new BackendError('service-unavailable', sentence);
  },
});
