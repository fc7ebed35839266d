/** The rows of conversations in PostgreSQL: their migration, and other nodes. Not here: what is read from them
 *  (../contract-conversations.ts). @module */
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { Connection } from '../../../../src/stores/postgres/connection.ts';
import { conversationRows } from '../../../../src/stores/postgres/schema-conversations.ts';
import { migrations } from '../../../../src/stores/postgres/schema.ts';
import { expectSameLists } from '../../../system/backend/rows.ts';
import { create, juliet as account } from '../fixtures.ts';
import { earlierMessages, invitationKeys, invitationSearch } from '../offline-migration.ts';
import { earlierRooms, largeRoom, writeRooms } from '../room-migration.ts';
import { start } from '../sqlite/kill.ts';
import { withPostgres } from './suite.ts';

const page = { op: 'conversation.page', account, terms: 't', also: [], after: '', limit: 9 } as const;
const large = largeRoom(40);
const { room } = large.record;

withPostgres('postgres, the rows of conversations', (cluster, open) => {
  test('they give the lists that the archives give', async () => expectSameLists(await open(), 3));

  test('others write during the migration, and after a kill in it the next start needs one try', async () => {
    const url = await cluster.database('earlier');
    const sql = (text: string) => cluster.sql(text, 'earlier');
    const version = migrations.indexOf(conversationRows);
    await sql(`
      SET ROLE waystate; CREATE SCHEMA waystate; ${migrations.slice(0, version).join(';')};
      UPDATE waystate_version SET migrations = ${version}; RESET ROLE;
      CREATE FUNCTION hold() RETURNS event_trigger LANGUAGE plpgsql AS $$
        BEGIN IF to_regclass('waystate.room_affiliation_user') IS NOT NULL THEN PERFORM pg_sleep(600); END IF; END $$;
      CREATE EVENT TRIGGER hold ON ddl_command_end WHEN TAG IN ('CREATE INDEX') EXECUTE FUNCTION hold()`);
    const victim = start('write', url);
    onTestFinished(() => void victim.kill('SIGKILL'));
    const sleeping = () => sql("SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
    await expect.poll(sleeping, { timeout: 50_000 }).toHaveLength(1);
    await sql(`
      SET lock_timeout = 1; ${writeRooms(earlierRooms.slice(0, 1))};
      LOCK account, archive, offline IN ROW EXCLUSIVE MODE; DROP EVENT TRIGGER hold`);
    await Promise.all([once(victim, 'close'), victim.kill('SIGKILL')]);
    const store = await open({ url });
    await create((request) => store.perform(request));
    expect(await store.perform(page)).toMatchObject({ isFirst: true });
  });

  test('the invitations of schema 13 are found by their room', async () => {
    const url = await cluster.database('invited');
    const tables = `SET ROLE waystate; CREATE SCHEMA waystate; ${migrations.slice(0, 13).join(';')}`;
    await cluster.sql(`${tables}; UPDATE waystate_version SET migrations = 13; ${earlierMessages}`, 'invited');
    expect(await (await open({ url })).perform(invitationSearch)).toEqual(invitationKeys);
  });

  test.each(['owner', 'room'])(
    'a row stays stale while another node holds its %s, and waits for none',
    async (table) => {
      const store = await open();
      await create((request) => store.perform(request));
      await store.perform({ op: 'room.write', ...large });
      await store.perform({ op: 'archive.append', entries: [{ owner: room, peer: room, at: 1, xml: '<message/>' }] });
      const [{ version = '' } = {}] = await store.perform({ op: 'conversation.find', account, addresses: [room] });
      const rows = [{ address: room, version, rank: 'a', summary: 's', since: 1, state: 'current' as const }];
      async function dueAfterSaving() {
        await store.perform({ op: 'conversation.save', account, rows, list: { terms: 't', upTo: 0 } });
        return (await store.perform(page))?.due;
      }
      const other = await Connection.openPlain({ url: cluster.url() }, 'other node');
      await other.run(`BEGIN; SELECT FROM waystate.${table} FOR KEY SHARE`);
      expect(await dueAfterSaving()).toEqual([room]);
      await other.run('COMMIT').finally(() => other.close());
      expect(await dueAfterSaving()).toEqual([]);
    },
  );
});
