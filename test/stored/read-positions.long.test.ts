/** What a user has read with 0.5.0 stays read, also if 0.6.0 has had the store meanwhile. Spec: XEP-0490. How the
 *  stores were made: programs/fill.ts. @module */
import { describe, expect, test } from 'vitest';
import type { EmbeddedServer } from '../../src/index.ts';
import { publish } from '../system/backend/backend.ts';
import { embedded, joining, temporaryFolder, until } from '../src/embedded/embedded.ts';
import { withPostgres } from '../src/stores/postgres/suite.ts';
import { restoreDump, restoreFile, restoreSecret, savedBy, type Databases } from './programs/saved.ts';

async function unreadAt({ admin }: EmbeddedServer): Promise<Record<string, number>> {
  const { items } = await admin.conversations.list({ account: 'juliet' });
  return Object.fromEntries(items.map((each) => [each.with.replace(/@.*/, ''), each.unread]));
}

/** @param restore gives the options of a server for the restored store */
function testUpgrades(restore: (saved: Databases, data: string, commit: string) => Promise<object>): void {
  test.each([
    ['bb8e8f81', {}],
    ['fe710d23', { granted: 1 }],
  ])('they count in rooms that she lists later (last written by %s)', async (commit, listed) => {
    const data = restoreSecret(temporaryFolder());
    const place = await restore(savedBy(commit).positions!, data, commit);
    const { server, online } = await embedded({ data, ...place, archive: { days: 36_500 }, pubsub: { itemLimit: 1 } });
    expect(await unreadAt(server)).toEqual(listed);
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

describe('read positions of 0.5.0', () => {
  describe('SQLite', () => testUpgrades(async ({ sqlite }, data) => (restoreFile(sqlite, data), {})));
  withPostgres('PostgreSQL', (cluster) =>
    testUpgrades(async ({ postgres }, _data, commit) => ({
      store: await restoreDump(postgres, cluster, `positions_${commit}`),
    })),
  );
});
