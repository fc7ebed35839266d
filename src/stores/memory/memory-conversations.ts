/** The rows of an account's conversations, in memory. Nothing marks a row as stale here: a page compares the version of
 *  each, so its cost grows with them. Not here: what the operations mean (core/store/conversation-operations.ts).
 *  @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { missedDocument } from '../../core/store/conversation-operations.ts';
import type { ConversationFacts, ConversationRow } from '../../core/store/conversation-operations.ts';
import type { NodeOperations } from '../../core/store/node-operations.ts';
import { partsOf } from '../archive.ts';
import { recordFor } from '../backend.ts';
import { positionAddressOf, withVersion } from '../conversations.ts';
import type { Operations, OperationsOf } from '../operations.ts';
import type { Archives } from './memory-archive.ts';
import { peerFinder } from './memory-backend.ts';
import type { Rooms } from './memory-rooms.ts';

/** What an account has of its conversations.
 *  @internal */
export interface ConversationRows {
  list?: { readonly terms: string; readonly upTo: number };
  rows?: Map<BareJid, ConversationRow & { readonly isChat: boolean }>;
  positions?: Map<BareJid, string>;
  missed?: Map<string, string>;
  readonly documents: Map<string, string>;
}

interface Memory {
  readonly accounts: ReadonlyMap<BareJid, ConversationRows>;
  readonly rooms: Rooms;
  readonly archives: Archives;
}

/** The key of a document among those of its account.
 *  @internal */
export const documentName = (space: string, key: string): string => JSON.stringify([space, key]);

function factsOf({ accounts, rooms, archives }: Memory, account: BareJid, address: BareJid): ConversationFacts {
  const [own, record] = [accounts.get(account), rooms.recordOf(address)];
  const archive = archives.of(record ? address : account);
  return withVersion({
    address,
    record: record ? recordFor(account, record) : null,
    first: archive[0]?.id ?? null,
    last: archive.findLast(({ peer }) => record !== undefined || partsOf(peer)[0] === address)?.id ?? null,
    position: own?.positions?.get(address) ?? null,
    summary: own?.rows?.get(address)?.summary ?? null,
  });
}

/** Keeps an item if it is the read position in a conversation that exists.
 *  @internal */
export function notePosition(memory: Memory, request: NodeOperations['item.write']['request']): void {
  const [own, address] = [memory.accounts.get(request.owner), positionAddressOf(request)];
  if (own === undefined || address === undefined) return;
  const { record, last } = factsOf(memory, request.owner, address);
  if (record === null && last === null) return;
  (own.positions ??= new Map()).set(address, request.item.xml);
  const row = own.rows?.get(address);
  if (row !== undefined) own.rows?.set(address, { ...row, state: 'stale' });
}

function paging(memory: Memory): Operations['conversation.page'] {
  const peersOf = peerFinder(memory.archives);
  return ({ account, terms, also, after, limit }) => {
    const own = memory.accounts.get(account);
    if (own === undefined) return null;
    const known = own.list?.terms === terms ? own.list.upTo : undefined;
    const peers = peersOf(account, known ?? 0);
    const oldest = memory.archives.of(account).reduce((least, { at }) => Math.min(least, at), Infinity);
    const isStale = (address: BareJid): boolean => {
      const row = own.rows?.get(address);
      if (known === undefined || row?.state !== 'current') return true;
      if (row.rank === null && also.includes(address)) return true;
      // To find the last message of each chat would take quadratic time, and `peers` has those that are new.
      return row.isChat ? (row.since ?? Infinity) < oldest : row.version !== factsOf(memory, account, address).version;
    };
    const all = [...(own.rows?.keys() ?? []), ...memory.rooms.affiliatedWith(account), ...(also as BareJid[])];
    const due = new Set([...[...new Set(all)].filter(isStale), ...peers.map(({ peer }) => peer)]);
    const listed = [...(own.rows?.values() ?? [])].flatMap(({ address, rank, summary }) =>
      rank === null || summary === null || due.has(address) ? [] : { address, rank, summary },
    );
    const rows = listed.filter(({ rank }) => rank > after).sort((one, other) => (one.rank < other.rank ? -1 : 1));
    const upTo = peers.reduce((most, { last }) => Math.max(most, last), known ?? 0);
    return { isFirst: known === undefined, upTo, due: [...due], rows: rows.slice(0, limit), total: listed.length };
  };
}

/** @internal */
export function conversationOperations(memory: Memory): OperationsOf<'conversation' | 'missed'> {
  const { accounts } = memory;
  const document = documentName(missedDocument.space, missedDocument.key);
  return {
    'conversation.page': paging(memory),
    'conversation.find': ({ account, addresses }) => addresses.map((address) => factsOf(memory, account, address)),
    'conversation.position': ({ account, address }) => accounts.get(account)?.positions?.get(address) ?? null,
    'conversation.save': ({ account, rows, list }) => {
      const own = accounts.get(account);
      if (own === undefined) return false;
      for (const row of rows) {
        const { version, record } = factsOf(memory, account, row.address);
        const state = version === row.version ? row.state : 'stale';
        if (version === row.version && row.position !== undefined)
          (own.positions ??= new Map()).set(row.address, row.position);
        if (state === 'gone') [own.rows, own.positions].forEach((each) => each?.delete(row.address));
        else (own.rows ??= new Map()).set(row.address, { ...row, state, isChat: record === null });
      }
      if (list !== undefined) own.list = list;
      return true;
    },
    'missed.read': ({ account, after = '', limit }) => {
      const own = accounts.get(account);
      const rows = [...(own?.missed ?? [])].filter(([key]) => key > after).sort(([a], [b]) => (a < b ? -1 : 1));
      return { rows: rows.slice(0, limit), document: own?.documents.get(document) ?? null };
    },
    'missed.write': (request) => writeMissed(memory, request),
    'missed.writeAll': ({ writes }) => writes.every((each) => writeMissed(memory, each)),
  };
}

function writeMissed({ accounts }: Memory, { account, rows }: Parameters<Operations['missed.write']>[0]): boolean {
  const own = accounts.get(account);
  own?.documents.delete(documentName(missedDocument.space, missedDocument.key));
  for (const [key, state] of rows) {
    if (state === null) own?.missed?.delete(key);
    else if (own !== undefined) (own.missed ??= new Map()).set(key, state);
  }
  return true;
}
