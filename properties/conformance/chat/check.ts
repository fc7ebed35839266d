/** Checks delivery and presence on a server of any protocol, over random histories. Not here: servers that speak XMPP
 *  (../server/check.ts). @module */
import { shrinkAsync } from '../../support/shrink.ts';
import type { Awaitable } from '../server/tested-server.ts';
import type { ChatHost, TestedChat } from './adapter.ts';
import { createClock } from './clock.ts';
import { failureOf } from './failure.ts';
import type { ChatFailure } from './failure.ts';
import { historiesOf, historyShape } from './history.ts';
import type { History } from './history.ts';
import { Host } from './host.ts';
import { play } from './play.ts';
import { Stage } from './stage.ts';
import { statements } from './theorems.ts';
import type { ChatTheoremName } from './theorems.ts';
import type { World } from './world.ts';

/** How `checkChat` searches. Each number is a whole one. */
export interface ChatCheckOptions {
  /** How many histories are played. Default: 200. */
  readonly runs?: number;
  /** The same seed gives the same histories. Default: 1. */
  readonly seed?: number;
  /** The most acts in a history. Default: 40. */
  readonly acts?: number;
  /** The longest time in milliseconds for which the server keeps the session of a client that is gone: the time to
   *  notice a dead socket, plus the resumption window. A larger value does no harm. Default: 120,000. */
  readonly timeoutMs?: number;
  /** How many messages the program sends to the room at once. Up to half as many wait for a user who is away.
   *  Default: 1,200. */
  readonly burst?: number;
  /** Whether users also visit the room `garden`. Set it to false if your server has only one room. Default: true. */
  readonly secondRoom?: boolean;
}

/** What `checkChat` has found. */
export interface ChatVerdict {
  /** One for each theorem that fails; empty if all hold. */
  readonly failures: readonly ChatFailure[];
  /** How often each theorem had something to judge. A theorem with 0 was not tested. */
  readonly premises: Readonly<Record<ChatTheoremName, number>>;
  /** A line for each theorem, and the story of each failure. */
  readonly report: string;
}

const names = Object.keys(statements) as ChatTheoremName[];

/** Checks a server of any protocol, with its clients, for both guarantees, loss, duplicates, order, stale presence,
 *  access and true answers. Three users send, change status, join a room, lose the network, resume, reload and
 *  log out in random order. Each failure is shrunk to a short story.
 *  @param makeServer gives a fresh server for each history, which may use the simulated clock
 *  @throws (rejects) RangeError for an invalid option, and with what `makeServer` or `stop` throws. Any other error of
 *  the adapter is a failure of the theorem `no errors`.
 *  @public
 *  @example
 *  // A server that forgets messages for users who are not connected.
 *  const { failures } = await checkChat((clock) => {
 *    const online = new Map<ChatScreen, string>();
 *    return {
 *      advance: clock.advance,
 *      connect(user, screen) {
 *        online.set(screen, user);
 *        const send = (to: string, text: string) => online.forEach((name, its) => name === to && its.message(text));
 *        const cut = () => void online.delete(screen);
 *        return { send, cut, resume: () => void online.set(screen, user), close: cut };
 *      },
 *    };
 *  }, { runs: 20 });
 *  failures.map(({ theorem }) => theorem).includes('no loss'); // true */
export async function checkChat(
  makeServer: (clock: ChatHost) => Awaitable<TestedChat>,
  { runs = 200, seed = 1, acts = 40, timeoutMs = 120_000, burst = 1_200, secondRoom = true }: ChatCheckOptions = {},
): Promise<ChatVerdict> {
  for (const [name, value] of Object.entries({ runs, acts, timeoutMs, burst })) {
    if (!Number.isSafeInteger(value) || value < 1) throw new RangeError(`${name} must be a whole number, at least 1`);
  }
  if (!Number.isSafeInteger(seed)) throw new RangeError('seed must be a whole number');
  const run = async (history: History): Promise<World> => {
    const clock = createClock();
    const host = new Host(clock);
    return play(new Stage(await makeServer(host.view), clock, host, timeoutMs), history, burst);
  };

  const premises = Object.fromEntries(names.map((name) => [name, 0])) as Record<ChatTheoremName, number>;
  const found = new Map<ChatTheoremName, ChatFailure>();
  for (const drawn of historiesOf(seed, runs, acts)) {
    const history = drawn.filter(({ deed }) => secondRoom || deed.do !== 'visit');
    const world = await run(history);
    for (const [name, count] of world.premises) premises[name] += count;
    for (const [name, fault] of world.faults) {
      if (found.has(name)) continue;
      // The story is that of a run that failed, so it is true even of a server that doesn't fail each time.
      found.set(name, failureOf(name, fault, world.steps));
      await shrinkAsync(history, historyShape, async (smaller) => {
        const { faults, steps } = await run(smaller);
        const again = faults.get(name);
        if (again !== undefined) found.set(name, failureOf(name, again, steps));
        return again !== undefined;
      });
    }
  }
  const failures = names.flatMap((name) => found.get(name) ?? []);
  const lines = names.map(
    (name) => `${found.has(name) ? 'FAILS   ' : premises[name] > 0 ? 'holds   ' : 'not seen'}  ${name}`,
  );
  if (!secondRoom) lines.push('not seen  a second room, and so whether rooms are kept apart: secondRoom is false');
  const stories = failures.map(({ theorem, fault, story }) => `${theorem}: ${fault}\n${story}`);
  return { failures, premises, report: [lines.join('\n'), ...stories].join('\n\n') };
}
