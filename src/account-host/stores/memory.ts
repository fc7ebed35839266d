/** The store of `createAccounts` in memory. @module */
import { RangeSet } from '../../../machines/inbox/range-set.ts';
import type { Ranges } from '../../../machines/inbox/ranges.ts';
import type { AccountsRecord, AccountsStore, StoredLedger } from '../api.ts';
import { settingsOf } from './options.ts';
import type { AccountsStoreOptions } from './options.ts';

/** One user's messages, by sequence. */
type Rows = Map<number, { readonly json: string; expires: number }>;

/** The rows within some ranges. This takes time for the rows or for the ranges' sequences, whichever are fewer. */
function within(rows: Rows, ranges: Ranges) {
  const wanted = new RangeSet(ranges);
  if (wanted.size > rows.size) return [...rows].filter(([sequence]) => wanted.has(sequence));
  return [...wanted].flatMap((sequence) => {
    const row = rows.get(sequence);
    return row === undefined ? [] : [[sequence, row] as const];
  });
}

/** A store for `createAccounts` that ends with the process, for tests and first steps. It answers at once.
 *  @throws RangeError for a limit that is not a whole number
 *  @example
 *  await memoryAccountsStore<string>({ limit: 100 }).loadLedger('juliet'); // undefined */
export function memoryAccountsStore<Message>(options: AccountsStoreOptions = {}): AccountsStore<Message> {
  const { limits, asideMs, clock } = settingsOf(options);
  const logs = new Map<string, { readonly ledger: StoredLedger; readonly rows: Rows }>();
  const saved = new Map<string, AccountsRecord>();
  const rowsOf = (user: string): Rows => logs.get(user)?.rows ?? new Map();
  return {
    limits,
    loadLedger: (user) => logs.get(user)?.ledger,
    readTexts: (user, ranges) =>
      within(rowsOf(user), ranges)
        .filter(([, { expires }]) => expires > clock.now())
        .map(([sequence, { json }]) => ({ sequence, message: JSON.parse(json) as Message })),
    saveLedger(user, { previous, ledger, texts, removed, expiring }) {
      if (logs.get(user)?.ledger.revision !== previous) return false;
      const [rows, jsons] = [rowsOf(user), texts.map(({ message }) => JSON.stringify(message))];
      for (const [sequence] of within(rows, removed)) rows.delete(sequence);
      texts.forEach(({ sequence }, index) => rows.set(sequence, { json: jsons[index] as string, expires: Infinity }));
      for (const [, row] of within(rows, expiring)) row.expires = clock.now() + asideMs;
      if (ledger === undefined) logs.delete(user);
      else logs.set(user, { ledger, rows });
      return true;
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
