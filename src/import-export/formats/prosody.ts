/** Reads Prosody's data directory: `HOST/STORE/NAME.dat` has one table, and `HOST/STORE/NAME.list` a sequence of them.
 *  Not here: the syntax (../syntax/lua.ts), rooms (prosody-rooms.ts), which folders are read (prosody-folders.ts).
 *  @module */
import { readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Collector } from '../collect/collector.ts';
import { addBlockList, addContact, addRequest } from '../collect/contacts.ts';
import { addPrivate, addVcard } from '../collect/documents.ts';
import { addAdmin } from '../collect/groups.ts';
import { addArchived, addOffline, addRoomMessage, noteArchivePreference } from '../collect/messages.ts';
import { addItem, addNode, addNodeAffiliation, addSubscriber } from '../collect/nodes.ts';
import { addKeys, addPassword } from '../collect/passwords.ts';
import { readStatements, utf8Of } from '../syntax/input.ts';
import { LuaTable, parseLua, tableOf } from '../syntax/lua.ts';
import type { LuaValue } from '../syntax/lua.ts';
import type { Noun } from '../tally.ts';
import { has, warnIfStale } from './prosody-folders.ts';
import { readRoom } from './prosody-rooms.ts';
import { recordOf, stanzaOf } from './prosody-stanzas.ts';
import { percentDecoded } from './xep0227.ts';

/** Reads one table of a store.
 *  @param store its name, decoded */
type Read = (collector: Collector, owner: BareJid, table: LuaTable, store: string) => void;

/** How a store is read. One with a noun has lists, whose malformed entries are skipped under that noun. */
type Store = readonly [read: Read, noun?: Noun];

const readArchived: Read = (collector, account, table) => addArchived(collector, account, recordOf(table));
const readVcard: Read = (collector, owner, table) => addVcard(collector, owner, stanzaOf(table));

const accountStores = new Map<string, Store>([
  ['accounts', [readCredentials]],
  ['roster', [readRoster]],
  [
    'blocklist',
    [
      (collector, account, table) =>
        addBlockList(
          collector,
          account,
          table.named().map(([jid]) => jid),
        ),
    ],
  ],
  ['vcard', [readVcard]],
  ['private', [readPrivate]],
  ['offline', [readOffline, 'offline message']],
  ['archive', [readArchived, 'archived message']],
  ['archive2', [readArchived, 'archived message']],
  ['archive_prefs', [readArchivePreferences]],
  ['archive2_prefs', [readArchivePreferences]],
  ['roles', [readRoles]],
  ['account_roles', [readRoles]],
  ['pep', [readNodes]],
]);

const roomStores = new Map<string, Store>([
  ['config', [readRoom]],
  ['muc_log', [(collector, room, table) => addRoomMessage(collector, room, recordOf(table)), 'room message']],
  ['vcard', [readVcard]],
  ['vcard_muc', [readVcard]],
]);

/** Stores with nothing that a user would miss: caches, counters and times. */
const internal =
  /^(account_details|account_activity|state|persistent|cron|smacks_h|lastlog2?|.*_cleanup|upload_stats)$/;

/** Reads the folder of one host.
 *  @throws InputError for the first mistake */
export function readProsodyHost(collector: Collector, folder: string): void {
  const host = percentDecoded(basename(folder));
  const isRooms = !collector.isDomain(host) && has(folder, 'config');
  const isOwn = collector.isDomain(host) || collector.isRoomDomain(host);
  if (has(folder, 'roster')) collector.noteDomain(host);
  let changedAt = 0;
  // Sorted, the store `pep` comes before the items in `pep_NODE`.
  for (const directory of readdirSync(folder).sort()) {
    if (!statSync(join(folder, directory)).isDirectory()) {
      if (isOwn) readHostFile(collector, join(folder, directory));
      continue;
    }
    const name = percentDecoded(directory);
    const isItems = !isRooms && name.startsWith('pep_');
    const store: Store | undefined = isItems
      ? [readItem, 'PEP item']
      : (isRooms ? roomStores : accountStores).get(name);
    for (const file of readdirSync(join(folder, directory)).sort()) {
      // Other files are indexes, uploads and what a crash has left.
      const user = /^([^.].*)\.(?:dat|list)$/.exec(file)?.[1];
      if (user === undefined || internal.test(name)) continue;
      changedAt = Math.max(changedAt, statSync(join(folder, directory, file)).mtimeMs);
      const owner = ownerOf(collector, percentDecoded(user), host, name, isRooms);
      if (owner !== undefined && store !== undefined)
        readFile(collector, join(folder, directory, file), owner, name, store);
      else if (store === undefined && isOwn)
        collector.tally.skip('other record', 'in a store that is not imported', name);
    }
  }
  if (collector.isDomain(host)) warnIfStale(collector, changedAt);
}

/** Reads a store that belongs to no user. */
function readHostFile(collector: Collector, file: string): void {
  const { tally, options } = collector;
  const name = /^([^.].*)\.(?:dat|list)$/.exec(basename(file))?.[1];
  if (name === undefined || internal.test(name)) return;
  if (name !== 'tombstones') return tally.skip('other record', 'in a store that is not imported', name);
  readStatements(file, undefined, options.onRead, (source) => {
    for (const [user] of parseLua(source).flatMap((table) => tableOf(table).named()))
      collector.noteUser(collector.account(user, options.domain));
  });
}

function ownerOf(
  collector: Collector,
  name: string,
  host: string,
  store: string,
  isRoom: boolean,
): BareJid | undefined {
  if (!isRoom) return store === 'accounts' ? collector.addAccount(name, host) : collector.account(name, host);
  const room = collector.room(name, host);
  if (room === undefined && store === 'config')
    collector.tally.skip('room', 'of another domain, or with an invalid name', `${name}@${host}`);
  return room;
}

function readFile(collector: Collector, file: string, owner: BareJid, name: string, [read, noun]: Store): void {
  readStatements(file, file.endsWith('.list') ? ');' : undefined, collector.options.onRead, (source, place) => {
    const values = parseLua(source);
    // A crash can leave an empty file. Taken as an empty table, it would give an account without its data.
    if (values.length === 0 && noun === undefined) tableOf(undefined);
    for (const value of values) {
      const run = (): void => read(collector, owner, tableOf(value), name);
      if (noun === undefined) run();
      else collector.tolerating(noun, place, run);
    }
  });
}

function readCredentials(collector: Collector, account: BareJid, table: LuaTable): void {
  if (table.fields.get('disabled')) collector.staging.put('disabled', account, true);
  const password = table.text('password');
  if (password !== undefined) addPassword(collector, account, password);
  const salt = table.fields.get('salt');
  if (typeof salt !== 'string') return;
  const keyOf = (name: string): string => Buffer.from(table.text(name) ?? '', 'hex').toString('base64');
  const iterations = table.number('iteration_count') ?? 0;
  addKeys(collector, account, {
    storedKey: keyOf('stored_key'),
    serverKey: keyOf('server_key'),
    salt: btoa(salt),
    iterations,
  });
}

function readRoster(collector: Collector, account: BareJid, roster: LuaTable): void {
  // Before 0.10 the requests were beside the contacts.
  for (const [jid, request] of [...roster.table(false).table('pending').named(), ...roster.table('pending').named()])
    addRequest(collector, account, jid, request instanceof LuaTable ? stanzaOf(request) : undefined);
  for (const [jid, value] of roster.named()) {
    if (jid === 'pending') continue;
    const item = tableOf(value);
    addContact(collector, account, {
      jid,
      name: item.text('name'),
      groups: item
        .table('groups')
        .named()
        .map(([group]) => group),
      subscription: item.text('subscription') ?? 'none',
      isAsked: item.text('ask') === 'subscribe',
      approved: String(item.fields.get('approved')) === 'true',
    });
  }
}

/** The default is under the key `false`, and the rule for a contact under its address; `true` is "always". */
function readArchivePreferences(collector: Collector, account: BareJid, { fields }: LuaTable): void {
  if ([...fields.values()].some((rule) => rule === false || rule === 'roster'))
    noteArchivePreference(collector, account);
}

/** Prosody 13 has the primary role under `_default`; other roles are keys. */
function readRoles(collector: Collector, account: BareJid, roles: LuaTable): void {
  const isAdmin = (role: string): boolean => roles.text('_default') === role || roles.fields.get(role) === true;
  if (['prosody:admin', 'prosody:operator'].some(isAdmin)) addAdmin(collector, account);
}

function readPrivate(collector: Collector, account: BareJid, table: LuaTable): void {
  for (const [, document] of table.named()) addPrivate(collector, account, stanzaOf(tableOf(document)));
}

function readOffline(collector: Collector, account: BareJid, table: LuaTable): void {
  const { message, at } = recordOf(table);
  addOffline(collector, account, message, at);
}

function readNodes(collector: Collector, account: BareJid, nodes: LuaTable): void {
  for (const [name, value] of nodes.named()) {
    // Before 0.11.0 a node had no settings.
    const node = value === true ? new LuaTable() : tableOf(value);
    const options = node.table('config').named();
    addNode(
      collector,
      account,
      name,
      options.map(([key, option]) => [formNames.get(key) ?? key, valuesOf(option)]),
    );
    for (const [jid, affiliation] of node.table('affiliations').named())
      addNodeAffiliation(collector, account, name, jid, String(affiliation));
    for (const [jid] of node.table('subscribers').named()) addSubscriber(collector, account, name, jid);
  }
}

/** The node options that Prosody stores under another name than their field has. */
const formNames = new Map([
  ['payload_type', 'type'],
  ['notify_items', 'deliver_notifications'],
  ['include_payload', 'deliver_payloads'],
]);

function valuesOf(value: LuaValue): readonly string[] {
  if (value instanceof LuaTable) return value.list.flatMap(valuesOf);
  return value === undefined ? [] : [utf8Of(String(value))];
}

function readItem(collector: Collector, account: BareJid, table: LuaTable, store: string): void {
  const { id, at, message: payload } = recordOf(table);
  if (id === undefined) return collector.tally.skip('PEP item', 'without a node or an id', account);
  addItem(collector, account, store.slice('pep_'.length), { id, at, publisher: table.text('with'), payload });
}
