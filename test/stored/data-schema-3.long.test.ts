/** A data directory that the released server has written opens whole: everything in it is read back through the
 *  protocol. How it was made: data-schema-3/fill.ts. Not here: what a newer schema or another program's file leads to
 *  (test/src/stores/sqlite/schema.test.ts). @module */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { connect } from 'node:tls';
import { afterAll, expect, test } from 'vitest';
import type { BareJid } from '../../machines/vocabulary.ts';
import { sqliteStore } from '../../src/stores/sqlite/sqlite.ts';
import { expectIndexedRooms } from './indexed-rooms.ts';
import { inventory } from './inventory.ts';
import { people, rooms } from './people.ts';
import { serveData } from './serving.ts';

const released = join(import.meta.dirname, 'data-schema-3');
const folder = mkdtempSync(join(tmpdir(), 'waystate-released-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** A copy, since a server writes to what it opens. */
function copied(name: string): string {
  const copy = join(folder, name);
  cpSync(join(released, 'data'), copy, { recursive: true });
  return copy;
}

test('data: the directory has something in every table of schema 3', () => {
  const database = new DatabaseSync(join(copied('looked at'), 'waystate.db'));
  const tables = database
    .prepare("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name")
    .all()
    .map(({ name }) => String(name));
  expect([database.prepare('PRAGMA user_version').get()?.['user_version'], tables]).toEqual([
    3,
    ['account', 'credentials', 'document', 'offline', 'privacy', 'retired', 'room', 'roster'],
  ]);
  expect(
    tables.filter((table) => database.prepare(`SELECT count(*) AS rows FROM ${table}`).get()?.['rows'] === 0),
  ).toEqual([]);
  database.close();
});

test('data: accounts, rosters, requests, messages, lists, documents and rooms are all there', async () => {
  const server = await serveData(copied('served'));
  const found = JSON.parse(JSON.stringify(await inventory(server.address))) as object;
  const [host = '', port] = server.address.split(':');
  const socket = connect({ host, port: Number(port), rejectUnauthorized: false, ALPNProtocols: ['xmpp-client'] });
  await once(socket, 'secureConnect');
  const shown = socket.getPeerX509Certificate()?.fingerprint256;
  socket.destroy();
  expect([await server.stop(), server.complaints]).toEqual([0, []]);

  expect(found).toMatchObject(JSON.parse(readFileSync(join(released, 'inventory.json'), 'utf8')) as object);
  // One that expires within a month gives way to a new one, and so will this one some day.
  const kept = new X509Certificate(readFileSync(join(released, 'data/tls/self-signed.crt')));
  const isGood = kept.validToDate.getTime() - Date.now() > 31 * 24 * 60 * 60 * 1000;
  expect(shown === kept.fingerprint256).toBe(isGood);
});

test('data: the rooms are counted, and found by their members', async () =>
  expectIndexedRooms(await sqliteStore({ directory: copied('indexed') })));

test('data: what waited before there were archives goes on waiting, and everybody who was there gets an archive, and nodes', async () => {
  const store = await sqliteStore({ directory: copied('archiving') });
  const owners = [...Object.keys(people).map((name) => `${name}@localhost`), ...Object.keys(rooms)] as BareJid[];
  const waiting = async (account: BareJid) =>
    (await store.perform({ op: 'offline.read', account, maxBytes: Infinity })).messages;
  for (const owner of owners) {
    const before = await waiting(owner);
    const [outcome] = await store.perform({
      op: 'archive.append',
      entries: [{ owner, peer: owner, at: Date.now(), xml: '<message/>', offline: { limit: 99, screened: true } }],
    });
    const id = typeof outcome === 'object' ? outcome.id : NaN;
    expect(await waiting(owner)).toMatchObject([
      ...before,
      ...(owner in rooms ? [] : [{ xml: '<message/>', archived: id }]),
    ]);
    expect(await store.perform({ op: 'archive.read', owner, isLast: false, limit: 9, maxLength: 99 })).toMatchObject({
      messages: [{ id, xml: '<message/>' }],
      more: false,
    });
    if (owner in rooms) continue;
    const item = { id: '1', publisher: owner, at: 1, xml: '<motto/>' };
    await store.perform({ op: 'node.write', owner, node: 'motto', record: { options: {} }, most: 1 });
    await store.perform({ op: 'item.write', owner, node: 'motto', item, most: 1 });
    expect(await store.perform({ op: 'item.last', owners: [owner], nodes: ['motto'] })).toEqual([
      { owner, node: 'motto', record: { options: {} }, item },
    ]);
  }
  await store.close();
});
