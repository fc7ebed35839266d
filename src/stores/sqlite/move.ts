/** Moves the accounts of one domain to another, with their data, rooms and services, in one transaction. A trial rolls
 *  it back. Not here: what an address looks like in what is kept (addresses.ts). @module */
import type { DatabaseSync } from 'node:sqlite';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { groupNodes } from '../../core/accounts/group-entries.ts';
import {
  auditNode,
  clockNode,
  componentAuditNode,
  importNode,
  passwordLinkNode,
  programAuditNode,
  removalNode,
  secretNode,
} from '../../core/store/server-list.ts';
import type { RosterRecord } from '../../core/store/store.ts';
import { Addresses } from './addresses.ts';
import { own } from './owner.ts';
import { openDatabase } from './sqlite-database.ts';
import type { SqliteStoreOptions } from './sqlite-database.ts';
import { isOpenSql } from './sqlite-logs.ts';

/** How much was moved.
 *  @internal */
export interface Moved {
  readonly accounts: number;
  readonly rooms: number;
  /** Roster items that refer to moved accounts. */
  readonly contacts: number;
  /** Offline messages. */
  readonly messages: number;
  /** Entries for people of other servers, who know the old address alone: they stay without a subscription. */
  readonly strangers: number;
}

/** Moves a domain in a data directory.
 *  @param isTrial says how much it would be, and changes nothing
 *  @throws Error when somebody has the directory, or an account or a room is there already
 *  @internal */
export function moveDomain(options: SqliteStoreOptions, from: string, to: string, isTrial: boolean): Moved {
  const unlock = own({ ...options, exclusive: 'briefly' });
  try {
    const database = openDatabase(options);
    try {
      database.exec('BEGIN IMMEDIATE');
      const moved = move(database, from, to);
      database.exec(isTrial ? 'ROLLBACK' : 'COMMIT');
      return moved;
    } finally {
      database.close();
    }
  } finally {
    unlock();
  }
}

/** Moves a domain in an open database.
 *  @internal */
export function move(database: DatabaseSync, from: string, to: string): Moved {
  const addresses = new Addresses(
    new Map([
      [from, to],
      ...domainsBelow(database, from).map((domain) => [domain, `${domain.slice(0, -from.length)}${to}`] as const),
    ]),
  );
  const json =
    <T>(change: (record: T) => T) =>
    (text: string): string =>
      JSON.stringify(change(JSON.parse(text) as T));
  const functions = {
    new_jid: (text: string) => addresses.jid(text),
    new_xml: (text: string) => addresses.xml(text),
    new_contact: json((record: RosterRecord) => addresses.contact(record)),
    new_room: json(addresses.room.bind(addresses)),
    new_affiliation: json(addresses.affiliation.bind(addresses)),
    new_listing: json(addresses.listing.bind(addresses)),
    new_node: json(addresses.node.bind(addresses)),
    is_new: (jid: string) => Number(addresses.isNew(jid as BareJid)),
    without_subscription: json((record: object) => ({
      ...record,
      request: undefined,
      subscription: 'none',
      approved: false,
    })),
  };
  for (const [name, change] of Object.entries(functions))
    database.function(name, { deterministic: true }, (text) => change(String(text)));
  const auditNodes = [auditNode, componentAuditNode, programAuditNode];
  const ofStore = [importNode, clockNode, secretNode];
  for (const node of [...auditNodes, passwordLinkNode, removalNode, groupNodes.entries, ...ofStore])
    mergeLists(database, node, from, to);
  refuseTaken(database);
  const change = (sql: string): number => Number(database.prepare(sql).run().changes);
  // Nobody's copy of a roster is good any more (RFC 6121 §2.6).
  change(`UPDATE account SET roster_version = max(roster_version + 1, ${Date.now()})`);
  const accounts = change('UPDATE account SET jid = new_jid(jid) WHERE jid <> new_jid(jid)');
  const contacts = change(
    'UPDATE OR REPLACE roster SET jid = new_jid(jid), record = new_contact(record) WHERE jid <> new_jid(jid)',
  );
  const strangers = change(`
    UPDATE roster SET record = without_subscription(record)
    WHERE account IN (SELECT id FROM account WHERE is_new(jid)) AND NOT is_new(jid) AND record ->> 'subscription' <> 'none'`);
  const messages =
    change('UPDATE offline SET xml = new_xml(xml) WHERE xml <> new_xml(xml)')
    + waitingInArchives(database)
    + sharingTexts(database);
  change('UPDATE offline_text SET room = new_jid(room), xml = new_xml(xml)');
  change('UPDATE offline SET room = new_jid(room) WHERE room IS NOT NULL');
  moveArchives(change);
  moveNotes(change);
  change('UPDATE document SET xml = new_xml(xml) WHERE xml <> new_xml(xml)');
  change('UPDATE node SET owner = new_jid(owner), record = new_node(record)');
  // The name of an item may be an address: that of a room is the name of its bookmark (XEP-0402 §3).
  change('UPDATE OR REPLACE item SET id = new_jid(id), publisher = new_jid(publisher), xml = new_xml(xml)');
  change('UPDATE privacy SET lists = new_xml(lists) WHERE lists <> new_xml(lists)');
  const rooms = Number(
    database.prepare('SELECT count(*) AS rooms FROM room WHERE jid <> new_jid(jid)').get()?.['rooms'],
  );
  change('UPDATE room SET jid = new_jid(jid), record = new_room(record), listing = new_listing(listing)');
  change(`
    UPDATE OR REPLACE room_affiliation
    SET room = new_jid(room), jid = new_jid(jid), record = new_affiliation(record)`);
  moveConversations(change);
  return { accounts, rooms, contacts, messages, strangers };
}

/** How many offline messages have a shared text that the move changes. */
function sharingTexts(database: DatabaseSync): number {
  const changed = 'SELECT id FROM offline_text WHERE xml <> new_xml(xml)';
  return Number(
    database.prepare(`SELECT count(*) AS count FROM offline WHERE shared IN (${changed})`).get()?.['count'],
  );
}

/** Merges a list that the server has begun under both domains, so that it does not prevent the move. */
function mergeLists(database: DatabaseSync, node: string, from: string, to: string): void {
  const find = database.prepare('SELECT id FROM node WHERE owner = ? AND name = ?');
  const [former, later] = [from, to].map((owner) => find.get(owner, node)?.['id']);
  if (former === undefined || later === undefined || former === later) return;
  database.prepare('UPDATE OR IGNORE item SET node = ? WHERE node = ?').run(later, former);
  database.prepare('DELETE FROM node WHERE id = ?').run(former);
}

/** Counts the offline messages whose text is in an archive and will be rewritten. */
function waitingInArchives(database: DatabaseSync): number {
  const count = database.prepare(`
    SELECT count(*) AS messages FROM archive WHERE xml <> new_xml(xml) AND id IN (
      SELECT archived FROM offline
      UNION SELECT archive.id FROM owner CROSS JOIN account ON account.jid = new_jid(ifnull(owner.jid, ''))
      LEFT JOIN ledger ON account = account.id CROSS JOIN archive ON archive.owner = owner.id
      WHERE position IS NOT NULL AND ${isOpenSql})`);
  return Number(count.get()?.['messages']);
}

/** Rewrites the archives. If an archive has a peer under both the old and the new address, the two are merged. */
function moveArchives(change: (sql: string) => number): void {
  change('UPDATE owner SET jid = new_jid(jid) WHERE jid <> new_jid(jid)');
  change(`
    UPDATE archive SET peer = known.id FROM peer AS old JOIN peer AS known ON known.jid = new_jid(old.jid)
    WHERE old.id = archive.peer AND old.jid <> new_jid(old.jid)`);
  change('DELETE FROM peer WHERE jid <> new_jid(jid) AND new_jid(jid) IN (SELECT jid FROM peer)');
  change('UPDATE peer SET jid = new_jid(jid) WHERE jid <> new_jid(jid)');
  change('UPDATE archive SET xml = new_xml(xml), sender = iif(sender IS NULL, NULL, new_jid(sender))');
}

/** Has the next list of each account renew all its rows. What she has missed is forgotten, since the states have
 *  addresses in them: that only repeats a notification. */
function moveConversations(change: (sql: string) => number): void {
  change('UPDATE OR REPLACE conversation SET address = new_jid(address), rank = NULL, is_current = 0');
  change('DELETE FROM conversation_list');
  change('DELETE FROM missed WHERE account IN (SELECT id FROM account WHERE is_new(jid))');
}

/** Keeps the notes about messages and removals. The others are about sessions, which can't go on under another
 *  address. */
function moveNotes(change: (sql: string) => number): void {
  change(`
    DELETE FROM note WHERE owner <> new_jid(owner)
      AND coalesce(text ->> 'type', '') NOT IN ('unreceived', 'outbound', 'removing', 'room-events', 'anonymous')`);
  change(`
    UPDATE note SET text = json_remove(json_set(text, '$.room', new_jid(text ->> 'room')), '$.users')
    WHERE owner <> new_jid(owner) AND text ->> 'type' = 'room-events'`);
  change(`
    UPDATE note SET text = json_set(text, '$.xml', new_xml(text ->> 'xml')) WHERE text ->> 'type' = 'outbound'`);
  change('UPDATE note SET owner = new_jid(owner)');
}

/** The domains of rooms and of services with nodes below a domain. The server's own lists make no service. */
function domainsBelow(database: DatabaseSync, domain: string): readonly string[] {
  const all = database
    .prepare(
      'SELECT substr(jid, instr(jid, '
        + "'@') + 1) AS domain FROM room UNION SELECT owner FROM node WHERE instr(owner, '@') = 0 "
        + "AND name NOT LIKE 'urn:waystate:%'",
    )
    .all();
  return all.map((row) => String(row['domain'])).filter((each) => each.endsWith(`.${domain}`));
}

/** Refuses a move that would give two accounts, rooms or nodes the same name. */
function refuseTaken(database: DatabaseSync): void {
  const named = (table: string): string =>
    `SELECT new_jid(jid) AS name FROM ${table} WHERE jid <> new_jid(jid) `
    + `AND new_jid(jid) IN (SELECT jid FROM ${table}) ORDER BY name`;
  const nodes = `
    SELECT 'the node ' || name || ' of ' || new_jid(owner) AS name FROM node AS old
    WHERE owner <> new_jid(owner) AND EXISTS (SELECT 1 FROM node WHERE owner = new_jid(old.owner) AND name = old.name) ORDER BY name`;
  for (const query of [named('account'), named('room'), nodes]) {
    const taken = database.prepare(query).all();
    const [first] = taken;
    if (first !== undefined)
      throw new Error(
        `Nothing was moved: ${String(first['name'])} already `
          + `exists${taken.length > 1 ? `, and so do ${taken.length - 1} others` : ''}.`,
      );
  }
}
