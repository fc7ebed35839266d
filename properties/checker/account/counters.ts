/** An account's clock, its request numbers and the offset of its positions would keep explored states apart that behave
 *  alike. A test shows that resetting them loses no behaviour. @module */
import { STORED_HEAD } from '../../../machines/account/positions.ts';
import type { Saved } from '../../../machines/account/saved.ts';
import type { AccountState } from '../../../machines/index.ts';
import { scalePositions } from './positions.ts';
import type { World } from './world.ts';

const renumbered = <T extends { readonly request: number }>(requests: readonly T[]): readonly T[] =>
  requests.every(({ request }, index) => request === index + 1)
    ? requests
    : requests.map((each, index) => ({ ...each, request: index + 1 }));

/** Sets the clock back to 0, numbers the open requests from 1, sorts the timers, and gives each ledger one offset. */
export function resetCounters(world: World, account: AccountState<number>): readonly [World, AccountState<number>] {
  const requests = renumbered(account.requests);
  const timers = account.timers.toSorted((one, other) => (one.timer < other.timer ? -1 : 1));
  const { offset = STORED_HEAD } = (account as Saved).log;
  const positions = scalePositions(account as Saved, (position) => position - offset + STORED_HEAD) as object;
  return [
    { ...world, requests: renumbered(world.requests) },
    { ...account, ...positions, timers, requests, counts: { lastRequest: requests.length, at: 0 } },
  ];
}
