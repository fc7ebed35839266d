/** When a user was last seen, across restarts. Spec: XEP-0012 §3, RFC 6121 §4.3.2. @module */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { databaseFile } from '../../../src/stores/sqlite/sqlite-database.ts';
import type { Connection } from '../../support/world/connection.ts';
import { drain, embedded, temporaryFolder, until } from './embedded.ts';

const start = (data: string) => embedded({ data, limits: { closeTimeoutMs: 20 } });

/** Romeo is subscribed to Juliet, who has been unavailable once and is back. */
async function subscribed() {
  const data = temporaryFolder();
  const { server, online } = await start(data);
  const [romeo, juliet] = [await online('romeo'), await online('juliet')];
  romeo.send('<presence type="subscribe" to="juliet@localhost"/>');
  await until(juliet, 'type="subscribe"');
  juliet.send('<presence type="subscribed" to="romeo@localhost"/><presence type="unavailable"/><presence/>');
  await drain(juliet);
  return { data, server, romeo, juliet };
}

/** The time in the answer to a probe; NaN if it has none. */
async function stampFor(client: Connection): Promise<number> {
  client.send('<presence type="probe" id="probe" to="juliet@localhost"/>');
  return Date.parse((await until(client, 'id="probe"')).getChild('delay')?.attrs['stamp'] ?? '');
}

async function lastActivityFor(client: Connection): Promise<string> {
  client.send('<iq type="get" id="last" to="juliet@localhost"><query xmlns="jabber:iq:last"/></iq>');
  return String(await until(client, 'id="last"'));
}

test('a subscriber learns the same time after a restart, and a stranger none', async () => {
  const { data, server, romeo, juliet } = await subscribed();
  juliet.send('<presence type="unavailable"/>');
  await drain(juliet);
  const left = await stampFor(romeo);
  await server.stop();
  const { online } = await start(data);
  const again = await online('romeo');
  expect(await lastActivityFor(again)).toContain('seconds=');
  expect((await stampFor(again)) - left).toBe(0);
  expect(await lastActivityFor(await online('tybalt'))).toContain('<forbidden');
});

test('a user who is there at a stop was last seen then', async () => {
  const { data, server } = await subscribed();
  const before = Date.now();
  await server.stop();
  expect(await stampFor(await (await start(data)).online('romeo'))).toBeGreaterThanOrEqual(before);
});

test('after a crash, a user who was there is not said to have left earlier', async () => {
  const { data, juliet } = await subscribed();
  // The store answers this after her earlier writes, and a copy of it is what a crash would leave.
  await juliet.ask('<iq type="set" id="card"><vCard xmlns="vcard-temp"/></iq>');
  const [copy, database] = [temporaryFolder(), new DatabaseSync(databaseFile(data), { readOnly: true })];
  database.prepare('VACUUM INTO ?').run(databaseFile(copy));
  database.close();
  copyFileSync(join(data, 'secret'), join(copy, 'secret'));
  expect(await lastActivityFor(await (await start(copy)).online('romeo'))).toContain('<item-not-found');
});

test('a subscriber from whom she has withdrawn does not learn that she stayed', async () => {
  const { data, server, juliet } = await subscribed();
  juliet.send('<presence type="unavailable" to="romeo@localhost"/><presence type="unavailable"/>');
  await drain(juliet);
  await server.stop();
  expect(await lastActivityFor(await (await start(data)).online('romeo'))).toContain('<item-not-found');
});
