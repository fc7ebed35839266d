/** The settings of an account: their defaults, and their limits. @module */
import { defaultDelay } from '../engine/delays.ts';
import { readerMachine } from '../inbox/reader.ts';
import { MAX_DELAY_MS } from '../resource/clock.ts';
import { resourceDelays } from '../resource/timers.ts';
import type { AccountSettings } from './api.ts';

const defaults: AccountSettings = {
  ...resourceDelays,
  offlineWait: defaultDelay(readerMachine, 'offlineWait'),
  pageSize: 100,
  queueLimit: 10_000,
  window: 100,
  offlineLimit: 1_000,
};

/** The window of an account that sets none. */
export const defaultWindow = (queueLimit: number): number => Math.min(defaults.window, queueLimit);

/** Fills in the defaults.
 *  @throws RangeError for a value outside its limits */
export function settingsOf(given: Partial<AccountSettings>): AccountSettings {
  const all = { ...defaults };
  for (const name of Object.keys(defaults) as (keyof AccountSettings)[]) {
    const value = (all[name] = given[name] ?? (name === 'window' ? defaultWindow(all.queueLimit) : all[name]));
    if (!Number.isInteger(value) || value < 0 || value > MAX_DELAY_MS)
      throw new RangeError(`${name} must be a whole number from 0 to ${MAX_DELAY_MS}.`);
  }
  for (const name of ['pageSize', 'window'] as const)
    if (all[name] < 1 || all[name] > all.queueLimit) throw new RangeError(`${name} must be from 1 to queueLimit.`);
  return all;
}
