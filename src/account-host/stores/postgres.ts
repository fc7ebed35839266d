/** The store of `createAccounts` in the embedder's PostgreSQL database. Each change is one statement, so it needs no
 *  connection of its own. @module */
import { RangeSet } from '../../../machines/inbox/range-set.ts';
import type { Ranges } from '../../../machines/inbox/ranges.ts';
import { randomPrefix } from '../../hub/platform.ts';
import { withoutTimeouts } from '../../hub/storage/postgres-timeouts.ts';
import type { AccountsStore, StoredLedger } from '../api.ts';
import { rangeOf } from '../sequences.ts';
import { refuseFormerOwner } from './failures.ts';
import type { Owner } from './failures.ts';
import { ledgerWith } from './migration.ts';
import { settingsOf } from './options.ts';
import type { SqlAccountsStoreOptions } from './options.ts';
import { rowsOf } from './postgres-driver.ts';
import type { PostgresConnection } from './postgres-driver.ts';
import { claimOf, expiryOf, statementsOf } from './postgres-statements.ts';

/** JSON in ASCII, which a database of any encoding takes. */
const encode = (value: unknown): string =>
  JSON.stringify(value).replaceAll(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
const decode = <Value = string>(json: string): Value => JSON.parse(json) as Value;
const boundsOf = (ranges: Ranges): number[][] => [ranges.map(({ after }) => after), ranges.map(({ upTo }) => upTo)];

/** A ledger's text begins with its revision, so that SQL need not parse it. */
const swapOf = (previous: string | undefined, ledger: StoredLedger | undefined): (string | null)[] => [
  previous === undefined ? null : `[${encode(previous)},`,
  ledger === undefined ? null : encode([ledger.revision, ledger]),
];

/** A store for `createAccounts` in your PostgreSQL database. `accounts.start()` creates its two tables if they are
 *  missing. It writes all names and texts as JSON in ASCII, so the database may have any encoding.
 *  @throws TypeError for what is not a connection; RangeError for a bad option
 *  @example
 *  // `pool` is a `new pg.Pool()`.
 *  const accountsIn = (pool: PostgresConnection) =>
 *    createAccounts<string>({ store: postgresAccountsStore(pool), perform() {} });
 *  typeof accountsIn; // 'function' */
export function postgresAccountsStore<Message>(
  connection: PostgresConnection,
  options: SqlAccountsStoreOptions = {},
): AccountsStore<Message> {
  if (typeof connection?.query !== 'function') throw new TypeError('postgresAccountsStore needs a pool or a client.');
  const { limits, asideMs, clock, tablePrefix } = settingsOf(options);
  const statements = statementsOf(tablePrefix);
  let owner: Owner | undefined;
  const query = <Row>(name: keyof typeof statements, ...values: unknown[]): Promise<readonly Row[]> =>
    rowsOf(connection, statements[name], values);
  /** A statement of the start may wait for a lock or read a whole table, and nothing tries it again. */
  const atStart = <Row>(sql: string): Promise<readonly Row[]> => rowsOf(connection, withoutTimeouts(sql), []);

  async function asOwner<Row>(
    name: 'saveLedger' | 'migrate' | 'save',
    user: string,
    ...values: unknown[]
  ): Promise<Row> {
    const writer = owner;
    const [row] = await query<Row>(name, encode(user), writer ? encode(writer.epoch) : null, ...values);
    return row === undefined && writer !== undefined ? refuseFormerOwner(writer) : (row as Row);
  }

  async function loadLedger(user: string): Promise<StoredLedger | undefined> {
    const [row] = await query<{ text: string }>('loadLedger', encode(user));
    return row && decode<[string, StoredLedger]>(row.text)[1];
  }

  const swap = async (name: 'saveLedger' | 'migrate', user: string, ...values: unknown[]): Promise<boolean> =>
    Number((await asOwner<{ count: string }>(name, user, ...values)).count) > 0;

  /** Moves a user's rows of releases up to 0.10.0 into her log, in one statement. */
  async function migrate(user: string): Promise<void> {
    const present = await loadLedger(user);
    const found = await query<{ sequence: string; had: string[] | null }>('releasedRows', encode(user));
    const rows = found.map(({ sequence, had }) => ({ sequence: Number(sequence), had: had?.map(decode<string>) }));
    const { ledger, shift } = ledgerWith(present, rows);
    const values = [...swapOf(present?.revision, ledger), rows.map(({ sequence }) => sequence), shift];
    if (rows.length > 0 && !(await swap('migrate', user, ...values))) await migrate(user);
  }

  return {
    limits,
    loadLedger,
    async readTexts(user, ranges) {
      type Row = { sequence: string; message: string };
      const rows = await query<Row>('readTexts', encode(user), ...boundsOf(ranges), clock.now());
      return rows.map(({ sequence, message }) => ({ sequence: Number(sequence), message: decode<Message>(message) }));
    },
    async saveLedger(user, { previous, ledger, texts, removed, expiring }) {
      const [sequences, expires] = [texts.map(({ sequence }) => sequence), clock.now() + asideMs];
      const all = new RangeSet(expiring);
      const added = [
        texts.map(({ message }) => encode(message)),
        sequences.map((at) => (all.has(at) ? expires : null)),
      ];
      // A statement can change a row only once.
      const others = all.difference(new RangeSet(sequences.map((sequence) => rangeOf(sequence - 1)))).ranges;
      const values = [sequences, ...added, ...boundsOf(removed), ...boundsOf(others), expires];
      return swap('saveLedger', user, ...swapOf(previous, ledger), ...values);
    },
    save(user, records) {
      const keys = records.map(({ key }) => encode(key));
      const texts = records.map(({ text }) => (text === undefined ? null : encode(text)));
      return asOwner('save', user, keys, texts);
    },
    async restore({ onReplaced } = {}) {
      await atStart(statements.create);
      if (onReplaced !== undefined) {
        owner = { epoch: randomPrefix(), onReplaced };
        await atStart(claimOf(tablePrefix, owner.epoch));
      }
      await atStart(statements.forgetAppends);
      for (const { account } of await atStart<{ account: string }>(statements.releasedUsers))
        await migrate(decode(account));
      // `readTexts` only passes over expired messages, since it must work while writes fail.
      await atStart(expiryOf(tablePrefix, clock.now()));
      const rows = await atStart<{ account: string; key: string; text: string }>(statements.restore);
      return rows.map(({ account, key, text }) => ({ user: decode(account), key: decode(key), text: decode(text) }));
    },
  };
}
