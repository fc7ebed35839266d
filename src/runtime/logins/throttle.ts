/** Counts failed logins by key, and spaces out the answers to further attempts. Spec: XEP-0205 §4.2. Not here: which
 *  keys an attempt has, and the waiting itself (guard.ts). @module */
import { Recent } from '../../core/support/recent.ts';

/** How failed logins slow down later ones. */
export interface ThrottleOptions {
  /** The failures of one key that delay nothing. */
  readonly freeFailures: number;
  /** The longest delay, in milliseconds; with 0 nothing is delayed or refused. */
  readonly maxDelayMs: number;
}

/** Counts a login attempt against its keys, of which the first is its network, or ends with a space and that.
 *  @returns how many milliseconds the answer must wait, or `refused` if the queue is full */
export type CountAttempt = (
  keys: readonly string[],
  isFailure: boolean,
) => number | 'refused' | Promise<number | 'refused'>;

/** The counter of failed logins. */
export type LoginThrottle = CountAttempt & {
  /** Forgets the failures of a network, and those of the accounts whose last failure came from there.
   *  @returns false if there were none */
  readonly clear: (network: string) => boolean;
};

interface Failures {
  readonly count: number;
  /** The network of the last failure. */
  readonly network: string;
  /** The earliest time for the next answer. */
  readonly nextAt: number;
}

/** The failures of each domain of a process. Every domain goes by their sum, and forgets only its own. */
export type FailureTables = Set<Recent<Failures>>;

const firstDelayMs = 1_000;
/** A key starts again after this time without a failure. */
const forgetAfterMs = 3_600_000;
const mostKeys = 100_000;

/** Makes the counter. Each failure beyond the free ones moves the time of the next answer, by twice as much as the one
 *  before. The delay of an attempt doesn't depend on its own outcome, so it tells nothing, and attempts that run in
 *  parallel queue up like those that follow each other.
 *  @param now milliseconds of a clock that never goes back */
export function loginThrottle(
  { freeFailures, maxDelayMs }: ThrottleOptions,
  now: () => number,
  tables: FailureTables = new Set(),
): LoginThrottle {
  const failures = new Recent<Failures>(mostKeys);
  tables.add(failures);
  const countAttempt: CountAttempt = (keys, isFailure) => {
    const at = now();
    const current = keys.map((key) => {
      const countIn = ({ count, nextAt }: Failures): number => (at - nextAt > forgetAfterMs ? 0 : count);
      const [own, all] = [failures.get(key), [...tables].flatMap((table) => table.get(key) ?? [])];
      const total = all.reduce((sum, each) => sum + countIn(each), 0);
      return { key, count: own ? countIn(own) : 0, total, nextAt: Math.max(at, ...all.map(({ nextAt }) => nextAt)) };
    });
    const delayMs = Math.max(at, ...current.map(({ nextAt }) => nextAt)) - at;
    // One device that tries again and again is up to two gaps ahead, and must not get the others refused. A refused
    // attempt learns nothing, so it isn't counted: the queue ends soon after an attack does.
    if (delayMs > 2 * maxDelayMs) return 'refused';
    for (const { key, count, total, nextAt } of isFailure ? current : []) {
      const excess = total + 1 - freeFailures;
      const gapMs = excess < 0 ? 0 : Math.min(maxDelayMs, firstDelayMs * 2 ** excess);
      failures.set(key, { count: count + 1, nextAt: nextAt + gapMs, network: networkIn(keys) });
    }
    return Math.min(delayMs, maxDelayMs);
  };
  const clear = (network: string): boolean => {
    const before = failures.size;
    failures.forget((_, last) => last.network === network);
    return failures.size < before;
  };
  return Object.assign(countAttempt, { clear });
}

const networkIn = ([first = '']: readonly string[]): string => first.slice(first.lastIndexOf(' ') + 1);
