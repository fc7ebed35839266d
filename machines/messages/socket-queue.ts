/** The messages that were written to a client without acknowledgements, until its transport confirms them: data.
 *  Spec: RFC 6120 §10.1; decision 0045. Not here: what follows from a confirmation (socket.ts). @module */
import type { Parcel } from './entry.ts';
import { stepStall } from './stall.ts';

interface Sizes {
  sizeOf(parcel: Parcel): number;
}

export class SocketQueue<P extends Parcel = Parcel> {
  /** What the host calls the connection. */
  readonly stream: string;
  /** The transport reports its count by itself (`stream.confirmed`). Any other has to be asked. */
  readonly confirms: boolean;
  /** The host has asked for the count, and has no answer yet. */
  isAsked = false;
  /** The connection is gone, and has given back what it had. */
  isLost = false;
  /** Only socket.ts advances it, and calls the methods that change what is overdue. */
  stall = stepStall.initial;
  readonly #parcels: P[] = [];
  readonly #sizes: Sizes;
  #length = 0;
  #written = 0;
  /** The number of the last overdue message. */
  #overdue = 0;

  constructor(stream: string, confirms: boolean, sizes: Sizes) {
    this.#sizes = sizes;
    this.stream = stream;
    this.confirms = confirms;
  }

  /** Those that are unconfirmed, oldest first. */
  get parcels(): readonly P[] {
    return this.#parcels;
  }

  /** Their size, in the host's unit. */
  get length(): number {
    return this.#length;
  }

  /** How many messages were written in all. */
  get written(): number {
    return this.#written;
  }

  /** Whether the oldest unconfirmed message is overdue; without one, whether the next will be. */
  get hasOverdue(): boolean {
    return (this.#parcels[0]?.sequence ?? this.#written + 1) <= this.#overdue;
  }

  /** For a host that keeps a queue as data: the numbers of the last written message, and of the last overdue one. */
  get counts(): readonly [written: number, overdue: number] {
    return [this.#written, this.#overdue];
  }

  set counts(counts) {
    [this.#written, this.#overdue] = counts;
  }

  /** Numbers a message that is being written. */
  push(parcel: P): void {
    this.#written += 1;
    this.attach(parcel);
  }

  /** Has a parcel share the outcome of the last write, without being written. */
  attach(parcel: P): void {
    parcel.sequence = this.#written;
    this.#parcels.push(parcel);
    this.#length += this.#sizes.sizeOf(parcel);
  }

  /** Another client of the account has come, and all unconfirmed messages are overdue. So is the next one, since a tab
   *  may be closed with nothing to read; but not where the count has to be asked for, and so lags behind. */
  markOverdue(): void {
    this.#overdue = this.#written + (this.confirms ? 1 : 0);
  }

  /** Leaves only written messages overdue. */
  exemptNext(): void {
    this.#overdue = Math.min(this.#overdue, this.#written);
  }

  /** Takes out the parcels up to a number. */
  take(upTo: number): readonly P[] {
    const end = this.#parcels.findIndex(({ sequence = 0 }) => sequence > upTo);
    const taken = this.#parcels.splice(0, end === -1 ? Infinity : end);
    for (const parcel of taken) this.#length -= this.#sizes.sizeOf(parcel);
    return taken;
  }
}
