/** Received stanzas that are not handled yet. They are counted in the order of their arrival, so none is counted before
 *  an earlier one that waits for the store. Spec: XEP-0198 §4. Not here: the count
 *  (machines/resource/acknowledged.ts). @module */

interface Arrival {
  isHandled: boolean;
  /** Runs when this stanza has been counted. */
  then?: () => void;
}

/** Stanzas in the order in which they came. */
export class Arrivals {
  readonly #count: () => void;
  readonly #waiting: Arrival[] = [];
  #emptied: (() => void) | undefined;

  /** @param count called for each stanza in its turn */
  constructor(count: () => void) {
    this.#count = count;
  }

  /** Whether all received stanzas are handled. */
  get areHandled(): boolean {
    return this.#waiting.length === 0;
  }

  /** Notes a received stanza.
   *  @returns to be called when this server answers for it */
  add(): () => void {
    const arrival: Arrival = { isHandled: false };
    this.#waiting.push(arrival);
    return () => {
      arrival.isHandled = true;
      while (this.#waiting[0]?.isHandled === true) {
        const first = this.#waiting.shift();
        this.#count();
        first?.then?.();
      }
      if (this.#emptied !== undefined) this.whenEmpty(this.#emptied);
    };
  }

  /** Runs `work` once no stanza waits. Unlike {@link after}, a request of the peer does not take its place. */
  whenEmpty(work: () => void): void {
    this.#emptied = this.areHandled ? undefined : work;
    if (this.areHandled) work();
  }

  /** Runs `work` once all stanzas received so far are handled. */
  after(work: () => void): void {
    const last = this.#waiting.at(-1);
    if (last === undefined) work();
    else last.then = work;
  }
}
