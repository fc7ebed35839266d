/** Reads the entries of an archive, each with what it claims to be. Not here: whether a correction or a retraction is
 *  its author's to make (originals.ts), and the entries as readers get them (entries.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { ArchiveIds } from '../../core/archive/ids.ts';
import { importedNumber } from '../../core/archive/lookup.ts';
import { meaningOf, namesOf, tombstoneOf, type Meaning } from '../../core/messages/meaning.ts';
import { defaultSizes } from '../../core/config/sizes.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { childIn } from '../../core/stanzas/stanza.ts';
import type { ArchivedMessage, ArchiveQuery } from '../../core/store/archive-operations.ts';
import { runTask } from '../../core/store/run-task.ts';
import type { Store } from '../../core/store/store.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { serialize } from '../../core/xml/writer.ts';
import { readRemovals, type RemovalTimes } from '../../core/accounts/predecessors.ts';

/** A room's archive, or the part of an account's archive with one peer. */
export type Conversation = Pick<ArchiveQuery, 'owner' | 'with'>;

/** The archives of a server. */
export interface Archives {
  readonly store: Store;
  /** What the ids of archived messages are made with. */
  readonly secret: string;
}

export type Unchecked = Meaning & {
  readonly archived: ArchivedMessage;
  readonly stanza: Element;
  /** The bare address of who has sent it. Imported messages of a room may only have that of the room. */
  readonly author: BareJid;
  /** The ids that its sender has given it. */
  readonly names: readonly string[];
};

/** Most conversations are read up to their last few messages, so pages begin small. */
const pageLimits = { first: 8, most: 512 };

export function entryOf(archived: ArchivedMessage, owner: BareJid): Unchecked {
  const stanza = parse(archived.xml);
  const author = archived.sender ?? parseJid(stanza.attrs.from ?? '')?.bare ?? owner;
  return { archived, stanza, author, names: namesOf(stanza), ...meaningOf(stanza) };
}

/** Whether an entry is of a room's archive. An account's archive has no `groupchat`. */
export const isOfRoom = ({ stanza }: Unchecked): boolean => stanza.attrs.type === 'groupchat';

/** The `<retracted/>` of an erased entry, whose `id` is that of the retraction (XEP-0424 §4). */
export const markOf = ({ stanza }: Unchecked): Element | undefined => childIn(stanza, 'retracted', NS.retraction);

/** Whether nothing is left to erase. A room refuses a sender's own mark, but in a chat one can stand beside content. */
export function isErased(entry: Unchecked): boolean {
  const mark = markOf(entry);
  if (mark === undefined || isOfRoom(entry)) return mark !== undefined;
  const { xmlns, id, stamp } = mark.attrs;
  const tombstone = tombstoneOf(entry.stanza, [new Element('retracted', { xmlns, id, stamp })]);
  return serialize(tombstone) === serialize(entry.stanza);
}

/** What is equal in the entries of one person. Behind the address of a room are many people, and a nick can change
 *  hands (XEP-0308 §4, XEP-0421 §4). Accounts of one name differ only by {@link removalsIn}. */
export function identityOf(entry: Unchecked, owner: BareJid): string {
  const { stanza, author } = entry;
  const { from = '' } = stanza.attrs;
  const isOfOccupant = isOfRoom(entry) || (author !== owner && childIn(stanza, 'x', NS.mucUser) !== undefined);
  const isAuthorUnknown = isOfOccupant && from.split('/', 1)[0] === author;
  return isAuthorUnknown ? `${from}\n${childIn(stanza, 'occupant-id', NS.occupantIds)?.attrs.id}` : author;
}

/** When accounts with the address of an author were removed. */
export const removalsIn = async ({ store }: { readonly store: Store }, author: BareJid): Promise<RemovalTimes> =>
  runTask(store, readRemovals(author));

/** The conversation to which an entry belongs. */
export const conversationOf = (entry: Unchecked, owner: BareJid): Conversation =>
  isOfRoom(entry) ? { owner } : { owner, with: parseJid(entry.archived.peer)?.bare ?? entry.archived.peer };

/** The entries of a range: the newest first, or with `isLast: false` the oldest first. */
export async function* scan(
  store: Store,
  range: Conversation & Partial<Pick<ArchiveQuery, 'before' | 'after' | 'start' | 'end' | 'isLast'>>,
): AsyncGenerator<Unchecked, undefined> {
  let query: ArchiveQuery = { isLast: true, ...range, limit: pageLimits.first, maxLength: defaultSizes.pageLength };
  for (;;) {
    const page = await store.perform({ op: 'archive.read', ...query });
    const messages = (query.isLast ? page?.messages.toReversed() : page?.messages) ?? [];
    for (const archived of messages) yield entryOf(archived, range.owner);
    const id = messages.at(-1)?.id;
    // Without a page the message `before` has expired, and the older ones with it.
    if (page?.more !== true || id === undefined) return;
    const limit = Math.min(8 * query.limit, pageLimits.most);
    query = { ...query, ...(query.isLast ? { before: id } : { after: id }), limit };
  }
}

/** The entry of a conversation with this number, unless it has expired. */
export async function entryAt(store: Store, conversation: Conversation, id: number) {
  const wanted = { ids: [id], isLast: false, limit: 1, maxLength: defaultSizes.pageLength };
  const archived = (await store.perform({ op: 'archive.read', ...conversation, ...wanted }))?.messages[0];
  return archived && entryOf(archived, conversation.owner);
}

/** The number of a stanza id in an archive; undefined if the id is none of that archive. */
export const numberOf = async ({ store, secret }: Archives, owner: BareJid, id: string): Promise<number | undefined> =>
  new ArchiveIds(secret, owner).numberOf(id) ?? (await runTask(store, importedNumber(owner, id)));
