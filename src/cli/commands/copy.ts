/** `waystate store copy`: brings all that a server has stored from a data directory to a database, or back. Not here:
 *  how rows travel (src/stores/tables.ts). @module */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { DatabaseFailure } from '../../stores/postgres/failure.ts';
import { postgresTables } from '../../stores/postgres/tables.ts';
import { databaseName, readUrl, urlText } from '../../stores/postgres/url.ts';
import { databaseFile } from '../../stores/sqlite/sqlite-database.ts';
import { sqliteTables } from '../../stores/sqlite/sqlite-tables.ts';
import { copyTables, type Table, type Tables } from '../../stores/tables.ts';
import { counted, done, failed, misused, type Outcome } from '../terminal/outcome.ts';
import { databaseOptions } from '../../server/data/postgres.ts';

/** The options of the command. */
export interface CopyOptions {
  readonly storePasswordFile?: string;
}

/** A mistyped URL must not become a directory. One letter before the colon is a drive. */
const isUrl = (place: string): boolean => /^[a-z][\w+]+:/i.test(place);
const nameOf = (place: string): string => (isUrl(place) ? `the ${databaseName(place)}` : databaseFile(resolve(place)));
const passwordHint = 'use --store-password-file or the environment variable PGPASSWORD';

/** Copies a store into an empty one.
 *  @param from a data directory or the URL of a database, as `to` is */
export async function copyStore(from: string, to: string, options: CopyOptions = {}): Promise<Outcome> {
  const urls = [from, to].filter(isUrl).map(readUrl);
  if (urls.includes(undefined)) return misused(`A store must be a data directory, or ${urlText}.`);
  if (urls.some((url) => url?.password))
    return misused(`Every user of the machine can read a password in an argument: ${passwordHint}.`);
  if (nameOf(from) === nameOf(to))
    return misused(`Both stores are ${nameOf(from)}: name the old one, then the new one.`);
  if (!isUrl(from) && !existsSync(databaseFile(from))) return failed(`There is no store in ${resolve(from)}.`);
  let source: Tables | undefined;
  let target: Tables | undefined;
  try {
    source = await open(from, true, options);
    target = await open(to, false, options);
    if (!(await target.isEmpty()))
      return failed(
        `Nothing was copied: ${nameOf(to)} is not empty. `
          + `${isUrl(to) ? 'Create a new database.' : 'Move that file away first.'}`,
      );
    return done(
      `Copied ${summaryOf(await copyCounting(source, target))} from ${nameOf(from)} to ${nameOf(to)}.\n`
        + `${restOf(from, to)}`,
    );
  } catch (error) {
    const { message } = error as Error;
    return failed(
      error instanceof DatabaseFailure && error.matter === 'password'
        ? `${message.slice(0, -1)}: ${passwordHint}.`
        : message,
    );
  } finally {
    await Promise.all([source?.close(), target?.close()]);
  }
}

async function open(
  place: string,
  mustExist: boolean,
  { storePasswordFile: passwordFile }: CopyOptions,
): Promise<Tables> {
  if (!isUrl(place)) return sqliteTables(resolve(place));
  return postgresTables(await databaseOptions(place, passwordFile === undefined ? {} : { passwordFile }), {
    mustExist,
  });
}

/** A message that waits may have its only row in the archive, so those are counted by the accounts' counters. */
async function copyCounting(source: Tables, target: Tables): Promise<ReadonlyMap<Table, number>> {
  let waiting = 0;
  for await (const rows of source.read('account')) for (const row of rows) waiting += Number(row['offline_waiting']);
  return new Map(await copyTables(source, target)).set('offline', waiting);
}

const nouns: readonly (readonly [Table, one: string, many?: string])[] = [
  ['account', 'account'],
  ['roster', 'roster entry', 'roster entries'],
  ['offline', 'offline message'],
  ['archive', 'archived message'],
  ['document', 'document'],
  ['room', 'room'],
  ['node', 'node'],
  ['item', 'item'],
];

function summaryOf(counts: ReadonlyMap<Table, number>): string {
  const parts = nouns.map(([table, one, many]) => counted(counts.get(table) ?? 0, one, many));
  return `${parts.slice(0, -1).join(', ')} and ${parts.at(-1)}`;
}

function restOf(from: string, to: string): string {
  const stays =
    'The secret, the certificates and uploaded files are not part of the store: '
    + `they stay in ${isUrl(from) ? 'the data directory of the server' : resolve(from)}.`;
  return isUrl(to)
    ? `${stays}\nTo use the copy, keep that directory, and give the URL with --store or the key store.`
    : `${stays}\nTo use the copy, start the server with the data directory ${resolve(to)} and `
        + 'without a URL in store. If that directory is new, copy secret, tls and files into it.';
}
