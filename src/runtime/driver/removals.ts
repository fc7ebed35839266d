/** Removals of accounts that the program around a server has asked for, and waits for. Not here: the removal itself
 *  (src/core/sessions/removal.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Driver, DriverOptions } from './driver.ts';

/** Asks a core, and hears from it what came of it. */
export class Removals {
  readonly #core: DriverOptions['core'];
  readonly #driver: Driver;
  readonly #waiting = new Set<(error: Error) => void>();

  constructor(core: DriverOptions['core'], driver: Driver) {
    this.#core = core;
    this.#driver = driver;
  }

  /** @returns false when there was no such account
   *  @throws (rejects) when the store fails, or the server stops before it is done */
  remove(account: BareJid): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const leave = this.#core.observe({
        onRemoval: (removal) => {
          if (removal.account !== account) return;
          leave();
          this.#waiting.delete(reject);
          if (removal.outcome === 'failed')
            reject(new Error(`the store has failed; the account ${account} has not been removed`));
          else resolve(removal.outcome === 'removed');
        },
      });
      this.#waiting.add(reject);
      this.#driver.feed({ type: 'account.removing', account });
    });
  }

  /** Nobody will answer any more. */
  stop(): void {
    for (const reject of this.#waiting) reject(new Error('the server has been stopped'));
  }
}
