/** Reads what `ejabberdctl dump` writes: a term that lists the tables with their fields, and then each record. Fields
 *  are found by name, since releases add some. Not here: the syntax (../syntax/erlang.ts), rooms (ejabberd-rooms.ts),
 *  PEP (ejabberd-nodes.ts), shared rosters (ejabberd-groups.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Collector } from '../collect/collector.ts';
import { addContact, addPrivacy, addRequest } from '../collect/contacts.ts';
import { addPrivate, addVcard } from '../collect/documents.ts';
import { addArchived, addOffline, addRoomMessage, noteArchivePreference } from '../collect/messages.ts';
import { addKeys, addPassword } from '../collect/passwords.ts';
import { atomOf, isTuple, listOf, numberOf, parseErlang, propertiesOf, textOf, tupleOf } from '../syntax/erlang.ts';
import type { Term } from '../syntax/erlang.ts';
import { Malformed, readStatements } from '../syntax/input.ts';
import { DumpedGroups } from './ejabberd-groups.ts';
import { DumpedNodes } from './ejabberd-nodes.ts';
import { readRoom } from './ejabberd-rooms.ts';
import { addressOf, millisecondsOf, userOf, xmlOf } from './ejabberd-terms.ts';
import type { Fields } from './ejabberd-terms.ts';

/** Tables with nothing that a user would miss: caches, indexes, counters and times. */
const internal = /^(last_activity|vcard_search|roster_version|pubsub_index|pubsub_orphan|caps_features|motd_users)$/;

/** Reads a dump.
 *  @throws InputError for the first mistake */
export function readEjabberdDump(collector: Collector, file: string): void {
  const pending = { nodes: new DumpedNodes(collector), groups: new DumpedGroups(collector) };
  let tables: ReadonlyMap<string | undefined, readonly string[]> | undefined;
  readStatements(file, '.', collector.options.onRead, (source, place) => {
    for (const term of parseErlang(source)) {
      const [table, ...values] = tupleOf(term);
      if (tables === undefined) {
        tables = tablesOf(values[0]);
        continue;
      }
      const names = tables.get(atomOf(table));
      if (names?.length !== values.length) throw new Malformed('a record does not match the list of tables');
      const fields = Object.fromEntries(names.map((name, index) => [name, values[index]]));
      readRecord(collector, pending, atomOf(table) ?? '', fields, place);
    }
  });
  pending.nodes.finish();
  pending.groups.finish();
}

function tablesOf(list: Term | undefined): Map<string | undefined, readonly string[]> {
  const namesOf = (table: Term | undefined): string[] =>
    listOf(propertiesOf(table).get('attributes')).map((name) => atomOf(name) ?? '');
  return new Map([...propertiesOf(list)].map(([name, table]) => [name, namesOf(table)]));
}

/** What is complete only after the last record. */
interface Pending {
  readonly nodes: DumpedNodes;
  readonly groups: DumpedGroups;
}

function readRecord(collector: Collector, pending: Pending, table: string, fields: Fields, place: string): void {
  const { nodes, groups } = pending;
  const ofAccount = (read: (collector: Collector, account: BareJid, fields: Fields) => void): void => {
    const account = collector.account(...userOf(fields['us'] ?? fields['usns']));
    if (account !== undefined) read(collector, account, fields);
  };
  switch (table) {
    case 'passwd':
      return readCredentials(collector, fields);
    case 'roster':
      collector.noteDomain(userOf(fields['us'])[1]);
      return ofAccount(readContact);
    case 'privacy':
      return ofAccount(readPrivacy);
    case 'vcard':
      return ofAccount((_, account) => addVcard(collector, account, xmlOf(fields['vcard'])));
    case 'private_storage':
      return ofAccount((_, account) => addPrivate(collector, account, xmlOf(fields['xml'])));
    case 'offline_msg':
      return collector.tolerating('offline message', place, () => ofAccount(readOffline));
    case 'archive_msg':
      return collector.tolerating('archived message', place, () => readArchived(collector, fields));
    case 'archive_prefs':
      return ofAccount(readArchivePreferences);
    case 'sr_group':
      return groups.readGroup(fields);
    case 'sr_user':
      return groups.readMember(fields);
    case 'muc_room':
      return readRoom(collector, fields);
    case 'pubsub_node':
      return nodes.readNode(fields);
    case 'pubsub_state':
      return nodes.readState(fields);
    case 'pubsub_item':
      return collector.tolerating('PEP item', place, () => nodes.readItem(fields));
    default:
      if (!internal.test(table)) collector.tally.skip('other record', 'in a table that is not imported', table);
  }
}

function readCredentials(collector: Collector, { us, password }: Fields): void {
  const account = collector.addAccount(...userOf(us));
  if (account === undefined) return;
  if (!isTuple(password)) return addPassword(collector, account, textOf(password));
  // Newer releases name the hash between the salt and the count.
  const [, storedKey, serverKey, salt, ...rest] = password.tuple;
  addKeys(collector, account, {
    storedKey: textOf(storedKey),
    serverKey: textOf(serverKey),
    salt: textOf(salt),
    iterations: numberOf(rest.at(-1)),
  });
}

function readContact(collector: Collector, account: BareJid, fields: Fields): void {
  const [jid, ask, subscription] = [addressOf(fields['jid']), atomOf(fields['ask']), atomOf(fields['subscription'])];
  if (ask === 'in' || ask === 'both') {
    const [request, status] = [new Element('presence'), textOf(fields['askmessage'])];
    if (status !== '') request.c('status').t(status);
    addRequest(collector, account, jid, request);
  }
  const approved = atomOf(fields['approved']) === 'true';
  const isBare = subscription === 'none' && !approved && fields['name'] === '' && listOf(fields['groups']).length === 0;
  // ejabberd keeps a stranger's request as an item that the user does not see.
  if (ask === 'in' && isBare) return;
  addContact(collector, account, {
    jid,
    name: textOf(fields['name']),
    groups: listOf(fields['groups']).map(textOf),
    subscription: subscription ?? '',
    isAsked: ask === 'out' || ask === 'both' || ask === 'subscribe',
    approved,
  });
}

function readArchivePreferences(collector: Collector, account: BareJid, fields: Fields): void {
  if (atomOf(fields['default']) !== 'always' || listOf(fields['never']).length > 0)
    noteArchivePreference(collector, account);
}

/** The last fields of the record `listitem`, after `match_all`. */
const stanzaKinds = ['iq', 'message', 'presence-in', 'presence-out'];

function readPrivacy(collector: Collector, account: BareJid, fields: Fields): void {
  const query = new Element('query');
  if (typeof fields['default'] === 'string') query.c('default', { name: textOf(fields['default']) });
  for (const [name, items] of listOf(fields['lists']).map(tupleOf)) {
    const list = query.c('list', { name: textOf(name) });
    for (const [, type, value, action, order, isAll, ...matches] of listOf(items).map(tupleOf)) {
      const item = list.c('item', { action: atomOf(action), order: String(numberOf(order)) });
      if (atomOf(type) !== 'none') {
        item.attrs.type = atomOf(type) ?? '';
        item.attrs.value = isTuple(value) ? addressOf(value) : (atomOf(value) ?? textOf(value));
      }
      if (atomOf(isAll) === 'true') continue;
      for (const [index, kind] of stanzaKinds.entries()) if (atomOf(matches[index]) === 'true') item.c(kind);
    }
  }
  addPrivacy(collector, account, query);
}

function readOffline(collector: Collector, account: BareJid, { packet, from, timestamp, expire }: Fields): void {
  if (isTuple(expire) && millisecondsOf(expire) < collector.options.now)
    return collector.tally.skip('offline message', 'expired', account);
  const message = xmlOf(packet);
  message.attrs.from ??= addressOf(from);
  addOffline(collector, account, message, isTuple(timestamp) ? millisecondsOf(timestamp) : undefined);
}

function readArchived(collector: Collector, { us, id, timestamp, peer, packet, nick, type }: Fields): void {
  const account = collector.account(...userOf(us));
  const owner = account ?? (atomOf(type) === 'groupchat' ? collector.room(...userOf(us)) : undefined);
  if (owner === undefined) return;
  const archived = { id: textOf(id), at: millisecondsOf(timestamp), message: xmlOf(packet), isUnordered: true };
  if (account !== undefined) return addArchived(collector, account, { ...archived, peer: addressOf(peer) });
  // A room's message is stored as the occupant sent it, from the real address.
  archived.message.attrs.from = nick === '' ? owner : `${owner}/${textOf(nick)}`;
  addRoomMessage(collector, owner, archived, addressOf(peer));
}
