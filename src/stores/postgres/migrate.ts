/** Brings a database to the tables and the functions of this release. Not here: what they are (schema.ts,
 *  procedures.ts). @module */
import { hash } from 'node:crypto';
import type { Connection } from './connection.ts';
import { DatabaseFailure } from './failure.ts';
import { migrations } from './schema.ts';

interface Found {
  readonly encoding: string;
  readonly hasTables: boolean;
  readonly isOurs: boolean;
}

const look = `
  SELECT current_setting('server_encoding') AS encoding,
    EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('waystate')) AS "hasTables", to_regclass('waystate.waystate_version') IS NOT NULL AS "isOurs"`;

/** Has the database notice within a statement that this process was killed. Otherwise the migration would run to its
 *  end, and keep the lock from the next start. PostgreSQL can't do that before version 14, or on Windows. */
const watchClient = `
  DO $$ BEGIN SET LOCAL client_connection_check_interval = 500;
  EXCEPTION WHEN undefined_object OR invalid_parameter_value THEN NULL; END $$`;

/** How many migrations a database has had; 0 where it has no store.
 *  @throws (rejects) DatabaseFailure when the database is not in UTF-8, of a newer schema or of another program
 *  @internal */
export async function versionOf(connection: Connection, url: string): Promise<number> {
  const { encoding, hasTables, isOurs } = await connection.row<Found>(look);
  if (encoding !== 'UTF8')
    throw new DatabaseFailure(url, `has the encoding ${encoding}, and must have UTF8`, 'address');
  if (hasTables && !isOurs)
    throw new DatabaseFailure(url, 'has tables of another program in the schema waystate', 'address');
  if (!isOurs) return 0;
  const had = await connection.row<{ migrations: number }>('SELECT * FROM waystate.waystate_version');
  if (had.migrations <= migrations.length) return had.migrations;
  throw new DatabaseFailure(
    url,
    `was written by a newer release of Waystate (schema ${had.migrations}; `
      + `this release supports up to ${migrations.length})`,
    'address',
  );
}

/** Migrates the schema, inside the owner's transaction, so that a process that dies half-way leaves the old schema
 *  whole.
 *  @param mustExist a database without a store is a mistake
 *  @throws (rejects) DatabaseFailure, as {@link versionOf} does
 *  @internal */
export async function migrate(connection: Connection, url: string, mustExist: boolean): Promise<void> {
  const version = await versionOf(connection, url);
  if (mustExist && version === 0) throw new DatabaseFailure(url, 'has no store', 'address');
  if (version === migrations.length) return;
  // IF NOT EXISTS would ask for the right to make a schema of a user who was given one.
  const schemas = await connection.rows("SELECT FROM pg_namespace WHERE nspname = 'waystate'");
  if (schemas.length === 0) await connection.run('CREATE SCHEMA waystate');
  await connection.run(watchClient);
  for (const script of migrations.slice(version)) await connection.run(script);
  await connection.rows("UPDATE waystate_version SET migrations = $1, functions = ''", migrations.length);
}

/** Functions hold no data, so they need no migration: they are replaced when they differ.
 *  @param functions the script that makes them
 *  @internal */
export async function replaceFunctions(connection: Connection, functions: string): Promise<void> {
  const changed = await connection.rows(
    'UPDATE waystate_version SET functions = $1 WHERE functions <> $1 RETURNING 1',
    hash('sha256', functions),
  );
  if (changed.length > 0) await connection.run(functions);
}
