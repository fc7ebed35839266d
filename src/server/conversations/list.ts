/** Finds all conversations of an account, and brings the summaries of those that have changed up to date. It all
 *  follows from the archives, so chat does nothing for it. Spec: XEP-0490 §4.1, XEP-0402 §3. Not here: what a summary
 *  says (summary.ts), one page from a store that has a row for each (rows.ts). @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Config } from '../../config/config.ts';
import { ArchiveIds } from '../../core/archive/ids.ts';
import { rights } from '../../core/modules/rooms/state/access.ts';
import { restored } from '../../core/modules/rooms/state/configuration-form.ts';
import { defaultConfiguration } from '../../core/modules/rooms/state/configuration.ts';
import { parseBare } from '../../core/stanzas/jid.ts';
import { readEach } from '../../core/store/account-pages.ts';
import { hasCapability } from '../../core/store/capabilities.ts';
import { askBackendStore, type ArchivedRoom } from '../../core/store/backend-operations.ts';
import type { FullStore } from '../../core/store/operations.ts';
import { runTask } from '../../core/store/run-task.ts';
import { unbounded } from '../../core/store/server-list.ts';
import { NS } from '../../core/xml/namespaces.ts';
import type { Log } from '../../runtime/log.ts';
import type { Conversation } from './archived.ts';
import { Blocks } from './blocked.ts';
import { readCache, writeCache, type Cache, type Summaries } from './cache.ts';
import { entriesOf } from './entries.ts';
import { summarize, type Summary } from './summary.ts';

/** The cache is written whole, so only so many chats are listed: those with the newest entries. */
const mostChats = 5_000;
/** So many conversations are read at a time, which bounds the memory for their pages. */
export const concurrency = 64;
/** No archive has longer ids. */
const longestId = 256;

export interface ArchiveServer {
  config(): Config;
  readonly log: Log;
  readonly store: FullStore;
  readonly secret: string;
}

/** A conversation that may be listed. */
interface Candidate {
  readonly address: BareJid;
  readonly conversation: Conversation;
  /** The numbers of the oldest entry of its archive, and of its own newest one. */
  readonly first: number;
  readonly last: number;
  readonly name?: string;
}

export interface Listed {
  readonly address: BareJid;
  readonly type: 'chat' | 'room';
  readonly name?: string | undefined;
  readonly summary: Summary;
}

/** @param joined the rooms in which the account has a session
 *  @returns its conversations, in no order */
export async function conversationsOf(
  server: ArchiveServer,
  account: BareJid,
  joined: readonly string[],
): Promise<readonly Listed[]> {
  const { store, log } = server;
  const [cache, positions] = await Promise.all([readCache(store, account), itemsOf(store, account, NS.displayed)]);
  const [{ upTo, chats }, rooms] = await Promise.all([chatsOf(server, cache), roomsOf(server, account, joined)]);
  const fresh = {
    account,
    upTo,
    chats: await allRefreshed(server, account, chats, new Map(cache.chats), positions),
    rooms: await allRefreshed(server, account, rooms, new Map(cache.rooms), positions),
  };
  // The list is right without the cache, so it waits for no commit.
  writeCache(store, fresh, cache).catch((err: unknown) => log.warn({ err, account }, 'conversations are not cached'));
  const names = new Map(rooms.map(({ address, name }) => [address, name]));
  return [
    ...fresh.chats.map(([address, summary]): Listed => ({ address, type: 'chat', summary })),
    ...fresh.rooms.map(([address, summary]): Listed => ({ address, type: 'room', name: names.get(address), summary })),
  ];
}

/** Brings a summary up to date.
 *  @param position the payload of her read position */
export async function refreshed(
  { store, secret }: ArchiveServer,
  reader: BareJid,
  { conversation, first, last }: Pick<Candidate, 'conversation' | 'first' | 'last'>,
  kept: Summary | undefined,
  position: string | undefined,
): Promise<Summary> {
  const displayed = stanzaIdIn(position) ?? kept?.displayed;
  const known = kept !== undefined && kept.oldest >= first ? kept : undefined;
  if (known !== undefined && known.upTo >= last && known.displayed === displayed) return known;
  const ids = new ArchiveIds(secret, conversation.owner);
  return summarize(entriesOf({ store, secret }, conversation), { reader, ids, displayed, known });
}

/** Sorts the newest first. The numbers of imported messages don't follow their times. */
export const rankOf = ({ at, id }: NonNullable<Summary['last']>): string =>
  [at, id].map((number) => (Number.MAX_SAFE_INTEGER - number).toString(36).padStart(11, '0')).join('-');

async function allRefreshed(
  server: ArchiveServer,
  reader: BareJid,
  candidates: readonly Candidate[],
  cached: ReadonlyMap<BareJid, Summary>,
  positions: ReadonlyMap<string, string>,
): Promise<Summaries> {
  async function refresh(candidate: Candidate): Promise<Summaries[number]> {
    const { address } = candidate;
    return [address, await refreshed(server, reader, candidate, cached.get(address), positions.get(address))];
  }
  const summaries = [];
  for (let from = 0; from < candidates.length; from += concurrency)
    summaries.push(...(await Promise.all(candidates.slice(from, from + concurrency).map(refresh))));
  return summaries;
}

const stanzaIdIn = (item: string | undefined): string | undefined =>
  item ? parse(item).getChild('stanza-id')?.attrs.id?.slice(0, longestId) : undefined;

/** The payloads in a node of the account whose items are named by bare addresses. */
export async function itemsOf(
  store: FullStore,
  owner: BareJid,
  node: string,
  ids?: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const all = { isLast: false, limit: unbounded, maxLength: Number.MAX_SAFE_INTEGER, skipsCount: true } as const;
  const page = await store.perform({ op: 'item.read', owner, node, ...all, ...(ids && { ids }) });
  return new Map(page?.items.map(({ id, xml }) => [parseBare(id) ?? id, xml]));
}

/** Under the address of a room, an account's own archive has invitations and private messages. They are no chat. */
async function chatsOf({ store, config }: ArchiveServer, { account: owner, upTo: after, chats: cached }: Cache) {
  const { first, peers } = await runTask(store, askBackendStore({ op: 'conversation.peers', owner, after }));
  const newest = new Map(cached.map(([peer, { upTo }]) => [peer, upTo]));
  for (const { peer, last } of peers) if (!isRoom(config(), peer)) newest.set(peer, last);
  const chats = [...newest].flatMap(([address, last]): Candidate[] =>
    first === null || last < first ? [] : [{ address, conversation: { owner, with: address }, first, last }],
  );
  return {
    upTo: peers.reduce((most, { last }) => Math.max(most, last), after),
    chats: chats.sort((one, other) => other.last - one.last).slice(0, mostChats),
  };
}

/** Whether an address is that of a room of this server. */
export const isRoom = ({ rooms: { domain } }: ReturnType<ArchiveServer['config']>, address: BareJid): boolean =>
  domain !== false && address.endsWith(`@${domain}`);

async function roomsOf(server: ArchiveServer, account: BareJid, joined: readonly string[]): Promise<Candidate[]> {
  const { store } = server;
  const also = [...joined, ...(await itemsOf(store, account, NS.bookmarks)).keys()];
  const found = await runTask(store, askBackendStore({ op: 'conversation.rooms', account, also }));
  const rooms = hasCapability(store, 'indexesRooms') ? found : await withOwnRecords(store, found);
  const blocks = await Blocks.read(store, account);
  const shown = [];
  for (const room of rooms)
    if (!(await blocks?.hides(room.record)) || also.includes(room.record.room)) shown.push(room);
  return shown.flatMap(({ record, first, last }) => {
    const { name, isReadable } = roomFor(server, account, record, joined);
    return isReadable ? { address: record.room, conversation: { owner: record.room }, first, last, name } : [];
  });
}

/** A wrapper may have other records than the index of the store inside it, and its own decide who reads a room. */
async function withOwnRecords(store: FullStore, rooms: readonly ArchivedRoom[]): Promise<readonly ArchivedRoom[]> {
  const addresses = rooms.map(({ record }) => record.room);
  const records = await readEach(addresses, (room) => store.perform({ op: 'room.read', room }));
  return rooms.flatMap((room, index) => (records[index] ? { ...room, record: records[index] } : []));
}

/** The name of a room, and whether the clients of an account may read its archive now. */
export function roomFor(
  { config }: ArchiveServer,
  account: BareJid,
  { room, options, affiliations }: ArchivedRoom['record'],
  joined: readonly string[],
): { readonly name: string; readonly isReadable: boolean } {
  const { rooms, archive, domain } = config();
  const configuration = restored(defaultConfiguration(), options, rooms.limits);
  // A subscriber has a record even without an affiliation, and has given the password.
  const affiliationOf = (address: string) =>
    affiliations.find(({ jid, affiliation }) => jid === address && affiliation !== 'none')?.affiliation;
  const affiliation = affiliationOf(account) ?? affiliationOf(domain) ?? 'none';
  const isInside =
    joined.includes(room) || affiliations.some(({ jid, subscription }) => jid === account && subscription);
  const mayRead = rights.content(configuration, { affiliation, role: isInside ? 'visitor' : 'none' });
  const isArchived = isRoom(config(), room) && archive?.rooms === true && configuration.isArchived;
  return { name: configuration.name, isReadable: mayRead && isArchived };
}
