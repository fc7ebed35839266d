/** Only the bounded caches remember users and rooms that never return (docs/reference/limits.md). Here each holds a
 *  few entries, so that later users displace a name, and a heap snapshot shows whether anything else has it. @module */
import { text } from 'node:stream/consumers';
import { getHeapSnapshot } from 'node:v8';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import type * as recent from '../../../src/core/support/recent.ts';
import { parseJid } from '../../../src/core/stanzas/jid.ts';
import { createServer, passwordAuthenticator } from '../../../src/index.ts';
import type { EmbeddedServer } from '../../../src/index.ts';
import type * as newest from '../../../src/judges/newest.ts';
import { Connection } from '../../support/world/connection.ts';
import { quiet } from '../../support/world/sockets.ts';
import { Receiver, eventually } from '../server/webhooks/receiver.ts';
import { chat, joining, ports, temporaryFolder, until } from './embedded.ts';

const ENTRIES = vi.hoisted(() => 8);
vi.hoisted(() => vi.resetModules());
afterAll(() => void vi.resetModules());
vi.mock('../../../src/core/support/recent.ts', async (original) => ({
  Recent: class<V> extends (await original<typeof recent>()).Recent<V> {
    constructor(limit: number) {
      super(Math.min(limit, ENTRIES));
    }
  },
}));
vi.mock('../../../src/judges/newest.ts', async (original) => ({
  Newest: class<V> extends (await original<typeof newest>()).Newest<V> {
    constructor(limit: number) {
      super(Math.min(limit, ENTRIES));
    }
  },
}));

/** Two new users chat, meet in a new room, and log out. All their names contain `name`. */
async function visit(server: EmbeddedServer, name: string): Promise<void> {
  const enter = async (user: string): Promise<Connection> => {
    const client = await Connection.open(server.addresses.c2s, 'plain');
    await client.logIn(user, 'secret', name);
    client.send(`<presence/>${joining(name, user)}`);
    await until(client, '<subject');
    return client;
  };
  for (const user of ['romeo', 'juliet']) await server.accounts.create(`${user}-${name}`);
  const romeo = await enter(`romeo-${name}`);
  romeo.send(chat(`juliet-${name}`, 'stored'));
  const form = '<query xmlns="http://jabber.org/protocol/muc#owner"><x xmlns="jabber:x:data" type="submit"/></query>';
  romeo.send(`<iq id="unlock" type="set" to="${name}@rooms.localhost">${form}</iq>`);
  await until(romeo, 'unlock');
  const juliet = await enter(`juliet-${name}`);
  juliet.send(chat(`romeo-${name}`, 'live'));
  juliet.send(`<message to="${name}@rooms.localhost" type="groupchat"><body>spoken</body></message>`);
  await until(romeo, 'spoken');
  for (const client of [romeo, juliet]) client.drop();
}

test('nothing but bounded caches holds the names of users and rooms that never return', async () => {
  const receiver = await Receiver.open();
  let ended = 0;
  receiver.misbehave = (response) => {
    const events = receiver.requests.splice(0).flatMap((request) => request.events);
    ended += events.filter(({ type }) => type === 'session.ended').length;
    response.writeHead(204).end();
  };
  const server = await createServer({
    data: temporaryFolder(),
    host: '127.0.0.1',
    ports,
    insecurePlain: true,
    log: quiet,
    inspector: { enabled: false },
    authenticator: (store) => passwordAuthenticator(() => Promise.resolve(true), { store }),
    admins: ['admin@localhost'],
    accounts: { strangerMessagesPerHour: 100 },
    webhooks: { ...receiver.settings, missed: true },
  });
  onTestFinished(() => server.stop());

  // The first names may stay in what is made once, such as a closure, so the middle ones are judged.
  const groups = { first: 2, middle: 5, last: 2 * ENTRIES };
  let sessions = 0;
  for (const [group, size] of Object.entries(groups)) {
    for (let number = 0; number < size; number += 1) await visit(server, `${group}-visit-${number}`);
    sessions += 2 * size;
    await eventually(() => ended).toBe(sessions);
  }
  // The cache of addresses has a limit of its own.
  for (let number = 0; number < 10_000; number += 1) parseJid(`other-${number}@localhost`);

  const heap = await text(getHeapSnapshot());
  expect(/last-visit-\d/.test(heap)).toBe(true);
  expect(heap.match(/^.*middle-visit-\d.*$/gm) ?? []).toEqual([]);
});
