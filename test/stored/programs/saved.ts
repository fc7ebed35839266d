/** What the programs of a release have stored, as its file in this folder has it. How it was made: fill.ts. @module */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { AccountsRecord } from '../../../machines/index.ts';
import type { HubSnapshot } from '../../../src/hub/index.ts';
import type { Cluster } from '../../src/stores/postgres/cluster.ts';

/** A SQLite file in base64, and the output of `pg_dump`. */
export type Databases<T = string> = Readonly<Record<'sqlite' | 'postgres', T>>;

export interface SavedHub {
  readonly snapshot: HubSnapshot;
  readonly clients: Readonly<Record<'juliet' | 'romeo', string>>;
  /** Empty for the store in memory. */
  readonly database: string;
}

/** A release lacks what it didn't have yet. */
export interface Saved {
  /** With a copy of a room's message for each member, and with a log for the room. */
  readonly hubs: readonly ({ readonly roomLogs: boolean; readonly memory: SavedHub } & Databases<SavedHub>)[];
  /** The records that a crash of `createAccounts` has left in a program's own store. */
  readonly records?: readonly (readonly [string, AccountsRecord])[];
  readonly accounts?: Databases;
  readonly stanzas?: Databases;
  /** The SQLite file of a server whose store has failed during a removal. */
  readonly removal?: string;
  /** The stores of a server on which Juliet has read with 0.5.0. */
  readonly positions?: Databases;
}

export const fileOf = (commit: string): string => join(import.meta.dirname, `${commit}.json.gz`);

export const savedBy = (commit: string): Saved =>
  JSON.parse(gunzipSync(readFileSync(fileOf(commit))).toString()) as Saved;

/** The ids of archived messages depend on the server's secret, so the stores with read positions all have this one. */
export function restoreSecret(data: string): string {
  copyFileSync(join(import.meta.dirname, '../data-schema-3/data/secret'), join(data, 'secret'));
  return data;
}

/** @returns the path */
export function restoreFile(database: string, folder: string, name = 'waystate.db'): string {
  writeFileSync(join(folder, name), database, 'base64');
  return join(folder, name);
}

/** @returns the URL of the new database */
export async function restoreDump(dump: string, cluster: Cluster, name: string): Promise<string> {
  const url = await cluster.database(name);
  await cluster.tool('psql', '--set=ON_ERROR_STOP=1', `--file=${cluster.file(`${name}.sql`, dump)}`, name);
  return url;
}
