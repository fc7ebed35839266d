/** What a simulated store keeps: plain maps that outlive a crash. Spec: src/core/store/store.ts. Not here: when
 *  a request is carried out, and whether (simulator/store.ts, checker/schedules/slow-store.ts, world.ts);
 *  durability, which is the business of the real ones (src/stores). @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type { ArchivedMessage, ArchiveEntry, ArchiveOperation, ArchiveOutcome, ArchivingOperations, ArchivingRequest } from '../../src/core/store/archive-operations.ts';
import type { LastItem, NodeOperations } from '../../src/core/store/node-operations.ts';
import type { AnyRequest } from '../../src/core/store/operations.ts';
import type { Aside, OfflineMessage, OfflinePage, RosterRecord, StoreReply, StoreRequest } from '../../src/core/store/store.ts';
import type { Request } from '../store/history.ts';
import type { KeptNode } from '../store/node-model.ts';
import { Archives } from './archives.ts';
import { Nodes, Refusal } from './nodes.ts';

interface Kept {
  version: number;
  readonly roster: Map<BareJid, RosterRecord>;
  sequence: number;
  offline: OfflineMessage[];
  readonly documents: Map<string, string>;
  privacy: string | null;
}

/** The durable part of a store; a wrong one can stand in for it. */
export interface Contents {
  /** Carries out a request, at once and wholly. */
  perform(request: ArchivingRequest): StoreReply;
  /** Makes an account that has nothing yet. */
  add(account: BareJid): void;
  roster(account: BareJid): readonly RosterRecord[];
  /** The messages that are kept, oldest first. */
  offline(account: BareJid): readonly OfflineMessage[];
  /** All that an archive has, oldest first. */
  archive(owner: BareJid): readonly ArchivedMessage[];
  /** The nodes of everybody. */
  nodes(): readonly KeptNode[];
  /** The privacy lists of an account. */
  privacy(account: BareJid): string | null;
}

/** Makes the contents of a store with these accounts.
 *  @param setsAside whether it knows how to set messages aside; a store need not */
export function contentsOf(accounts: readonly BareJid[], setsAside = true): Contents {
  const all = new Map<BareJid, Kept>();
  const add = (account: BareJid): void => void all.set(account, { version: 0, roster: new Map(), sequence: 0, offline: [], documents: new Map(), privacy: null });
  accounts.forEach(add);
  const rooms = new Map<BareJid, Extract<StoreRequest, { op: 'room.write' }>>();
  const archives = new Archives();
  const nodes = new Nodes();
  const performPlain = (request: StoreRequest): StoreReply => ('account' in request ? perform(all.get(request.account), request) : performForRooms(rooms, request));
  return {
    add,
    perform: (request) => {
      if (request.op === 'account.remove') return all.delete(request.account);
      if (request.op === 'account.list') return [...all].filter(([, { roster }]) => request.contact === undefined || roster.has(request.contact)).map(([account]) => account).sort();
      const ofNodes = nodeRequestIn(request);
      if (ofNodes?.op === 'node.write' && !all.has(ofNodes.owner)) throw new Refusal(`there is no account ${ofNodes.owner}`);
      if (ofNodes?.op === 'item.last' && ofNodes.reader !== undefined) return withStandings(nodes.perform(ofNodes) as readonly LastItem[], ofNodes.reader, all) as unknown as StoreReply;
      if (ofNodes !== undefined) return nodes.perform(ofNodes) as unknown as StoreReply;
      // What is asked of an archive is answered as a store of archives does: the core knows which of the two it has.
      if (isForArchives(request)) return performForArchives({ all, rooms, archives }, request) as unknown as StoreReply;
      const reply = performPlain(withText(archives, request));
      if (setsAside || request.op !== 'account.read') return reply;
      const { exists, offline, guarded } = reply as StoreReply<'account.read'>;
      return { exists, offline, ...(guarded && { guarded }) };
    },
    roster: (account) => [...(all.get(account)?.roster.values() ?? [])],
    offline: (account) => all.get(account)?.offline ?? [],
    archive: (owner) => archives.of(owner),
    nodes: () => nodes.all,
    privacy: (account) => all.get(account)?.privacy ?? null,
  };
}

/** Among whose requests one has its turn: a store answers those of one account in their order. */
export function accountsOf(request: ArchivingRequest): readonly string[] {
  if ('account' in request) return [request.account];
  if (request.op === 'archive.append') return [...new Set(request.entries.map(({ owner }) => owner))];
  return ['owner' in request ? request.owner : ''];
}

/** What is asked of nodes, for which the core has no type of its own either. */
const nodeRequestIn = (request: AnyRequest): Request<keyof NodeOperations> | undefined => (/^(node|item)\./.test(request.op) ? request as Request<keyof NodeOperations> : undefined);

/** Says of each owner how somebody stands to him. */
const withStandings = (items: readonly LastItem[], reader: BareJid, all: ReadonlyMap<BareJid, Kept>): readonly LastItem[] => items.map((last) => {
  const owner = all.get(last.owner);
  const contact = owner?.roster.get(reader);
  return { ...last, standing: { isGuarded: (owner?.privacy ?? null) !== null, ...(contact && { contact }) } };
});

type ArchiveRequest = Exclude<ArchivingRequest, StoreRequest>;

const isForArchives = (request: ArchivingRequest): request is ArchiveRequest => request.op.startsWith('archive.');

interface Places {
  readonly all: ReadonlyMap<BareJid, Kept>;
  readonly rooms: ReadonlyMap<BareJid, unknown>;
  readonly archives: Archives;
}

function performForArchives(places: Places, request: ArchiveRequest): ArchivingOperations[ArchiveOperation]['reply'] {
  const { archives } = places;
  switch (request.op) {
    case 'archive.append':
      return request.entries.map((entry) => appendToArchive(places, entry));
    case 'archive.read':
      return archives.read(request);
    case 'archive.replace':
      return archives.replace(request.owner, request.id, request.xml);
    case 'archive.expire':
      return archives.expire(request.before, request.limit);
  }
}

function appendToArchive({ all, rooms, archives }: Places, { offline, ...entry }: ArchiveEntry): ArchiveOutcome {
  const kept = all.get(entry.owner);
  if (kept === undefined && !rooms.has(entry.owner)) return 'no-owner';
  if (offline === undefined) return { id: archives.append(entry).id };
  if (kept !== undefined && kept.privacy !== null && offline.screened !== true) return 'guarded';
  const isFull = kept !== undefined && offline.aside === undefined && waiting(kept.offline).length >= offline.limit;
  if (isFull && offline.required === true) return { id: 0, waits: false };
  const { id, at, xml } = archives.append(entry);
  return { id, waits: append(kept, { at, xml, ...offline, archived: id }) === 'stored' };
}

/** A message that waits has the text that the archive has. */
function withText(archives: Archives, request: StoreRequest): StoreRequest {
  if (request.op !== 'offline.append' || request.archived === undefined) return request;
  const kept = archives.find(request.account, request.archived);
  if (kept === undefined) throw new RangeError(`the archive of ${request.account} has no message ${request.archived}`);
  return { ...request, xml: kept.xml };
}

function performForRooms(rooms: Map<BareJid, Extract<StoreRequest, { op: 'room.write' }>>, request: StoreRequest): StoreReply {
  switch (request.op) {
    case 'room.list':
      return [...rooms.values()].map(({ listing }) => listing);
    case 'room.read':
      return rooms.get(request.room)?.record ?? null;
    case 'room.write':
      rooms.set(request.record.room, request);
      return null;
    case 'room.remove':
      rooms.delete(request.room);
      return null;
    default:
      return refuse(request);
  }
}

function perform(kept: Kept | undefined, request: StoreRequest): StoreReply {
  switch (request.op) {
    case 'account.read':
      return { exists: kept !== undefined, offline: waiting(kept?.offline).length, aside: (kept?.offline.length ?? 0) - waiting(kept?.offline).length, ...((kept?.privacy ?? null) !== null && { guarded: true }) };
    case 'roster.read':
      return { version: kept?.version ?? 0, records: [...(kept?.roster.values() ?? [])] };
    case 'offline.read':
      return pageOf(request.after === undefined ? waiting(kept?.offline) : (kept?.offline ?? []).filter(({ sequence }) => sequence > (request.after ?? 0)), request.maxBytes);
    case 'offline.append':
      return append(kept, request);
    case 'privacy.read':
      return kept?.privacy ?? null;
    case 'document.read':
      return kept?.documents.get(`${request.space} ${request.key}`) ?? null;
    default:
      return kept === undefined ? refuse(request) : change(kept, request);
  }
}

function change(kept: Kept, request: StoreRequest): StoreReply {
  switch (request.op) {
    case 'roster.write':
      kept.roster.set(request.record.jid, request.record);
      return (kept.version += 1);
    case 'roster.remove':
      kept.roster.delete(request.jid);
      return (kept.version += 1);
    case 'offline.remove':
      if (request.aside === undefined) kept.offline = kept.offline.filter(({ sequence }) => sequence > request.upTo);
      else setAside(kept, ({ sequence }) => sequence <= request.upTo, request.aside);
      return null;
    case 'privacy.write':
      kept.privacy = request.xml;
      return null;
    case 'document.write':
      kept.documents.set(`${request.space} ${request.key}`, request.xml);
      return null;
    default:
      return refuse(request);
  }
}

function append(kept: Kept | undefined, { at, xml, limit, screened, aside, archived }: Omit<Extract<StoreRequest, { op: 'offline.append' }>, 'op' | 'account'>): StoreReply<'offline.append'> {
  if (kept === undefined) return 'no-account';
  if (kept.privacy !== null && screened !== true) return 'guarded';
  if (aside === undefined && waiting(kept.offline).length >= limit) return 'full';
  kept.sequence += 1;
  kept.offline.push({ sequence: kept.sequence, at, xml, ...(archived !== undefined && { archived }) });
  if (aside !== undefined) setAside(kept, ({ sequence }) => sequence === kept.sequence, aside);
  return 'stored';
}

/** Those that are not set aside. */
const waiting = (messages: readonly OfflineMessage[] = []): readonly OfflineMessage[] => messages.filter(({ aside }) => aside === undefined);

function setAside(kept: Kept, isMeant: (message: OfflineMessage) => boolean, { had, at, since, limit }: Aside): void {
  kept.offline = kept.offline.map((message) =>
    (isMeant(message) ? { ...message, aside: { had: [...new Set([...(message.aside?.had ?? []), ...had])], at: message.aside?.at ?? at } } : message));
  const young = kept.offline.filter(({ aside }) => aside !== undefined && aside.at >= since);
  const tooMany = young.slice(0, Math.max(0, young.length - limit));
  kept.offline = kept.offline.filter((message) => message.aside === undefined || (young.includes(message) && !tooMany.includes(message)));
}

function pageOf(messages: readonly OfflineMessage[], maxBytes: number): OfflinePage {
  let bytes = 0;
  const page = messages.filter(({ xml }, index) => (bytes += xml.length) <= maxBytes || index === 0);
  return { messages: page, more: page.length < messages.length };
}

function refuse({ op }: StoreRequest): never {
  throw new RangeError(`nobody asks for ${op} here`);
}
