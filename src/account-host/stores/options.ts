/** The limits that the three stores of `createAccounts` share. @module */
import { systemClock } from '../../hub/platform.ts';
import type { HubClock } from '../../hub/platform.ts';

/** How much a store keeps for each user. */
export interface AccountsStoreOptions {
  /** How many unreceived messages may wait for her, as the setting `offlineLimit` says: 1,000. */
  readonly limit?: number | undefined;
  /** How many messages stay that only clients without presence have had: the newest 1,000. */
  readonly asideLimit?: number | undefined;
  /** How long such a message stays if it came while she was online, in milliseconds: 30 days. A database deletes it
   *  at the next start, and gives it to nobody until then. */
  readonly asideMs?: number | undefined;
  /** Real time unless given. */
  readonly clock?: Pick<HubClock, 'now'> | undefined;
}

/** The options of a store in your database. */
export interface SqlAccountsStoreOptions extends AccountsStoreOptions {
  /** What the names of its tables begin with, before `stored` or `saved`: `waystate_`. */
  readonly tablePrefix?: string | undefined;
}

export function settingsOf(options: SqlAccountsStoreOptions) {
  const { limit = 1_000, asideLimit = 1_000, asideMs = 30 * 86_400_000 } = options;
  const { clock = systemClock, tablePrefix = 'waystate_' } = options;
  for (const [name, value] of Object.entries({ limit, asideLimit, asideMs }))
    if (!Number.isSafeInteger(value) || value < 0) throw new RangeError(`${name} must be a whole number from 0 on.`);
  if (!/^([a-z_][a-z\d_]{0,39})?$/.test(tablePrefix))
    throw new RangeError('tablePrefix may have up to 40 of a-z, 0-9 and _, and must not begin with a digit.');
  return { limits: { limit, asideLimit }, asideMs, clock, tablePrefix };
}
