/** What a server under `checkChat` has around it: a store and callbacks that may be slow or fail, a list of who is
 *  allowed, and a process that may die. @module */
import type { ChatClock, ChatHost, ChatProcess } from './adapter.ts';
import { secondRoom } from './history.ts';

/** How long a slow call takes, in milliseconds. */
export const SLOW_MS = 20;

export class Host {
  /** How the store and the callbacks behave. */
  mode: 'normal' | 'slow' | 'failing' | 'away' = 'normal';
  /** Whether the adapter lets the check delay its calls. */
  isUsed = false;
  /** How often a handler has begun. */
  handlerRuns = 0;
  /** The process that was spawned last. */
  latest = { isAlive: true };
  /** The users who may not log in, and those who may not join the room. */
  readonly banned = new Set<string>();
  readonly kicked = new Set<string>();
  readonly #clock: ChatClock;
  /** What ends each slow call, and each call of a handler, which lasts until it is released. */
  readonly #slow = new Set<() => void>();
  readonly #stalled = new Set<() => void>();
  #calls = 0;

  constructor(clock: ChatClock) {
    this.#clock = clock;
  }

  /** The adapter's view of it. */
  get view(): ChatHost {
    return {
      ...this.#clock,
      spawn: () => this.#spawn(),
      isAllowed: (user, name) =>
        !this.banned.has(user) && (name === undefined || name === secondRoom || !this.kicked.has(user)),
    };
  }

  /** Whether a slow call is under way. */
  get isBusy(): boolean {
    return this.#slow.size > 0;
  }

  /** Ends the calls that are under way, and lets later ones succeed at once. */
  heal(): void {
    this.mode = 'normal';
    for (const end of [...this.#slow, ...this.#stalled]) end();
  }

  /** A process dies: its timers never fire, and its calls never end. */
  kill(process = this.latest): void {
    process.isAlive = false;
    this.heal();
  }

  #spawn(): ChatProcess {
    const process = (this.latest = { isAlive: true });
    const clock = this.#clock;
    return {
      clock: { ...clock, setTimeout: (callback, ms) => clock.setTimeout(() => process.isAlive && callback(), ms) },
      wait: (kind) =>
        new Promise((resolve, reject) => {
          this.isUsed = true;
          if (!process.isAlive) return;
          if (kind === 'handler') this.handlerRuns += 1;
          if (kind === 'store' && this.mode === 'away')
            return reject(new Error('the store is away, as the check has asked'));
          // A pattern of five, so that the same call doesn't fail in each round of a retry.
          if (this.mode === 'failing' && kind !== 'handler' && [0, 2].includes((this.#calls += 1) % 5))
            return reject(new Error(`the ${kind} has failed, as the check has asked`));
          if (kind !== 'handler' && this.mode !== 'slow') return resolve();
          const calls = kind === 'handler' ? this.#stalled : this.#slow;
          const end = (): void => void (calls.delete(end) && process.isAlive && resolve());
          calls.add(end);
          if (kind !== 'handler') clock.setTimeout(end, SLOW_MS);
        }),
    };
  }
}
