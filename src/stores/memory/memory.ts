/** A store that keeps everything in memory and forgets it at the end of the process: for tests, for
 *  embedding and for `--memory`. Not here: its archives (memory-archive.ts) and nodes (memory-nodes.ts), durability (sqlite.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { markBuiltIn } from '../../core/store/contract.ts';
import type { ReaderStanding } from '../../core/store/node-operations.ts';
import { accountPageOf } from '../../core/store/account-pages.ts';
import type { Credentials, RosterRecord, Store } from '../../core/store/store.ts';
import { Archives } from './memory-archive.ts';
import { idempotencyOperations, type Claims } from './memory-backend.ts';
import { conversationOperations, documentName, notePosition, type ConversationRows } from './memory-conversations.ts';
import { memoryOutbox } from './memory-events.ts';
import type { EventOutbox } from '../events.ts';
import { Nodes } from './memory-nodes.ts';
import { Rooms } from './memory-rooms.ts';
import { inboxOperations, log } from './memory-inbox.ts';
import { append, endTexts, isFull, offlineOperations } from './memory-offline.ts';
import { retain, type Queue } from './memory-queue.ts';
import { Texts } from './memory-texts.ts';
import { groupsOf } from '../key-survey.ts';
import { emptyLedger } from '../ledger.ts';
import { noteOperations } from './memory-notes.ts';
import { carryOut, isAccount, noAccount, storeClosed } from '../operations.ts';
import type { Operations, OperationsOf } from '../operations.ts';

interface Account extends ConversationRows, Queue {
  credentials: Credentials;
  rosterVersion: number;
  readonly roster: Map<BareJid, RosterRecord>;
  claims?: Claims;
}

/** The accounts, and the highest numbers of those that were removed: a new account of an old name
 *  goes on above them, so that no version a contact list was cached under ever comes again. */
interface Memory {
  readonly accounts: Map<BareJid, Account>;
  readonly rooms: Rooms;
  readonly archives: Archives;
  readonly nodes: Nodes;
  readonly texts: Texts;
  retiredVersion: number;
  retiredSequence: number;
}

/** Makes a store of plain maps. Its replies come asynchronously, as those of every store do.
 *  @returns A store without accounts; it rejects a write for an account that it does not have.
 *  @public
 *  @example
 *  const store = memoryStore();
 *  const account = parseBare('juliet@capulet.lit')!;
 *  await store.perform({ op: 'account.create', account, credentials: await deriveCredentials('secret') }); // true
 *  await store.perform({ op: 'account.list', domain: 'capulet.lit' }); // ['juliet@capulet.lit']
 *  await store.close(); */
export function memoryStore(): Store {
  const operations = memoryOperations();
  let closed = false;
  return markBuiltIn<Store>({
    async perform(request) {
      if (closed) throw storeClosed();
      return carryOut(operations, request);
    },
    async close() {
      closed = true;
    },
  });
}

/** The operations on new, empty maps.
 *  @internal */
export function memoryOperations(): Operations {
  const memory: Memory = {
    accounts: new Map(), rooms: new Rooms(), archives: new Archives(), nodes: new Nodes(), texts: new Texts(),
    retiredVersion: 0, retiredSequence: 0,
  };
  const outbox = memoryOutbox();
  return {
    ...accountOperations(memory),
    ...rosterOperations(memory),
    ...offlineOperations(memory),
    ...inboxOperations(memory),
    ...documentOperations(memory),
    ...privacyOperations(memory),
    ...idempotencyOperations(memory),
    ...conversationOperations(memory),
    ...memory.texts.operations,
    ...memory.rooms.operations((room) => {
      if (!memory.accounts.has(room)) memory.archives.remove(room);
      endTexts(memory, memory.texts.of(room));
    }),
    ...archiveOperations(memory, outbox),
    ...outbox.operations,
    ...nodeOperations(memory),
    ...noteOperations(),
  };
}

function existing(memory: Memory, jid: BareJid): Account {
  const account = memory.accounts.get(jid);
  if (account === undefined) throw noAccount(jid);
  return account;
}

function accountOperations(memory: Memory): OperationsOf<'account' | 'credentials'> {
  const { accounts } = memory;
  return {
    'account.list': ({ domain, contact, naming }) => {
      const names = ({ jid, roster, privacy }: Account, named: BareJid): boolean =>
        roster.has(named)
        || (privacy?.includes('action="allow"') === true && privacy.includes(named))
        || memory.nodes.list(jid, named).length > 0;
      const isWanted = (account: Account): boolean =>
        naming === undefined ? contact === undefined || account.roster.has(contact) : names(account, naming);
      const found = [...accounts.values()].filter((each) => each.jid.endsWith(`@${domain}`) && isWanted(each));
      return found.map(({ jid }) => jid);
    },
    'account.page': (range) => {
      const wanted = [...accounts].filter(([, { offline, aside }]) => !range.hasOffline || offline.length > aside);
      return accountPageOf(wanted.map(([jid]) => jid).filter((jid) => jid.endsWith(`@${range.domain}`)), range);
    },
    'account.create': ({ account, credentials }) => {
      if (accounts.has(account)) return false;
      accounts.set(account, {
        jid: account,
        texts: memory.texts,
        credentials,
        rosterVersion: memory.retiredVersion,
        roster: new Map(),
        offlineSequence: memory.retiredSequence,
        offline: [],
        aside: 0,
        exempt: 0,
        ledger: emptyLedger,
        documents: new Map(),
        privacy: null,
      });
      return true;
    },
    'account.remove': ({ account, onlyFromNodes = false }) => {
      const removed = accounts.get(account);
      if (onlyFromNodes) memory.nodes.forget(account);
      if (onlyFromNodes || removed === undefined) return false;
      // An empty roster is another than the last one of the same name.
      memory.retiredVersion = Math.max(memory.retiredVersion, removed.rosterVersion + 1);
      memory.retiredSequence = Math.max(memory.retiredSequence, removed.offlineSequence);
      memory.archives.remove(account);
      memory.nodes.removeAll(account);
      retain(removed, () => false);
      return accounts.delete(account);
    },
    'account.read': ({ account }) => {
      const found = accounts.get(account);
      const { offline, aside, exempt, privacy } = found ?? { offline: [], aside: 0, exempt: 0, privacy: null };
      const rare = { ...(privacy !== null && { guarded: true as const }), ...(exempt > 0 && { exempt }) };
      return { exists: found !== undefined, offline: offline.length - aside, ...rare };
    },
    'credentials.read': ({ account }) => accounts.get(account)?.credentials ?? null,
    'credentials.survey': ({ domain }) =>
      groupsOf([...accounts].flatMap(([jid, { credentials }]) => (jid.endsWith(`@${domain}`) ? [credentials] : []))),
    'credentials.write': ({ account, credentials, previous }) => {
      const found = accounts.get(account);
      if (previous !== undefined && JSON.stringify(previous) !== JSON.stringify(found?.credentials)) return false;
      if (found !== undefined) found.credentials = credentials;
      return found !== undefined;
    },
  };
}

function rosterOperations(memory: Memory): OperationsOf<'roster'> {
  return {
    'roster.read': ({ account }) => {
      const found = memory.accounts.get(account);
      return { version: found?.rosterVersion ?? 0, records: [...(found?.roster.values() ?? [])] };
    },
    'roster.write': ({ account, record }) => {
      const found = existing(memory, account);
      found.roster.set(record.jid, record);
      return ++found.rosterVersion;
    },
    'roster.remove': ({ account, jid }) => {
      const found = existing(memory, account);
      found.roster.delete(jid);
      return ++found.rosterVersion;
    },
  };
}

function documentOperations(memory: Memory): OperationsOf<'document'> {
  return {
    'document.read': ({ account, space, key }) =>
      memory.accounts.get(account)?.documents.get(documentName(space, key)) ?? null,
    'document.write': ({ account, space, key, xml }) => {
      existing(memory, account).documents.set(documentName(space, key), xml);
      return null;
    },
  };
}

function privacyOperations(memory: Memory): OperationsOf<'privacy'> {
  return {
    'privacy.read': ({ account }) => memory.accounts.get(account)?.privacy ?? null,
    'privacy.write': ({ account, xml }) => {
      existing(memory, account).privacy = xml;
      return null;
    },
  };
}

function archiveOperations(memory: Memory, outbox: EventOutbox): OperationsOf<'archive'> {
  const { accounts, rooms, archives, texts } = memory;
  const archive: Archives['append'] = (entry) => {
    const kept = archives.append(entry);
    const account = entry.log && accounts.get(entry.owner);
    if (account !== undefined) log(memory, account, kept, entry);
    if (entry.eventJson !== undefined) outbox.append(entry.owner, entry.at, entry.eventJson, kept.id);
    return kept;
  };
  return {
    'archive.append': ({ entries }) => entries.map(({ offline, ...entry }) => {
      const account = accounts.get(entry.owner);
      if (account === undefined && !rooms.has(entry.owner)) return 'no-owner';
      if (offline === undefined) return { id: archive(entry).id };
      if (account !== undefined && account.privacy !== null && offline.screened !== true) return 'guarded';
      const isRefused = offline.required === true && account !== undefined && isFull(account, offline.limit);
      if (isRefused) return { id: 0, waits: false };
      const kept = archive(entry);
      return { id: kept.id, waits: append(account, { at: entry.at, xml: '', ...offline }, kept) === 'stored' };
    }),
    'archive.read': (query) => archives.read(query),
    'archive.replace': ({ owner, id, xml }) => archives.replace(owner, id, xml),
    'archive.expire': ({ before, limit }) => {
      const count = archives.expire(before, limit);
      endTexts(memory, texts.of().filter(({ at }) => at < before));
      return count + outbox.expire(before, limit - count);
    },
  };
}

function nodeOperations(memory: Memory): OperationsOf<'node' | 'item'> {
  const { accounts, nodes } = memory;
  return {
    'node.list': ({ owner, person }) => nodes.list(owner, person),
    'node.write': ({ owner, node, record, most }) => {
      if (!accounts.has(owner) && isAccount(owner)) throw noAccount(owner);
      nodes.write(owner, node, record, most);
      return null;
    },
    'node.remove': ({ owner, node }) => nodes.remove(owner, node),
    'item.write': ({ owner, node, item, most }) => {
      nodes.publish(owner, node, item, most);
      notePosition(memory, { owner, node, item, most });
      return null;
    },
    'item.read': (request) => nodes.read(request),
    'item.last': ({ owners, nodes: names, reader }) => nodes.last(owners, names).map((last) => (reader === undefined ? last : { ...last, standing: standingOf(accounts.get(last.owner), reader) })),
    'item.remove': ({ owner, node, ids }) => nodes.retract(owner, node, ids),
  };
}

/** How somebody stands to an owner of nodes, of which a service has no roster. */
function standingOf(owner: Account | undefined, reader: BareJid): ReaderStanding {
  const { subscription, groups } = owner?.roster.get(reader) ?? {};
  return { isGuarded: (owner?.privacy ?? null) !== null, ...(subscription !== undefined && groups !== undefined && { contact: { subscription, groups } }) };
}
