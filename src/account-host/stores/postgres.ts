/** The store of `createAccounts` in the embedder's PostgreSQL database. Each change is one statement, so it needs no
 *  connection of its own. @module */
import type { Ranges } from '../../../machines/messages/ranges.ts';
import type { AccountsStore } from '../api.ts';
import { settingsOf, takenOf } from './options.ts';
import type { SqlAccountsStoreOptions } from './options.ts';

/** A `Pool` of `pg`, or a `Client` on which you open no transactions. */
export interface PostgresConnection {
  query(sql: string, values?: unknown[]): PromiseLike<{ readonly rows: readonly unknown[] }>;
}

/** JSON in ASCII, which a database of any encoding takes. */
const encode = (value: unknown): string =>
  JSON.stringify(value).replaceAll(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
const decode = <Value = string>(json: string): Value => JSON.parse(json) as Value;
const columnsOf = (ranges: Ranges): number[][] => [ranges.map(({ after }) => after), ranges.map(({ upTo }) => upTo)];

/** A store for `createAccounts` in your PostgreSQL database. `accounts.start()` creates its two tables if they are
 *  missing. It writes all names and texts as JSON in ASCII, so the database may have any encoding.
 *  @throws TypeError for what is not a connection; RangeError for a bad option
 *  @example
 *  // `pool` is a `new pg.Pool()`.
 *  const accountsIn = (pool: PostgresConnection) =>
 *    createAccounts<string>({ edition: '0.7', store: postgresAccountsStore(pool), perform() {} });
 *  typeof accountsIn; // 'function' */
export function postgresAccountsStore<Message>(
  connection: PostgresConnection,
  options: SqlAccountsStoreOptions = {},
): AccountsStore<Message> {
  if (typeof connection?.query !== 'function') throw new TypeError('postgresAccountsStore needs a pool or a client.');
  const { limit, asideLimit, asideMs, clock, tablePrefix } = settingsOf(options);
  const statements = statementsOf(tablePrefix);
  const query = async <Row>(name: keyof typeof statements, ...values: unknown[]): Promise<readonly Row[]> =>
    (await connection.query(statements[name], values)).rows as readonly Row[];
  return {
    async append(user, messages, { ignoresLimit = false } = {}) {
      const [counted] = ignoresLimit ? [] : await query<{ count: string }>('count', encode(user));
      const taken = takenOf(messages, counted === undefined ? Infinity : limit - Number(counted.count));
      const rows = messages.filter((_, index) => taken[index]);
      const texts = rows.map(({ message }) => encode(message));
      const hads = rows.map(({ had }) => had?.map(encode).join('\n') ?? null);
      await query('insert', encode(user), texts, hads, clock.now() + asideMs);
      if (rows.some(({ had }) => had)) await query('trim', encode(user), asideLimit);
      return taken;
    },
    async load(user, after, count) {
      type Row = { sequence: string; message: string; had: string[] | null };
      const rows = await query<Row>('load', encode(user), after, clock.now(), count);
      return rows.map(({ sequence, message, had }) => {
        return { sequence: Number(sequence), message: decode<Message>(message), had: had?.map(decode<string>) };
      });
    },
    delete: (user, ranges) => query('delete', encode(user), ...columnsOf(ranges)),
    async setAside(user, ranges, resource) {
      await query('setAside', encode(user), ...columnsOf(ranges), encode(resource));
      await query('trim', encode(user), asideLimit);
    },
    save(user, records) {
      const keys = records.map(({ key }) => encode(key));
      const texts = records.map(({ text }) => (text === undefined ? null : encode(text)));
      return query('save', encode(user), keys, texts);
    },
    async restore() {
      await query('create');
      // `load` only passes over expired messages, since it must work while writes fail.
      await query('expire', clock.now());
      const rows = await query<{ account: string; key: string; text: string }>('restore');
      return rows.map(({ account, key, text }) => ({ user: decode(account), key: decode(key), text: decode(text) }));
    },
  };
}

function statementsOf(prefix: string) {
  const [stored, saved] = [`${prefix}stored`, `${prefix}saved`];
  const ranges = `unnest($2::bigint[], $3::bigint[]) AS ranges (low, high)
    WHERE account = $1 AND sequence > low AND sequence <= high`;
  return {
    // IF NOT EXISTS would need the right to create tables also where they exist.
    create: `DO $$ BEGIN IF to_regclass('${stored}') IS NULL THEN
      CREATE TABLE ${stored} (account text, sequence bigint GENERATED ALWAYS AS IDENTITY, message text NOT NULL,
        had text[], expires double precision, PRIMARY KEY (account, sequence));
      CREATE TABLE ${saved} (account text, key text, text text NOT NULL, PRIMARY KEY (account, key));
      END IF; END $$`,
    count: `SELECT count(*) FROM ${stored} WHERE account = $1 AND had IS NULL`,
    insert: `INSERT INTO ${stored} (account, message, had, expires)
      SELECT $1, message, string_to_array(had, chr(10)), CASE WHEN had IS NOT NULL THEN $4::double precision END
      FROM unnest($2::text[], $3::text[]) WITH ORDINALITY AS given (message, had, place) ORDER BY place`,
    trim: `DELETE FROM ${stored} WHERE account = $1 AND sequence IN
      (SELECT sequence FROM ${stored} WHERE account = $1 AND had IS NOT NULL ORDER BY sequence DESC OFFSET $2)`,
    load: `SELECT sequence, message, had FROM ${stored}
      WHERE account = $1 AND sequence > $2 AND (expires IS NULL OR expires > $3) ORDER BY sequence LIMIT $4`,
    delete: `DELETE FROM ${stored} USING ${ranges}`,
    setAside: `UPDATE ${stored} SET had = array_append(had, $4::text) FROM ${ranges}
      AND array_position(had, $4::text) IS NULL`,
    expire: `DELETE FROM ${stored} WHERE expires <= $1`,
    save: `WITH given AS (SELECT * FROM unnest($2::text[], $3::text[]) AS given (key, text)),
      gone AS (DELETE FROM ${saved} WHERE account = $1 AND key IN (SELECT key FROM given WHERE text IS NULL))
      INSERT INTO ${saved} SELECT $1, key, text FROM given WHERE text IS NOT NULL
      ON CONFLICT (account, key) DO UPDATE SET text = excluded.text`,
    restore: `SELECT account, key, text FROM ${saved}`,
  };
}
