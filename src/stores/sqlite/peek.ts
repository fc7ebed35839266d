/** Reads a summary of an embedded store without opening it as a store: nothing is created or migrated. @module */
import { existsSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { versionOf } from './schema.ts';
import { databaseFile, defaultPatienceMs, wait } from './sqlite-database.ts';

/** The accounts of the store in a data directory.
 *  @throws Error when the file is damaged, of a newer schema or of another program
 *  @internal */
export const peekSqlite = (directory: string): readonly string[] =>
  peek(directory, (database) => database.prepare('SELECT jid FROM account').all())?.map(({ jid }) => String(jid)) ?? [];

/** The statement that lists the domains of which a store of any schema has accounts.
 *  @internal */
export const accountDomainsSql = "SELECT DISTINCT substr(jid, instr(jid, '@') + 1) AS domain FROM account ORDER BY 1";

/** Those domains, of the store in a data directory.
 *  @throws Error as {@link peekSqlite} does
 *  @internal */
export const accountDomainsIn = (directory: string): readonly string[] =>
  peek(directory, (database) => database.prepare(accountDomainsSql).all())?.map(({ domain }) => String(domain)) ?? [];

/** The ids of a node's items, the oldest first.
 *  @throws Error as {@link peekSqlite} does
 *  @internal */
export function listIdsIn(directory: string, owner: string, node: string): readonly string[] {
  const sql = 'SELECT item.id FROM item JOIN node ON node.id = item.node WHERE owner = ? AND name = ? ORDER BY number';
  const idsIn = (database: DatabaseSync): readonly string[] => {
    // The first schemas have no nodes.
    if (database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'item'").get() === undefined) return [];
    const rows = database.prepare(sql).all(owner, node);
    return rows.map(({ id }) => String(id));
  };
  return peek(directory, idsIn) ?? [];
}

/** @returns undefined where there is no store */
function peek<T>(directory: string, read: (database: DatabaseSync) => T): T | undefined {
  const file = databaseFile(directory);
  if (!existsSync(file)) return undefined;
  // A read-only connection would leave the files of the write-ahead log behind.
  const database = new DatabaseSync(file);
  try {
    wait(database, defaultPatienceMs);
    return versionOf(database) === 0 ? undefined : read(database);
  } finally {
    database.close();
  }
}
