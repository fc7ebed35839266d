/** A process to be killed. `write`: it writes to a store without end and tells each acknowledged
 *  write on standard output. `migrate`: it brings a store to a schema of tomorrow and says `half` when
 *  it is half-way. `index`: it says so in the middle of the migration of rooms, and stays there.
 *  `step`: it stays behind so many statements of the migration to ledgers.
 *  Started by kill.ts. @module */
import { writeSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { postgresStore } from '../../../../src/stores/postgres.ts';
import * as postgres from '../../../../src/stores/postgres/schema.ts';
import { asideInLedgers as inPostgres } from '../../../../src/stores/postgres/schema-offline.ts';
import { asideInLedgers } from '../../../../src/stores/sqlite/schema-offline.ts';
import { migrate, migrations } from '../../../../src/stores/sqlite/schema.ts';
import { databaseFile, pause } from '../../../../src/stores/sqlite/sqlite-database.ts';
import { sqliteStore } from '../../../../src/stores/sqlite/sqlite.ts';
import { create, jid } from '../fixtures.ts';

/** How many items the nodes have room for: more than are ever under way. */
const mostItems = 30;

const [task, place = '', round = ''] = process.argv.slice(2);

/** One line, handed to the system before anything else happens. The pipe doesn't block: while the reader is behind, it refuses. */
function tell(line: string): void {
  for (;;) {
    try {
      return void writeSync(1, `${line}\n`);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      pause(1);
    }
  }
}

async function write(): Promise<void> {
  const store = await (place.startsWith('postgres:') ? postgresStore({ url: place, busyTimeoutMs: 50_000 }) : sqliteStore({ directory: place }));
  const accounts = ['a@d.example', 'b@d.example', 'ü@d.example'].map(jid);
  for (const account of accounts) {
    await create((request) => store.perform(request), account);
    await store.perform({ op: 'node.write', owner: account, node: 'motto', record: { options: {} }, most: mostItems });
  }
  tell('open');
  const writeOne = async (count: number): Promise<void> => {
    const account = accounts[count % accounts.length] ?? jid('');
    const [xml, at] = [`${round} ${count}`, Number(round) * 1e6 + count];
    // Some are archived and wait there, until the archive gives them up while they still wait.
    if (count % 2 === 0) await store.perform({ op: 'offline.append', account, at, xml, limit: Infinity });
    else await store.perform({ op: 'archive.append', entries: [{ owner: account, peer: account, at, xml, offline: { limit: Infinity } }] });
    tell(`${account} ${xml}`);
    await store.perform({ op: 'item.write', owner: account, node: 'motto', item: { id: xml, publisher: account, at, xml }, most: mostItems });
    tell(`item ${account} ${xml}`);
    if (count % 20 === 0) await store.perform({ op: 'archive.expire', before: at - 100, limit: 15 });
  };
  // Some in flight at any time, in groups of a changing size.
  for (let count = 0; ; ) {
    const group: Promise<void>[] = [];
    for (const end = count + 1 + (count % 17); count < end; count++) group.push(writeOne(count));
    await group[0];
  }
}

function migrateForEver(): void {
  const database = new DatabaseSync(databaseFile(place), { timeout: 5000 });
  database.function('tellHalf', () => {
    tell('half');
    return 0;
  });
  const numbers = (end: number): string => `WITH RECURSIVE number (x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM number LIMIT ${end})`;
  // A small cache makes SQLite write uncommitted pages to the disk.
  database.exec('PRAGMA cache_size = 10');
  migrate(database, [
    ...migrations,
    `CREATE TABLE later (x INTEGER) STRICT; ${numbers(50_000)} INSERT INTO later SELECT x FROM number; DELETE FROM offline`,
    `SELECT tellHalf(); ${numbers(-1)} SELECT count(*) FROM number`,
  ]);
}

/** The migration first calls `instr` when it has written the members of all rooms, and not yet their listings. */
function indexRooms(): void {
  const database = new DatabaseSync(databaseFile(place));
  database.function('instr', { deterministic: true, varargs: true }, () => {
    tell('half');
    pause(Infinity);
    return 0;
  });
  database.exec('PRAGMA cache_size = 10');
  migrate(database);
}

async function migrateSteps(): Promise<void> {
  const heldBy = (script: string, hold: string): string =>
    script.split(';').toSpliced(Number(round), 0, hold).join(';');
  if (place.startsWith('postgres:')) {
    const list = postgres.migrations as string[];
    list[list.indexOf(inPostgres)] = heldBy(inPostgres, 'SELECT pg_sleep(600)');
    return void (await postgresStore({ url: place, busyTimeoutMs: 50_000 }));
  }
  const database = new DatabaseSync(databaseFile(place));
  database.function('hold', () => (tell('half'), pause(Infinity), 0));
  database.exec('PRAGMA cache_size = 1');
  migrate(database, migrations.with(migrations.indexOf(asideInLedgers), heldBy(asideInLedgers, 'SELECT hold()')));
}

if (task === 'write') await write();
else if (task === 'step') await migrateSteps();
else if (task === 'index') indexRooms();
else migrateForEver();
