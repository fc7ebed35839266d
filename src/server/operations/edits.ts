/** The operations that change a message in its author's name: correct and retract. Spec: XEP-0308 §3, XEP-0424 §3. Not
 *  here: how the message is found (../conversations/versions.ts), erasing (erase.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { ArchiveIds } from '../../core/archive/ids.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { BackendError } from '../calls/backend-error.ts';
import { isErased, isOfRoom, markOf, removalsIn } from '../conversations/archived.ts';
import type { Archives, Unchecked } from '../conversations/archived.ts';
import { isRoom } from '../conversations/list.ts';
import { isVersion, searchDepth } from '../conversations/originals.ts';
import { copiesOf, originalNamed, type Copy } from '../conversations/versions.ts';
import { archivesOf } from './archives.ts';
import { contentIn, givenContent } from './content.ts';
import { operation, type Context } from './operation.ts';
import { object, text } from '../calls/schema.ts';
import { digestOf, idempotencyKey, parties, partiesIn, submit, submitContent, submitted } from './send.ts';
import { isSameAccount } from '../../core/accounts/predecessors.ts';

export const id = text('The id or the archiveId of the message, or of one of its corrections.', { minLength: 1 });

export interface Parties {
  readonly from: BareJid;
  readonly to: BareJid;
}

/** An archived message. `copy` is the one by which it was found, and the first of `copies`. */
export interface Found extends Parties {
  readonly archives: Archives;
  readonly copy: Copy;
  readonly copies: readonly Copy[];
}

export const isAccount = (context: Context, address: BareJid): boolean =>
  address.endsWith(`@${context.config().domain}`);

const noMessage = ({ from, to }: Parties): BackendError =>
  new BackendError('item-not-found', `"id" names no archived message from ${from} to ${to}.`);

/** Finds any entry. A private message through a room is in its author's archive, and not in the room's.
 *  @throws (rejects) BackendError */
export async function find(context: Context, { from, to }: Parties, name: string): Promise<Found> {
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

export const isOfRemoved = async ({ archives, from, copy }: Found): Promise<boolean> =>
  !isSameAccount(await removalsIn(archives, from), copy.original.archived.at);

/** An edit of a private message would go to the whole room. */
export const isPrivate = (context: Context, { to, copy }: Found): boolean =>
  isRoom(context.config(), to) && copy.conversation.owner !== to;

/** Finds a message of the account that has the name `from` now.
 *  @throws (rejects) BackendError */
async function findOwn(context: Context, between: Parties, name: string): Promise<Found> {
  const found = await find(context, between, name);
  if (!isVersion(found.copy.original) || isPrivate(context, found)) throw noMessage(between);
  if (!(await isOfRemoved(found))) return found;
  throw new BackendError('item-not-found', '"id" names a message of a removed account. It can only be erased.');
}

export const archiveIdOf = ({ secret }: Archives, { conversation }: Copy, { archived }: Unchecked): string =>
  new ArchiveIds(secret, conversation.owner).idOfMessage(archived);

const nickOf = ({ original }: Copy): string | undefined =>
  isOfRoom(original) ? parseJid(original.stanza.attrs.from ?? '')?.resource : undefined;

/** The id by which a new edit names the message; undefined if it has none that readers would follow to it. */
export async function nameOf({ archives, copy: { conversation, original }, from }: Found): Promise<string | undefined> {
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
export function retractionIdOf({ copy: { original }, from, to }: Found): string {
  const earlier = isErased(original) ? markOf(original)?.attrs.id : undefined;
  return earlier?.match(/^[\w-]+$/)?.[0] ?? digestOf(from, to, original.archived.id).slice(0, 32);
}

export function submitRetraction(context: Context, found: Found, target: string) {
  const { from, to, copy } = found;
  const children = [new Element('retract', { xmlns: NS.retraction, id: target })];
  const own = retractionIdOf(found);
  const idempotency = { key: own, digest: own };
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

export const editOperations = { correct, retract };
