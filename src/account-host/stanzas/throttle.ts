/** Slows a client that sends faster than its stanzas are taken, where its connection can pause. Spec: RFC 6120 §13.12,
 *  DESIGN D12. Not here: the limits beyond which stanzas are refused (sender-queues.ts). @module */
import type { Connection } from './connection.ts';
import type { StanzaHostLimits } from './api.ts';

/** So many stanzas of a connection may wait for callbacks or the store. */
const MOST_UNSAFE = 256;
/** A sender is paused for a recipient after so many stanzas for loaded ones, so that a bystander is not. */
const BURST = 100;
/** At this load each sender is paused. */
const OVERLOAD = 5;
const POLL_MS = 20;
/** A recipient whose load falls by less than this within that time doesn't read, and holds up nobody. */
const [LEAST_PROGRESS, PATIENCE_MS] = [0.05, 2_000];

/** Somebody for whom stanzas pile up. */
export interface Recipient {
  /** 1 when senders should wait. */
  load(): number;
  /** It has been waited for in vain, and its load has not fallen since. */
  isStalled: boolean;
}

export class Throttle {
  readonly #connection: Connection;
  readonly #mostLength: number;
  #count = 0;
  #length = 0;
  #isAhead = false;
  #burst = 0;
  #awaitsRecipient = false;

  constructor(connection: Connection, { waitingLength }: StanzaHostLimits) {
    this.#connection = connection;
    this.#mostLength = waitingLength / 4;
  }

  /** Counts a stanza of the client.
   *  @returns what to call when it is safe */
  accept(length: number): () => void {
    this.#add(1, length);
    return () => this.#add(-1, -length);
  }

  #add(count: number, length: number): void {
    this.#count += count;
    this.#length += length;
    if (count < 0 && this.#load <= 0.5) this.#isAhead = false;
    if (count < 0) this.#apply();
  }

  get #load(): number {
    return Math.max(this.#count / MOST_UNSAFE, this.#length / this.#mostLength);
  }

  /** Pauses the connection if the stanza that has just been routed calls for that. */
  follow(recipient: Recipient | undefined): void {
    if (this.#load >= 1) this.#isAhead = true;
    if (recipient !== undefined && !this.#awaitsRecipient) this.#weigh(recipient);
    this.#apply();
  }

  #weigh(recipient: Recipient): void {
    const load = recipient.load();
    if (load <= 0.5) recipient.isStalled = false;
    if (load < 1 || recipient.isStalled || ((this.#burst += 1) < BURST && load < OVERLOAD)) return;
    this.#awaitsRecipient = true;
    this.#await(recipient, { load, at: this.#connection.clock.now() });
  }

  /** @param mark the recipient's load at its last progress */
  #await(recipient: Recipient, mark: { readonly load: number; readonly at: number }): void {
    const { clock } = this.#connection;
    clock.setTimeout(() => {
      const [load, at] = [recipient.load(), clock.now()];
      // Other senders may have added to it, which is not the recipient's fault.
      const next = load <= mark.load - LEAST_PROGRESS ? { load, at } : { ...mark, load: Math.max(load, mark.load) };
      recipient.isStalled ||= load > 0.5 && Math.abs(at - next.at) >= PATIENCE_MS;
      if (load > 0.5 && !recipient.isStalled) return this.#await(recipient, next);
      [this.#awaitsRecipient, this.#burst] = [false, 0];
      this.#apply();
    }, POLL_MS);
  }

  #apply(): void {
    this.#connection.setPaused(this.#isAhead || this.#awaitsRecipient);
  }
}
