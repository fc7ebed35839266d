/** The simulated network of one client of `checkChat`. @module */
import type { ChatClock, ChatNetwork } from './adapter.ts';

export class Network {
  /** Whether the adapter has made a socket on this network. */
  isUsed = false;
  readonly #clock: ChatClock;
  /** Shared by the sockets that die with the next cut, or have died with the last. */
  #path = { isUp: true };

  constructor(clock: ChatClock) {
    this.#clock = clock;
  }

  readonly carry: ChatNetwork = (arrive) => {
    const path = this.#path;
    this.isUsed = true;
    return (...args) => void this.#clock.setTimeout(() => path.isUp && arrive(...args));
  };

  cut(): void {
    this.#path.isUp = false;
  }

  restore(): void {
    this.#path = { isUp: true };
  }
}
