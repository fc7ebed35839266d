/** What a store must reply, as a function of all that it was asked before: nothing is remembered, the
 *  whole history is read again for each reply. Slow, and seen to be right. Versions of rosters and sequences of messages count
 *  from 1 in each life of an account; what a store's own are to that, numbers.ts knows. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ArchiveEntry, ArchiveOutcome } from '../../../src/core/store/archive-operations.ts';
import type { LastItem, ReaderStanding } from '../../../src/core/store/node-operations.ts';
import type { AllOperations, AnyRequest } from '../../../src/core/store/operations.ts';
import type { Aside, OfflineMessage, RosterRecord, StoreReply } from '../../../src/core/store/store.ts';
import { archivedIn, expiring, pageOf } from './archive-model.ts';
import { life, roomsOf } from './history.ts';
import type { History, Request } from './history.ts';
import { nodesIn, replyOfNodes } from './node-model.ts';

/** The reply to an operation. */
export type Reply<O extends keyof AllOperations = keyof AllOperations> = AllOperations[O]['reply'];

/** The reply of a request that must fail. */
export const rejected = 'rejected';

/** The reply to a request after a history. */
export function replyTo(history: History, request: AnyRequest): Reply | typeof rejected {
  if (request.op === 'account.list') {
    const accounts = new Set(history.flatMap((past) => ('account' in past ? [past.account] : [])));
    return [...accounts].filter((account) => account.endsWith(`@${request.domain}`) && life(history, account) !== undefined);
  }
  if (request.op === 'room.list' || request.op === 'room.read' || request.op === 'room.write' || request.op === 'room.remove') return replyOfRooms(history, request);
  if (request.op === 'archive.append' || request.op === 'archive.read' || request.op === 'archive.replace' || request.op === 'archive.expire') return replyOfArchives(history, request);
  if ('owner' in request || 'owners' in request) {
    if (request.op === 'node.write' && request.owner.includes('@') && life(history, request.owner) === undefined) return rejected;
    if (request.op === 'item.write' && !nodesIn(history).some(({ owner, node }) => owner === request.owner && node === request.node)) return rejected;
    const reply = replyOfNodes(nodesIn(history), request);
    if (request.op !== 'item.last' || request.reader === undefined) return reply;
    const { reader } = request;
    return (reply as readonly LastItem[]).map((last) => ({ ...last, standing: standingOf(life(history, last.owner) ?? [], reader) }));
  }
  const { account } = request;
  const past = life(history, account);
  const after = [...history, request];
  switch (request.op) {
    case 'account.create': return past === undefined;
    case 'account.remove':
    case 'credentials.write': return past !== undefined;
    case 'account.read': return { exists: past !== undefined, offline: waiting(history, account).length, aside: queue(history, account).length - waiting(history, account).length, ...(privacy(past ?? []) !== null && { guarded: true as const }) };
    case 'credentials.read': return credentials(past ?? []);
    case 'roster.read': return { version: versionOf(history, account), records: records(past ?? []) };
    case 'roster.write':
    case 'roster.remove': return past === undefined ? rejected : versionOf(after, account);
    case 'offline.append':
      if (request.archived !== undefined && !archivedIn(history).some(({ owner, id, isGone }) => owner === account && id === request.archived && !isGone)) return rejected;
      if (past === undefined) return 'no-account';
      if (isRefused(past, request)) return 'guarded';
      return request.aside !== undefined || waiting(after, account).length > waiting(history, account).length ? 'stored' : 'full';
    case 'offline.read': {
      const queued = request.after === undefined ? waiting(history, account) : queue(history, account).filter(({ sequence }) => sequence > (request.after ?? 0));
      const messages = queued.map(withText(history));
      const sizes = messages.map((_, index) => messages.slice(0, index + 1).reduce((sum, { xml }) => sum + xml.length, 0));
      const fitting = messages.filter((_, index) => index === 0 || (sizes[index] ?? 0) <= request.maxBytes);
      return { messages: fitting, more: fitting.length < messages.length };
    }
    case 'offline.remove': return null;
    case 'document.read': return document(past ?? [], request.space, request.key);
    case 'document.write':
    case 'privacy.write': return past === undefined ? rejected : null;
    case 'privacy.read': return privacy(past ?? []);
  }
}

/** How somebody stands to an owner of nodes. */
function standingOf(past: History, reader: BareJid): ReaderStanding {
  const contact = records(past).find(({ jid }) => jid === reader);
  return { isGuarded: privacy(past) !== null, ...(contact && { contact: { subscription: contact.subscription, groups: contact.groups } }) };
}

/** The rooms as they were written. */
function replyOfRooms(history: History, request: Request<`room.${'list' | 'read' | 'write' | 'remove'}`>): Reply {
  const kept = roomsOf(history);
  if (request.op === 'room.list') return [...kept.values()].map(({ listing }) => listing).filter(({ room }) => room.endsWith(`@${request.domain}`));
  return request.op === 'room.read' ? kept.get(request.room)?.record ?? null : null;
}

/** Archives of accounts and rooms. */
function replyOfArchives(history: History, request: Request<`archive.${'append' | 'read' | 'replace' | 'expire'}`>): Reply {
  const all = archivedIn(history);
  switch (request.op) {
    case 'archive.append': return request.entries.map((entry, index) => outcomeOf(request.entries.slice(0, index).reduce(withEntry, history), entry));
    case 'archive.read': return pageOf(all, request);
    case 'archive.replace': return all.some(({ owner, id, isGone }) => owner === request.owner && id === request.id && !isGone);
    case 'archive.expire': return expiring(all, request.before, request.limit).length;
  }
}

function outcomeOf(history: History, entry: ArchiveEntry): ArchiveOutcome {
  const past = life(history, entry.owner);
  if (past === undefined && !roomsOf(history).has(entry.owner)) return 'no-owner';
  if (entry.offline && past && isRefused(past, entry.offline)) return 'guarded';
  const id = archivedIn(history).length + 1;
  if (entry.offline === undefined) return { id };
  const { offline, ...message } = entry;
  const archived: History = [...history, { op: 'archive.append', entries: [message] }];
  const reply = replyTo(archived, waitingFor(entry.owner, entry.at, id, offline));
  if (reply === 'full' && offline.required === true) return { id: 0, waits: false };
  return { id, waits: reply === 'stored' };
}

const waitingFor = (account: BareJid, at: number, archived: number, offline: NonNullable<ArchiveEntry['offline']>): Request<'offline.append'> =>
  ({ op: 'offline.append', account, at, xml: '', archived, ...offline });

/** To archive what waits is to archive it, and to let it wait. */
function withEntry(history: History, entry: ArchiveEntry): History {
  const outcome = outcomeOf(history, entry);
  if (typeof outcome === 'string' || outcome.id === 0) return history;
  const { offline, ...message } = entry;
  return [...history, { op: 'archive.append', entries: [message] }, ...(offline ? [waitingFor(entry.owner, entry.at, outcome.id, offline)] : [])];
}

/** A history with one request more, which was not rejected. */
export const withRequest = (history: History, request: AnyRequest): History =>
  (request.op === 'archive.append' ? request.entries.reduce(withEntry, history) : [...history, request]);

function credentials(past: History): StoreReply<'credentials.read'> {
  const [created] = past;
  const written = past.findLast((request) => request.op === 'credentials.write') ?? created;
  return written !== undefined && 'credentials' in written ? written.credentials : null;
}

function records(past: History): RosterRecord[] {
  const kept = new Map<BareJid, RosterRecord>();
  for (const request of past) {
    if (request.op === 'roster.write') kept.set(request.record.jid, request.record);
    if (request.op === 'roster.remove') kept.delete(request.jid);
  }
  return [...kept.values()];
}

function document(past: History, space: string, key: string): string | null {
  const written = past.findLast((request) => request.op === 'document.write' && request.space === space && request.key === key);
  return written?.op === 'document.write' ? written.xml : null;
}

function privacy(past: History): string | null {
  const written = past.findLast((request) => request.op === 'privacy.write');
  return written?.op === 'privacy.write' ? written.xml : null;
}

const isRefused = (past: History, { screened }: { readonly screened?: boolean }): boolean => privacy(past) !== null && screened !== true;

/** The messages that are kept, those that are set aside included. */
function queue(history: History, account: BareJid): OfflineMessage[] {
  const past = life(history, account) ?? [];
  let sequence = 0;
  let messages: OfflineMessage[] = [];
  for (const [index, request] of past.entries()) {
    if (request.op === 'offline.append' && !isRefused(past.slice(0, index), request) && (request.aside !== undefined || messages.filter(isWaiting).length < request.limit)) {
      messages.push({ sequence: ++sequence, at: request.at, xml: request.xml, ...(request.archived !== undefined && { archived: request.archived }) });
      if (request.aside !== undefined) messages = setAside(messages, (each) => each === sequence, request.aside);
    }
    if (request.op !== 'offline.remove') continue;
    const { aside, ranges = [{ after: 0, upTo: request.upTo }] } = request;
    const isMeant = (each: number): boolean => ranges.some(({ after, upTo }) => after < each && each <= upTo);
    messages = aside ? setAside(messages, isMeant, aside) : messages.filter((each) => !isMeant(each.sequence));
  }
  return messages;
}

/** A message that is archived has its text there; when it has gone from there, it is like any other. */
const withText = (history: History) => ({ archived, ...message }: OfflineMessage): OfflineMessage => {
  const found = archivedIn(history).find(({ id }) => id === archived);
  return found === undefined ? message : { ...message, xml: found.xml, ...(!found.isGone && { archived: found.id }) };
};

/** The same messages, some of them set aside, without what is too old then, and without the oldest that are
 *  too many. */
function setAside(
  messages: readonly OfflineMessage[], isMeant: (sequence: number) => boolean, { had, at, since, limit }: Aside,
): OfflineMessage[] {
  const all = messages.map((message): OfflineMessage => (!isMeant(message.sequence)
    ? message : { ...message, aside: { had: [...new Set([...(message.aside?.had ?? []), ...had])], at: message.aside?.at ?? at } }));
  const young = all.filter((message) => isWaiting(message) || (message.aside?.at ?? 0) >= since);
  return young.filter((message, index) => isWaiting(message) || young.slice(index + 1).filter((later) => !isWaiting(later)).length < limit);
}

const isWaiting = ({ aside }: OfflineMessage): boolean => aside === undefined;
const waiting = (history: History, account: BareJid): OfflineMessage[] => queue(history, account).filter(isWaiting);

/** How often the roster of an account has changed. */
function versionOf(history: History, account: BareJid): number {
  return (life(history, account) ?? []).filter(({ op }) => op === 'roster.write' || op === 'roster.remove').length;
}
