/** The time for which a hub is active. Work that is under way can't be cancelled, so the hub reaches its clock and its
 *  store through this: once the tenure has ended, no timer fires, and no call reaches the store. @module */
import { HubError } from '../hub-api.ts';
import { scopedClock } from '../platform.ts';
import type { HubClock } from '../platform.ts';
import type { HubRoomLogs } from './capabilities.ts';
import type { HubStore } from './contract.ts';

type Store = HubStore & Partial<HubRoomLogs>;

const METHODS = [
  ...(['add', 'remove', 'save', 'load', 'deleteState', 'setMember', 'members'] as const),
  ...(['appendToLog', 'checkpointLog', 'logHeads', 'loadWithLogs'] as const),
] satisfies (keyof Store)[];

export const stoppedError = (): HubError => new HubError('closed', 'The hub has stopped');

export class Tenure {
  readonly clock: ReturnType<typeof scopedClock>;
  /** When a call of the store has last succeeded. */
  answeredAt = -Infinity;
  #hasEnded = false;

  constructor(clock: HubClock) {
    this.clock = scopedClock(clock);
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** The same store, whose calls reject with `closed` after the end. So does one that fails after the end. */
  guard(store: Store): Store {
    const guarded =
      (name: keyof Store) =>
      async (...args: unknown[]): Promise<unknown> => {
        try {
          if (this.#hasEnded) throw stoppedError();
          const answer = await (store[name] as (...args: unknown[]) => unknown)(...args);
          this.answeredAt = this.clock.now();
          return answer;
        } catch (error) {
          throw this.#hasEnded ? stoppedError() : error;
        }
      };
    const present = METHODS.filter((name) => typeof store[name] === 'function');
    return Object.fromEntries(present.map((name) => [name, guarded(name)])) as unknown as Store;
  }

  end(): void {
    this.#hasEnded = true;
    this.clock.end();
  }
}
