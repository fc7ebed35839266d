/** The store of `createAccounts` in memory. @module */
import { includes } from '../../../machines/inbox/ranges.ts';
import type { AccountsRecord, AccountsStore } from '../api.ts';
import { settingsOf } from './options.ts';
import type { AccountsStoreOptions } from './options.ts';
import { TakenIds } from './taken.ts';

interface Row {
  readonly sequence: number;
  readonly json: string;
  readonly expires: number;
  had: readonly string[] | undefined;
}

/** One user's rows, each list in the order of sequences. They are apart so that `append` needn't count them. */
interface Rows {
  readonly waiting: Row[];
  readonly aside: Row[];
}

/** A store for `createAccounts` that ends with the process, for tests and first steps. It answers at once.
 *  @throws RangeError for a limit that is not a whole number
 *  @example
 *  const store = memoryAccountsStore<string>({ limit: 1 });
 *  await store.append('juliet', [{ message: 'one' }, { message: 'two' }]); // [true, false] */
export function memoryAccountsStore<Message>(options: AccountsStoreOptions = {}): AccountsStore<Message> {
  const { limit, asideLimit, asideMs, clock } = settingsOf(options);
  const stored = new Map<string, Rows>();
  const saved = new Map<string, AccountsRecord>();
  const takenIds = new TakenIds();
  let lastSequence = 0;

  function rowsOf(user: string): Row[] {
    const { waiting = [], aside = [] } = stored.get(user) ?? {};
    return [...waiting, ...aside].sort((one, other) => one.sequence - other.sequence);
  }

  function keep(user: string, rows: Rows): void {
    const excess = rows.aside.length - asideLimit;
    // Unlike `splice`, `shift` doesn't move the other rows.
    if (excess === 1) rows.aside.shift();
    else rows.aside.splice(0, excess);
    if (rows.waiting.length + rows.aside.length > 0) stored.set(user, rows);
    else stored.delete(user);
  }

  const replace = (user: string, rows: readonly Row[]): void =>
    keep(user, { waiting: rows.filter(({ had }) => !had), aside: rows.filter(({ had }) => had) });
  const remove = (user: string, isGone: (row: Row) => boolean): void =>
    replace(
      user,
      rowsOf(user).filter((row) => !isGone(row)),
    );

  return {
    append(user, messages, { ignoresLimit = false, ids } = {}) {
      const rows = stored.get(user) ?? { waiting: [], aside: [] };
      const plan = takenIds.plan(user, messages, ids, ignoresLimit ? Infinity : limit - rows.waiting.length);
      for (const { message, had } of plan.rows) {
        const expires = had ? clock.now() + asideMs : Infinity;
        const row = { sequence: (lastSequence += 1), json: JSON.stringify(message), had, expires };
        (had ? rows.aside : rows.waiting).push(row);
      }
      keep(user, rows);
      takenIds.add(user, plan.ids);
      return plan.taken;
    },
    load(user, after, count) {
      const now = clock.now();
      if (after === 0) remove(user, ({ expires }) => expires <= now);
      const later = rowsOf(user).filter(({ sequence }) => sequence > after);
      return later.slice(0, count).map(({ sequence, json, had }) => ({ sequence, message: JSON.parse(json), had }));
    },
    delete: (user, ranges) => remove(user, ({ sequence }) => includes(ranges, sequence)),
    setAside(user, ranges, resource) {
      const rows = rowsOf(user);
      for (const row of rows)
        if (includes(ranges, row.sequence) && !row.had?.includes(resource)) row.had = [...(row.had ?? []), resource];
      replace(user, rows);
    },
    save(user, records) {
      for (const { key, text } of records) {
        if (text === undefined) saved.delete(JSON.stringify([user, key]));
        else saved.set(JSON.stringify([user, key]), { user, key, text });
      }
    },
    restore: () => [...saved.values()],
  };
}
