/** The store of `createAccounts` in memory. @module */
import { includes } from '../../../machines/messages/ranges.ts';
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

/** A store for `createAccounts` that ends with the process, for tests and first steps. It answers at once.
 *  @throws RangeError for a limit that is not a whole number
 *  @example
 *  const store = memoryAccountsStore<string>({ limit: 1 });
 *  await store.append('juliet', [{ message: 'one' }, { message: 'two' }]); // [true, false] */
export function memoryAccountsStore<Message>(options: AccountsStoreOptions = {}): AccountsStore<Message> {
  const { limit, asideLimit, asideMs, clock } = settingsOf(options);
  const stored = new Map<string, Row[]>();
  const saved = new Map<string, AccountsRecord>();
  const takenIds = new TakenIds();
  let lastSequence = 0;
  const rowsOf = (user: string): Row[] => stored.get(user) ?? [];

  function remove(user: string, isGone: (row: Row) => boolean): void {
    const rows = rowsOf(user).filter((row) => !isGone(row));
    if (rows.length > 0) stored.set(user, rows);
    else stored.delete(user);
  }

  function trimAside(user: string): void {
    let excess = rowsOf(user).filter(({ had }) => had).length - asideLimit;
    if (excess > 0) remove(user, ({ had }) => had !== undefined && (excess -= 1) >= 0);
  }

  return {
    append(user, messages, { ignoresLimit = false, ids } = {}) {
      const rows = rowsOf(user);
      const room = ignoresLimit ? Infinity : limit - rows.filter(({ had }) => !had).length;
      const plan = takenIds.plan(user, messages, ids, room);
      for (const { message, had } of plan.rows) {
        const expires = had ? clock.now() + asideMs : Infinity;
        rows.push({ sequence: (lastSequence += 1), json: JSON.stringify(message), had, expires });
        stored.set(user, rows);
      }
      if (messages.some(({ had }) => had)) trimAside(user);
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
      for (const row of rowsOf(user))
        if (includes(ranges, row.sequence) && !row.had?.includes(resource)) row.had = [...(row.had ?? []), resource];
      trimAside(user);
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
