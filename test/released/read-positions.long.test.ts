/** What a user has read with 0.5.0 stays read, also if 0.6.0 has had the store meanwhile. The servers of those releases
 *  write the store. Spec: XEP-0490. @module */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { createServer, EmbeddedServer } from '../../src/index.ts';
import { publish } from '../system/backend/backend.ts';
import { embedded, joining, ports, temporaryFolder, until } from '../src/embedded/embedded.ts';
import { KeptLog } from '../src/runtime/running.ts';
import { withPostgres } from '../src/stores/postgres/suite.ts';
import { ReleasedSources, withHistory } from './history.ts';

/** Each is named for the way in which it comes into her list. */
const rooms = ['entered', 'bookmarked', 'granted'];

async function unreadAt({ admin }: EmbeddedServer): Promise<Record<string, number>> {
  const { items } = await admin.conversations.list({ account: 'juliet' });
  return Object.fromEntries(items.map((each) => [each.with.replace(/@.*/, ''), each.unread]));
}

/** Juliet reads two of the three messages in each room. */
async function readTwo({ accounts, admin }: EmbeddedServer): Promise<void> {
  for (const name of ['juliet', 'romeo']) await accounts.create(name, 'secret');
  for (const name of rooms) {
    const { room } = await admin.rooms.create({ room: name });
    for (const body of ['one', 'two']) await admin.messages.send({ from: 'romeo', to: room, body });
    await admin.conversations.markRead({ account: 'juliet', with: room });
    await admin.messages.send({ from: 'romeo', to: room, body: 'three' });
  }
}

/** 0.6.0 saves a wrong count in a current row. */
async function miscount(server: EmbeddedServer): Promise<void> {
  expect(await unreadAt(server)).toEqual({});
  await server.rooms.setMembers('granted', { juliet: 'member' });
  expect(await unreadAt(server)).toEqual({ granted: 3 });
}

withHistory('read positions of 0.5.0', () => {
  let releases: readonly [ReleasedSources, ReleasedSources];
  beforeAll(() => {
    releases = [new ReleasedSources('bb8e8f81'), new ReleasedSources('fe710d23')];
  });
  afterAll(() => releases.forEach((each) => each.remove()));

  /** @param database makes an empty one, and gives its URL */
  function testUpgrades(database?: (name: string) => Promise<string>): void {
    test.each([false, true])('they count in rooms that she lists later (through 0.6.0: %s)', async (isIndirect) => {
      const place = { data: temporaryFolder(), ...(database && { store: await database(`indirect_${isIndirect}`) }) };
      async function run(sources: ReleasedSources, work: (server: EmbeddedServer) => Promise<void>): Promise<void> {
        const release = await sources.load<{ createServer: typeof createServer }>('src/index.ts');
        const server = await release.createServer({ ...place, ports, host: '127.0.0.1', log: new KeptLog() });
        await work(server).finally(() => server.stop());
      }
      await run(releases[0], readTwo);
      if (isIndirect) await run(releases[1], miscount);

      const { server, online } = await embedded({ ...place, pubsub: { itemLimit: 1 } });
      expect(await unreadAt(server)).toEqual(isIndirect ? { granted: 1 } : {});
      // This position takes the only place in her node, so the others must be in the rows by now.
      await server.admin.messages.send({ from: 'romeo', to: 'juliet', body: 'Hist!' });
      await server.admin.conversations.markRead({ account: 'juliet', with: 'romeo' });
      const juliet = await online('juliet');
      juliet.send(joining('entered', 'J'));
      await until(juliet, '<subject');
      const bookmarks = 'urn:xmpp:bookmarks:1';
      await publish(juliet, bookmarks, 'bookmarked@rooms.localhost', `<conference xmlns="${bookmarks}"/>`);
      await server.rooms.setMembers('granted', { juliet: 'member' });
      expect(await unreadAt(server)).toEqual({ romeo: 0, entered: 1, bookmarked: 1, granted: 1 });
    });
  }

  describe('SQLite', () => testUpgrades());
  withPostgres('PostgreSQL', (cluster) => testUpgrades((name) => cluster.database(name)));
});
