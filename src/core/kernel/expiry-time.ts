/** The current time as the expiry of stored data uses it. Not here: how the clock is checked
 *  (src/runtime/expiry-clock.ts). @module */
import { perCore } from './per-core.ts';

const checkedOf = perCore(() => ({ limit: Infinity }));

/** Carries out the order `clock.checked`. */
export function limitExpiryTime(core: object, limit: number): void {
  checkedOf(core).limit = limit;
}

/** Milliseconds since the epoch. Whatever deletes by age uses this, so that a clock that has jumped ahead deletes
 *  nothing. */
export const expiryTime = (core: { readonly at: number }): number => Math.min(core.at, checkedOf(core).limit);
