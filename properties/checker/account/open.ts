/** What is open at one time in an explored account. That alone bounds a scope without end. @module */
import type { AccountState } from '../../../machines/index.ts';
import { Judge } from './judge.ts';
import type { AccountScope, OpenBounds } from './scope.ts';
import { isLive } from './world.ts';
import type { World } from './world.ts';

/** How many of the oldest messages are owed to nobody, and have left the account, the store and all streams. */
export function settledCountOf(scope: AccountScope, world: World, account: AccountState<number>): number {
  const judge = new Judge(scope, world, () => {});
  const saved = world.requests.flatMap((each) => (each.type === 'saveLedger' ? each.texts : []));
  const holders = [...account.messages, ...world.store.rows, ...saved];
  const isOpen = (number: number): boolean =>
    holders.some(({ message }) => message === number)
    || world.clients.some((client) => isLive(client) && client.written.includes(number, client.received))
    || judge.isOwed(number);
  let count = 0;
  while (count < world.accepted && !isOpen(count + 1)) count += 1;
  return count;
}

/** Whether clients and senders may begin something new. Otherwise only answers, receipts and timers go on. */
export const hasCapacity = ({ requests, answers = 0 }: OpenBounds, world: World): boolean =>
  world.requests.length <= requests && world.room.answers.length <= answers;
