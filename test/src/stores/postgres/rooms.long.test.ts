/** The tables that PostgreSQL derives from its rooms: their migration, and writers other than this release's store. Not
 *  here: what is read from them (../contract-rooms.ts). @module */
import { once } from 'node:events';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { Connection } from '../../../../src/stores/postgres/connection.ts';
import { roomIndexes } from '../../../../src/stores/postgres/schema-rooms.ts';
import { migrations } from '../../../../src/stores/postgres/schema.ts';
import { postgresTables } from '../../../../src/stores/postgres/tables.ts';
import { migrate } from '../../../../src/stores/sqlite/schema.ts';
import { tablesOf } from '../../../../src/stores/sqlite/sqlite-tables.ts';
import { copyTables } from '../../../../src/stores/tables.ts';
import { expectIndexed, type KeptRoom } from '../contract-rooms.ts';
import { earlierRooms, largeRoom, writeRooms } from '../room-migration.ts';
import { start } from '../sqlite/kill.ts';
import { withPostgres } from './suite.ts';

withPostgres('postgres, the indexes of rooms', (cluster, open) => {
  async function expectRooms(rooms: readonly KeptRoom[], url = cluster.url()): Promise<void> {
    const store = await open({ url });
    await expectIndexed((request) => store.perform(request as never) as never, rooms);
  }

  test('a migration whose server and database are killed in the middle is done by the next start', async () => {
    const url = await cluster.database('earlier');
    const sql = (text: string) => cluster.sql(text, 'earlier');
    const version = migrations.indexOf(roomIndexes);
    await sql(`
      SET ROLE waystate; CREATE SCHEMA waystate; ${migrations.slice(0, version).join(';')};
      UPDATE waystate_version SET migrations = ${version}; ${writeRooms(earlierRooms)}; RESET ROLE;
      CREATE FUNCTION hold() RETURNS event_trigger LANGUAGE plpgsql AS $$
        BEGIN IF EXISTS (SELECT FROM waystate.room_member) THEN PERFORM pg_sleep(600); END IF; END $$;
      CREATE EVENT TRIGGER hold ON ddl_command_start WHEN TAG IN ('CREATE INDEX') EXECUTE FUNCTION hold()`);
    const victim = start('write', url);
    const gone = once(victim, 'close');
    const sleeping = () => sql("SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
    onTestFinished(() => void victim.kill('SIGKILL'));
    await expect.poll(sleeping, { timeout: 50_000 }).toHaveLength(1);
    victim.kill('SIGKILL');
    expect(await gone).toEqual([null, 'SIGKILL']);
    await cluster.stop('crash');
    await cluster.start();
    expect(await sql("SELECT migrations, to_regclass('room_member') AS members FROM waystate_version")).toEqual([
      { migrations: version, members: null },
    ]);
    await sql('DROP EVENT TRIGGER hold');
    await expectRooms(earlierRooms, url);
  });

  test('the trigger keeps them right, and no writer waits for the commit of another', async () => {
    const rooms = earlierRooms.filter(({ listing }) => listing.isPublic && !listing.destroyed).slice(0, 4);
    await cluster.sql(writeRooms(rooms.slice(0, 2)));
    const slow = await Connection.openPlain({ url: cluster.url() }, 'slow node');
    await slow.run(`BEGIN; SET LOCAL search_path = waystate; ${writeRooms(rooms.slice(2, 3))}`);
    await cluster.sql(`SET lock_timeout = 1; DELETE FROM room WHERE jid = '${rooms[0]?.record.room}'`);
    await slow.run('COMMIT').finally(() => slow.close());
    await expectRooms(rooms.slice(1, 3));
    await cluster.sql('DELETE FROM room');
    expect(await cluster.sql('SELECT FROM room_count UNION ALL SELECT FROM room_member')).toEqual([]);
  });

  test('one more member of a large room writes one row', async () => {
    const store = await open();
    await store.perform({ op: 'room.write', ...largeRoom(500) });
    const versions = async () => (await cluster.sql('SELECT ctid FROM room_affiliation')).map(({ ctid }) => ctid);
    const before = await versions();
    await store.perform({ op: 'room.write', ...largeRoom(501) });
    expect((await versions()).filter((each) => !before.includes(each))).toHaveLength(1);
  });

  test('a copy replaces them, and later writes are indexed too', async () => {
    const [replaced, later, ...copied] = earlierRooms.slice(0, 300) as [KeptRoom, KeptRoom, ...KeptRoom[]];
    await cluster.sql(writeRooms([replaced]));
    using source = new DatabaseSync(':memory:');
    migrate(source);
    source.exec(writeRooms(copied));
    const target = await postgresTables({ url: cluster.url(), busyTimeoutMs: 50_000 }, { mustExist: true });
    await copyTables(tablesOf(source), target).finally(() => target.close());
    await cluster.sql(writeRooms([later]));
    await expectRooms([later, ...copied]);
  });
});
