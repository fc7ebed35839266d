/** The schema of the embedded store and the way to it. Not here: a kill in the middle (kill.long.test.ts).
 *  @module */
import { DatabaseSync } from 'node:sqlite';
import { beforeEach, expect, test } from 'vitest';
import { rangesOf } from '../../../../machines/inbox/ranges.ts';
import { migrate, migrations } from '../../../../src/stores/sqlite/schema.ts';
import { sqliteOperations } from '../../../../src/stores/sqlite/sqlite-operations.ts';
import { juliet, romeo, verona } from '../fixtures.ts';
import { earlierMessages, invitationKeys, invitationSearch } from '../offline-migration.ts';
import { largeRoom } from '../room-migration.ts';

let database: DatabaseSync;
beforeEach(() => {
  database = new DatabaseSync(':memory:');
});

const version = (): unknown => database.prepare('PRAGMA user_version').get()?.['user_version'];
const tables = (): unknown[] => database.prepare("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name").all().map(({ name }) => name);

test('schema: an empty file gets every migration, and a second time changes nothing', () => {
  migrate(database);
  expect(version()).toBe(migrations.length);
  const before = tables();
  expect(before).toContain('offline');
  migrate(database);
  expect(tables()).toEqual(before);
});

test('schema: every table is strict', () => {
  migrate(database);
  const notStrict = database.prepare("SELECT name FROM pragma_table_list WHERE schema = 'main' AND strict = 0 AND name NOT LIKE 'sqlite_%'").all();
  expect(notStrict).toEqual([]);
});

test('schema: an older file gets what it lacks and keeps what it has', () => {
  migrate(database);
  database.exec("INSERT INTO account (jid, roster_version, offline_sequence) VALUES ('juliet@capulet.example', 7, 0)");
  migrate(database, [...migrations, 'ALTER TABLE account ADD COLUMN note TEXT', 'CREATE TABLE later (x INTEGER) STRICT']);
  expect(version()).toBe(migrations.length + 2);
  expect(database.prepare('SELECT jid, roster_version, note FROM account').get())
    .toEqual({ jid: 'juliet@capulet.example', roster_version: 7, note: null });
});

test('schema: messages in a file of schema 3 wait as they did, and can be set aside', () => {
  migrate(database, migrations.slice(0, 3));
  database.exec(`
    INSERT INTO account (jid, roster_version, offline_sequence, offline_waiting, guarded) VALUES ('juliet@capulet.example', 7, 5, 2, 1);
    INSERT INTO offline (account, sequence, at, xml) VALUES (1, 4, 10, '<message id="4"/>'), (1, 5, 20, '<message id="5"/>');
    INSERT INTO privacy (account, lists) VALUES (1, '<lists/>')`);
  migrate(database);
  database.exec('PRAGMA foreign_keys = ON');
  const store = sqliteOperations(database);
  expect(store['account.read']({ account: juliet })).toEqual({ exists: true, offline: 2, guarded: true });
  const messages = [{ sequence: 4, at: 10, xml: '<message id="4"/>' }, { sequence: 5, at: 20, xml: '<message id="5"/>' }];
  expect(store['offline.read']({ account: juliet, maxBytes: 99 })).toEqual({ messages, more: false });
  const aside = [{ after: 3, upTo: 4 }];
  const ledger = { head: 4, open: [], aside, had: [['script', aside] as const] };
  store['inbox.save']({ account: juliet, ledger, texts: [], lasting: [], lastingAt: 0, aside: { since: 0, limit: 9 } });
  expect(store['account.read']({ account: juliet })).toEqual({ exists: true, offline: 1, guarded: true });
  expect(store['offline.read']({ account: juliet, maxBytes: 99, after: 0 }).messages.map(({ sequence, aside }) => [sequence, aside?.had])).toEqual([[4, ['script']], [5, undefined]]);
  store['offline.append']({ account: juliet, at: 40, xml: '<message id="6"/>', limit: 9, screened: true });
  expect(store['offline.read']({ account: juliet, maxBytes: 99 }).messages.map(({ sequence }) => sequence)).toEqual([5, 6]);
});

test('schema: messages in a file of schema 4 wait as they did, and its accounts and rooms have archives', () => {
  migrate(database, migrations.slice(0, 4));
  database.exec(`
    INSERT INTO account (jid, roster_version, offline_sequence, offline_waiting) VALUES ('juliet@capulet.example', 7, 5, 1);
    INSERT INTO offline (account, sequence, at, xml) VALUES (1, 4, 10, '<message id="4"/>'), (1, 5, 20, '<message id="5"/>');
    INSERT INTO aside (account, sequence, at, had) VALUES (1, 4, 15, '["script"]');
    INSERT INTO room (jid, record, listing) VALUES ('verona@rooms.example', '{}', '{}')`);
  migrate(database);
  database.exec('PRAGMA foreign_keys = ON');
  const store = sqliteOperations(database);
  const old = [{ sequence: 4, at: 10, xml: '<message id="4"/>', aside: { had: ['script'], at: 15 } }, { sequence: 5, at: 20, xml: '<message id="5"/>' }];
  expect(store['offline.read']({ account: juliet, maxBytes: 99, after: 0 })).toEqual({ messages: old, more: false });
  const outcomes = store['archive.append']({ entries: [{ owner: juliet, peer: verona, at: 30, xml: '<message id="6"/>', offline: { limit: 2 } }, { owner: verona, peer: verona, at: 30, xml: '' }] });
  const ids = outcomes.map((outcome) => (typeof outcome === 'string' ? outcome : outcome.id));
  expect(store['offline.read']({ account: juliet, maxBytes: 99, after: 0 }).messages).toEqual([...old, { sequence: 6, at: 30, xml: '<message id="6"/>', archived: ids[0] }]);
  expect(store['archive.read']({ owner: verona, isLast: true, limit: 9, maxLength: 9 })?.messages).toEqual([{ id: ids[1], peer: verona, at: 30, xml: '' }]);
});

test('schema: messages in a file of schema 6 keep their times, and one that is ahead changes no later time', () => {
  migrate(database, migrations.slice(0, 6));
  database.exec(`
    INSERT INTO account (jid, roster_version, offline_sequence) VALUES ('${juliet}', 0, 0);
    INSERT INTO owner (jid) VALUES ('${juliet}');
    INSERT INTO peer (jid) VALUES ('${verona}');
    INSERT INTO archive (id, owner, peer, xml) VALUES (10 * 1024, 1, 1, 'old'), (900000 * 1024, 1, 1, 'ahead')`);
  migrate(database);
  const store = sqliteOperations(database);
  store['archive.append']({ entries: [{ owner: juliet, peer: verona, at: 20, xml: 'new' }] });
  const read = (end: number) =>
    store['archive.read']({ owner: juliet, end, isLast: false, limit: 9, maxLength: 99 })?.messages ?? [];
  expect(read(1e6).map(({ xml, at }) => `${xml} ${at}`)).toEqual(['old 10', 'ahead 900000', 'new 20']);
  expect(read(20).map(({ xml }) => xml)).toEqual(['old', 'new']);
});

test('schema: the accounts and nodes in a file of schema 12 are counted and indexed', () => {
  migrate(database, migrations.slice(0, 12));
  database.exec(`
    INSERT INTO account (jid, roster_version, offline_sequence) VALUES ('${juliet}', 0, 0);
    INSERT INTO credentials VALUES (1, '{"SCRAM-SHA-1": {"salt": "c2FsdA==", "iterations": 7, "storedKey": "YQ=="}}');
    INSERT INTO node VALUES (1, 'nodes.example', 'news', '{"options":{},"subscriptions":["${juliet}/a"]}', 1)`);
  migrate(database);
  database.exec('PRAGMA foreign_keys = ON');
  const store = sqliteOperations(database);
  const survey = () => store['credentials.survey']({ domain: juliet.slice(juliet.indexOf('@') + 1) });
  expect(survey()).toEqual([{ shapes: { 'SCRAM-SHA-1': { salt: 4, iterations: 7 } }, accounts: 1 }]);
  store['account.remove']({ account: juliet });
  expect(survey()).toEqual([]);
  expect(store['node.list']({ owner: 'nodes.example' as never })[0]?.record.subscriptions).toEqual([]);
});

test('schema: a member of a large room who comes or goes changes the room and one more row', () => {
  migrate(database);
  const { 'room.write': write } = sqliteOperations(database);
  const changes = (): number => Number(database.prepare('SELECT total_changes() AS rows').get()?.['rows']);
  write(largeRoom(500));
  for (const members of [501, 500]) {
    const before = changes();
    write(largeRoom(members));
    expect(changes() - before).toBe(2);
  }
});

test('schema: a migration that fails leaves the old schema whole', () => {
  migrate(database);
  const before = tables();
  const list = [...migrations, 'CREATE TABLE half (x INTEGER) STRICT', 'CREATE TABLE half (x INTEGER) STRICT'];
  expect(() => migrate(database, list)).toThrow(/already exists/);
  expect([version(), tables(), database.isTransaction]).toEqual([migrations.length, before, false]);
});

test('schema: a newer file is refused and left as it was', () => {
  const newer = [...migrations, 'CREATE TABLE later (x INTEGER) STRICT'];
  migrate(database, newer);
  expect(() => migrate(database)).toThrow(`a newer release of Waystate wrote it (schema ${newer.length}; this release supports up to ${migrations.length})`);
  expect([version(), database.isTransaction]).toEqual([newer.length, false]);
});

test('schema: the invitations in a file of schema 16 are found by their room', () => {
  migrate(database, migrations.slice(0, 16));
  database.exec(earlierMessages);
  migrate(database);
  expect(sqliteOperations(database)['offline.find'](invitationSearch)).toEqual(invitationKeys);
});

test('schema: in a file of schema 20 a ledger stays, and an account without one gets it from the table aside', () => {
  migrate(database, migrations.slice(0, 20));
  database.exec(`
    INSERT INTO account (jid, roster_version, offline_sequence) VALUES ('${juliet}', 0, 5), ('${romeo}', 0, 1);
    INSERT INTO offline (account, sequence, at, xml) SELECT 1, value, 1, '' FROM json_each('[1, 2, 3, 4, 5]');
    INSERT INTO aside VALUES (1, 1, 11, '["b", "a"]'), (1, 2, 12, '["b"]'), (1, 4, 14, '["c"]');
    INSERT INTO offline (account, sequence, at, xml, aside_at) VALUES (2, 1, 1, '', 7);
    INSERT INTO ledger VALUES (2, 1, '[]', '[{"after": 0, "upTo": 1}]', '[]')`);
  migrate(database);
  const store = sqliteOperations(database);
  const at = (...positions: number[]) => rangesOf(positions);
  const had = Object.entries({ a: at(1), b: at(1, 2), c: at(4) });
  expect(store['inbox.load']({ account: juliet })).toMatchObject({ head: 5, open: at(3, 5), aside: at(1, 2, 4), had });
  const times = [juliet, romeo].map((account) =>
    store['offline.read']({ account, after: 0, maxBytes: 9 }).messages.map(({ aside }) => aside?.at),
  );
  expect(times).toEqual([[11, 12, undefined, 14, undefined], [7]]);
});
