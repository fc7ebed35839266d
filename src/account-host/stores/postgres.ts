/** The store of `createAccounts` in the embedder's PostgreSQL database. Each change is one statement, so it needs no
 *  connection of its own. @module */
import type { Ranges } from '../../../machines/inbox/ranges.ts';
import { randomPrefix } from '../../hub/platform.ts';
import { withoutTimeouts } from '../../hub/storage/postgres-timeouts.ts';
import type { AccountsStore } from '../api.ts';
import { refuseFormerOwner } from './failures.ts';
import type { Owner } from './failures.ts';
import { settingsOf } from './options.ts';
import type { SqlAccountsStoreOptions } from './options.ts';
import { planTrim } from './postgres-counts.ts';
import type { LastAppend } from './postgres-counts.ts';
import { rowsOf } from './postgres-driver.ts';
import type { PostgresConnection } from './postgres-driver.ts';
import { claimOf, expiryOf, statementsOf } from './postgres-statements.ts';
import { TakenIds } from './taken.ts';

/** JSON in ASCII, which a database of any encoding takes. */
const encode = (value: unknown): string =>
  JSON.stringify(value).replaceAll(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
const decode = <Value = string>(json: string): Value => JSON.parse(json) as Value;
/** The bounds of some ranges, and a new nonce for the note of the last append. */
const changeOf = (ranges: Ranges): unknown[] => [
  ranges.map(({ after }) => after),
  ranges.map(({ upTo }) => upTo),
  `"nonce":"${randomPrefix()}"`,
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
  const { limit, asideLimit, asideMs, clock, tablePrefix } = settingsOf(options);
  const statements = statementsOf(tablePrefix);
  const takenIds = new TakenIds();
  let owner: Owner | undefined;
  const query = <Row>(name: keyof typeof statements, ...values: unknown[]): Promise<readonly Row[]> =>
    rowsOf(connection, statements[name], values);
  /** A statement of the start may wait for a lock or read a whole table, and nothing tries it again. */
  const atStart = <Row>(sql: string): Promise<readonly Row[]> => rowsOf(connection, withoutTimeouts(sql), []);

  async function asOwner<Row>(name: 'append' | 'save', user: string, ...values: unknown[]): Promise<Row> {
    const writer = owner;
    const [row] = await query<Row>(name, encode(user), writer ? encode(writer.epoch) : null, ...values);
    return row === undefined && writer !== undefined ? refuseFormerOwner(writer) : (row as Row);
  }

  /** A bound of her unreceived messages, which is exact if it refuses one of `wanted` more. */
  async function waitingOf(user: string, noted: number | undefined, wanted: number): Promise<number | undefined> {
    if (wanted === 0 || (noted !== undefined && noted + wanted <= limit)) return noted;
    return Number((await query<{ count: string }>('countWaiting', encode(user)))[0]?.count);
  }

  async function asideOf(user: string, from: number, count?: number): Promise<number[]> {
    const rows = await query<{ sequence: string }>('aside', encode(user), from, count ?? null);
    return rows.map(({ sequence }) => Number(sequence));
  }

  const append: AccountsStore<Message>['append'] = async (user, messages, { ignoresLimit = false, ids } = {}) => {
    const lastText = (await query<{ text: string }>('lastAppend', encode(user)))[0]?.text ?? null;
    const last = lastText === null ? undefined : decode<LastAppend>(lastText);
    // That append may be one of this process whose answer was lost.
    if (last !== undefined) takenIds.add(user, last.ids);
    const before = await waitingOf(user, last?.waiting, ignoresLimit ? 0 : messages.filter(({ had }) => !had).length);
    const plan = takenIds.plan(user, messages, ids, ignoresLimit ? Infinity : limit - (before ?? 0));
    if (plan.rows.length === 0) return plan.taken;
    const added = plan.rows.filter(({ had }) => had).length;
    const trim = await planTrim(last, { added, limit: asideLimit }, (from, count) => asideOf(user, from, count));
    const nonce = randomPrefix();
    const waiting = before === undefined ? undefined : before + plan.rows.length - added;
    const aside = trim.aside && { ...trim.aside, nonce };
    const next = encode({ nonce, ids: plan.ids, waiting, aside } satisfies LastAppend);
    let place = 0;
    const rows = plan.rows.filter(({ had }) => !had || (place += 1) > trim.skipped);
    const texts = rows.map(({ message }) => encode(message));
    const hads = rows.map(({ had }) => had?.map(encode).join('\n') ?? null);
    const values = [lastText, next, texts, hads, clock.now() + asideMs, trim.removed];
    const swaps = await asOwner<{ count: string }>('append', user, ...values);
    // Another change has come between, perhaps an append of the same messages.
    if (Number(swaps.count) === 0) return append(user, messages, { ignoresLimit, ids });
    takenIds.add(user, plan.ids);
    return plan.taken;
  };

  return {
    append,
    async load(user, after, count) {
      type Row = { sequence: string; message: string; had: string[] | null };
      const rows = await query<Row>('load', encode(user), after, clock.now(), count);
      return rows.map(({ sequence, message, had }) => {
        return { sequence: Number(sequence), message: decode<Message>(message), had: had?.map(decode<string>) };
      });
    },
    async delete(user, ranges) {
      await query('delete', encode(user), ...changeOf(ranges));
      // Only `removeUser` deletes this far, and her name must not stay.
      if (ranges.at(-1)?.upTo === Number.MAX_SAFE_INTEGER) await query('forgetAppend', encode(user));
    },
    async setAside(user, ranges, resource) {
      await query('setAside', encode(user), ...changeOf(ranges), encode(resource));
      await query('trim', encode(user), asideLimit);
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
      // `load` only passes over expired messages, since it must work while writes fail.
      await atStart(expiryOf(tablePrefix, clock.now()));
      const rows = await atStart<{ account: string; key: string; text: string }>(statements.restore);
      return rows.map(({ account, key, text }) => ({ user: decode(account), key: decode(key), text: decode(text) }));
    },
  };
}
