/** An account's clock and its request numbers only grow, and would keep explored states apart that behave alike.
 *  A test shows that resetting them loses no behaviour. @module */
import type { AccountState } from '../../../machines/index.ts';
import type { World } from './world.ts';

const renumbered = <T extends { readonly request: number }>(requests: readonly T[]): readonly T[] =>
  requests.every(({ request }, index) => request === index + 1)
    ? requests
    : requests.map((each, index) => ({ ...each, request: index + 1 }));

/** Sets the clock back to 0, and numbers the open requests from 1. */
export function resetCounters(world: World, account: AccountState<number>): readonly [World, AccountState<number>] {
  const counts = account.counts as { readonly at: number };
  const sessions = account.sessions.map((session) => {
    const { cursor } = session as unknown as { readonly cursor: { readonly retryAt: number } };
    if (cursor.retryAt === 0) return session;
    return { ...session, cursor: { ...cursor, retryAt: Math.max(0, cursor.retryAt - counts.at) } };
  });
  // The pause before a request is repeated has that request's number in its name.
  if (account.requests.length > world.requests.length)
    return [world, { ...account, sessions, counts: { ...counts, at: 0 } }];
  const requests = renumbered(account.requests);
  return [
    { ...world, requests: renumbered(world.requests) },
    { ...account, sessions, requests, counts: { ...counts, at: 0, lastRequest: requests.length } },
  ];
}
