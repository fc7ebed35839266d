/** The turns that logins take at the processor and at a backend. Spec: RFC 6120 §13.12. Not here: the order among
 *  networks (fair-queue.ts). @module */
import type { InTurn } from '../authenticator.ts';
import { FairQueue } from './fair-queue.ts';

/** Waiting costs the server nothing. The limit keeps a flood of logins from becoming one at the backend. */
const waitingAtATime = 64;

export class LoginTurns {
  readonly #computing: FairQueue;
  readonly #waiting = new FairQueue(waitingAtATime);

  /** @param hashesAtATime how many tasks may compute at a time */
  constructor(hashesAtATime: number) {
    this.#computing = new FairQueue(hashesAtATime);
  }

  /** The turns of one login.
   *  @param isWanted whether anybody still waits for it */
  of(network: string, isWanted: () => boolean): InTurn {
    return (task, work) => (work === 'waiting' ? this.#waiting : this.#computing).run(network, isWanted, task);
  }
}
