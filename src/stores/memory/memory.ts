/** A store that keeps everything in memory and forgets it at the end of the process: for tests, for
 *  embedding and for `--memory`. Not here: its archives (memory-archive.ts) and nodes (memory-nodes.ts), durability (sqlite.ts). @module */
import { includes, prefix, union } from '../../../machines/messages/ranges.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { builtIn } from '../../core/store/capabilities.ts';
import type { ReaderStanding } from '../../core/store/node-operations.ts';
import { accountPageOf } from '../../core/store/account-pages.ts';
import type { FullStore } from '../../core/store/operations.ts';
import type { Aside, Credentials, OfflineMessage, RosterRecord } from '../../core/store/store.ts';
import { Archives } from './memory-archive.ts';
import type { Kept } from './memory-archive.ts';
import { idempotencyOperations, type Claims } from './memory-backend.ts';
import { conversationOperations, documentName, notePosition, type ConversationRows } from './memory-conversations.ts';
import { memoryOutbox } from './memory-events.ts';
import type { EventOutbox } from '../events.ts';
import { Nodes } from './memory-nodes.ts';
import { Rooms } from './memory-rooms.ts';
import { Texts, type Text } from './memory-texts.ts';
import { addressed } from '../../core/store/shared-operations.ts';
import { groupsOf } from '../key-survey.ts';
import { noteOperations } from './memory-notes.ts';
import { carryOut, isAccount, namesOf, noAccount, notArchived, pageOf, storeClosed } from '../operations.ts';
import type { Operations, OperationsOf } from '../operations.ts';
import { newOrigin } from '../../core/store/origin.ts';

/** A message that waits; where an archive has it too, its text is there. */
interface Waiting extends Omit<OfflineMessage, 'archived'> {
  readonly kept?: Kept | undefined;
  readonly isExempt?: true;
  readonly room?: BareJid | undefined;
  readonly shared?: Text;
}

interface Account extends ConversationRows {
  readonly jid: BareJid;
  readonly texts: Texts;
  credentials: Credentials;
  rosterVersion: number;
  readonly roster: Map<BareJid, RosterRecord>;
  offlineSequence: number;
  offline: Waiting[];
  /** How many of them are set aside. */
  aside: number;
  /** How many of the others don't count against the limit. */
  exempt: number;
  privacy: string | null;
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
export function memoryStore(): FullStore {
  const operations = memoryOperations();
  let closed = false;
  return builtIn({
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
    'origin.read': () => newOrigin,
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
    'account.list': ({ domain, contact }) =>
      [...accounts].flatMap(([jid, { roster }]) => (jid.slice(jid.indexOf('@') + 1) === domain && (contact === undefined || roster.has(contact)) ? [jid] : [])),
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
        documents: new Map(),
        privacy: null,
      });
      return true;
    },
    'account.remove': ({ account }) => {
      const removed = accounts.get(account);
      if (removed === undefined) return false;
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
      return { exists: found !== undefined, offline: offline.length - aside, aside, ...rare };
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

function offlineOperations(memory: Memory): OperationsOf<'offline'> {
  return {
    'offline.append': ({ account, archived, ...message }) => {
      const kept = archived === undefined ? undefined : memory.archives.find(account, archived);
      if (archived !== undefined && kept === undefined) throw notArchived(account, archived);
      return append(memory.accounts.get(account), message, kept);
    },
    'offline.share': (request) => {
      const { accounts, room, at, limit, screened = false, aside } = request;
      const terms = aside === undefined ? ({ isExempt: true, countsExempt: true } as const) : { aside };
      const message = { at, xml: '', room, limit, screened, ...terms };
      const hasEnded = !memory.rooms.isOpen(room);
      return accounts.map((account) =>
        append(memory.accounts.get(account), message, undefined, () => memory.texts.hold(account, request, hasEnded)),
      );
    },
    'offline.read': ({ account, maxBytes, after, resource }) => {
      const { offline } = memory.accounts.get(account) ?? { offline: [] };
      const all = offline.filter(({ sequence, aside }) => (after === undefined ? !aside : sequence > after));
      const skipped = resource === undefined ? {} : skippedIn(all, resource);
      const rest = all.filter(({ sequence }) => sequence > (skipped.start ?? 0));
      return { ...pageOf(readEach(rest, account), maxBytes), ...skipped };
    },
    'offline.remove': ({ account, upTo, ranges = prefix(upTo), aside }) => {
      const found = memory.accounts.get(account);
      if (found === undefined) return null;
      const meant = union(ranges);
      if (aside === undefined) retain(found, ({ sequence }) => !includes(meant, sequence));
      else found.offline = found.offline.map((each) => (includes(meant, each.sequence) ? setAside(each, aside) : each));
      tidy(found, aside);
      return null;
    },
    'offline.find': ({ account: only, room, part }) =>
      (only === undefined ? [...memory.accounts.keys()] : [only]).flatMap((account) =>
        (memory.accounts.get(account)?.offline ?? [])
          .filter((message) => message.room === room && message.shared === undefined)
          .map(read)
          .filter(({ xml, archived }) => (room !== undefined || archived === undefined) && xml.includes(part))
          .map(({ sequence }) => ({ account, sequence })),
      ),
    'offline.replace': ({ account, sequence, xml }) => {
      const offline = memory.accounts.get(account)?.offline ?? [];
      const message = offline.find((each) => each.sequence === sequence);
      if (message === undefined || message.shared !== undefined || read(message).archived !== undefined) return false;
      offline[offline.indexOf(message)] = { ...message, xml, kept: undefined };
      return true;
    },
  };
}

function skippedIn(messages: readonly Waiting[], resource: string): { start?: number; lastHad?: number } {
  const lastHad = messages.findLast(({ aside }) => aside?.had.includes(resource))?.sequence;
  const first = messages.findIndex(({ sequence, aside }) => aside === undefined || sequence > (lastHad ?? Infinity));
  const start = messages[(first === -1 ? messages.length : first) - 1]?.sequence;
  return { ...(start !== undefined && { start }), ...(lastHad !== undefined && { lastHad }) };
}

type Appended = Omit<Parameters<Operations['offline.append']>[0], 'account' | 'archived'>;

/** @param share gives the shared text of the message, once it is taken */
function append(
  account: Account | undefined,
  given: Appended,
  kept?: Kept,
  share?: () => Text,
): ReturnType<Operations['offline.append']> {
  const { at, xml, limit, screened, aside, isExempt, room } = given;
  if (account === undefined) return 'no-account';
  if (account.privacy !== null && screened !== true) return 'guarded';
  const most = given.countsExempt ? limit - account.exempt : limit;
  if (isFull(account, { limit: most, ...(aside && { aside }) })) return 'full';
  const sequence = ++account.offlineSequence;
  const rare = { ...(kept && { kept }), ...(isExempt && { isExempt }), ...(share && { shared: share() }) };
  const message = { sequence, at, xml, room, ...rare };
  if (isExempt) account.exempt += 1;
  account.offline.push(aside === undefined ? message : setAside(message, aside));
  if (aside !== undefined) tidy(account, aside);
  return 'stored';
}

const isFull = (account: Account, { limit, aside }: Pick<Appended, 'limit' | 'aside'>): boolean =>
  aside === undefined && account.offline.length - account.aside - account.exempt >= limit;

const read = ({ kept, sequence, at, xml: own, aside }: Waiting): OfflineMessage => {
  const message = { sequence, at, xml: own, ...(aside && { aside }) };
  if (kept === undefined) return message;
  const { id: archived, xml, formerId, isExpired } = kept;
  return { ...message, xml, ...(!isExpired && { archived, ...(formerId !== undefined && { formerId }) }) };
};

/** Messages one by one, so that no more shared texts are copied than a page has room for. */
function* readEach(messages: readonly Waiting[], account: BareJid): Generator<OfflineMessage> {
  for (const each of messages)
    yield each.shared ? { ...read(each), xml: addressed(each.shared.xml)(account) } : read(each);
}

/** Removes the messages of an account that fail a test. */
function retain(account: Account, stays: (message: Waiting) => boolean): void {
  account.offline = account.offline.filter((message) => {
    if (stays(message)) return true;
    if (message.shared !== undefined) account.texts.release(account.jid, message.shared);
    return false;
  });
}

/** Forgets the messages that are set aside with some texts, whose rooms have gone or that have expired. */
function endTexts({ accounts }: Memory, texts: readonly Text[]): void {
  const holders = new Set(texts.flatMap((text) => (text.hasEnded ? [] : [...text.holders.keys()])));
  for (const text of texts) text.hasEnded = true;
  for (const holder of holders) tidy(accounts.get(holder) as Account);
}

const setAside = (message: Waiting, { had, at }: Aside): Waiting =>
  ({ ...message, aside: { had: namesOf(message.aside?.had ?? [], had), at: message.aside?.at ?? at } });

/** Counts what is set aside, and forgets of it what is too old or too much. */
function tidy(account: Account, { since, limit }: Pick<Aside, 'since' | 'limit'> = { since: -Infinity, limit: Infinity }): void {
  const young = account.offline.filter(({ aside, shared }) => aside && aside.at >= since && shared?.hasEnded !== true);
  const kinds = [young.filter(({ room }) => room === undefined), young.filter(({ room }) => room !== undefined)];
  const kept = new Set(kinds.flatMap((all) => all.slice(Math.max(0, all.length - limit))));
  retain(account, (message) => message.aside === undefined || kept.has(message));
  account.aside = kept.size;
  account.exempt &&= account.offline.filter(({ isExempt, aside }) => isExempt && aside === undefined).length;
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
    if (entry.eventJson !== undefined) outbox.append(entry.owner, entry.at, entry.eventJson, kept.id);
    return kept;
  };
  return {
    'archive.append': ({ entries }) => entries.map(({ offline, ...entry }) => {
      const account = accounts.get(entry.owner);
      if (account === undefined && !rooms.has(entry.owner)) return 'no-owner';
      if (offline === undefined) return { id: archive(entry).id };
      if (account !== undefined && account.privacy !== null && offline.screened !== true) return 'guarded';
      const isRefused = offline.required === true && account !== undefined && isFull(account, offline);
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
    'node.list': ({ owner }) => nodes.list(owner),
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
