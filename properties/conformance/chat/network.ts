/** The simulated network of one client of `checkChat`. @module */
import type { ChatClock, ChatNetwork } from './adapter.ts';

export class Network {
  /** Whether the adapter has made a socket on this network. */
  isUsed = false;
  readonly #clock: ChatClock;
  /** Shared by the sockets that die with the next cut, or have died with the last. */
  #path = { isUp: true };
  /** The direction of a socket in which something is arriving at this moment. */
  #arriving: { isUp: boolean } | undefined;

  constructor(clock: ChatClock) {
    this.#clock = clock;
  }

  readonly carry: ChatNetwork = (arrive) => {
    const [path, direction] = [this.#path, { isUp: true }];
    this.isUsed = true;
    return (...args) =>
      void this.#clock.setTimeout(() => {
        if (!path.isUp || !direction.isUp) return;
        this.#arriving = direction;
        arrive(...args);
        this.#arriving = undefined;
      });
  };

  /** Nothing follows what is arriving, while the other direction still works. */
  cutBehind(): void {
    if (this.#arriving !== undefined) this.#arriving.isUp = false;
  }

  cut(): void {
    this.#path.isUp = false;
  }

  restore(): void {
    this.#path = { isUp: true };
  }
}
