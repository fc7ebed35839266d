/** The messages that were written to a client without XEP-0198, and that its transport has not yet confirmed. Spec:
 *  RFC 6120 §10.1; decision 0045. Not here: what follows from a confirmation (../account/sockets.ts). @module */
import { stepStall } from './stall.ts';

/** Called once for a stanza, with whether the client has acknowledged it. Without XEP-0198, a write counts instead. */
export type Receipt = (isReceived: boolean) => void;

/** A stanza on its way to one session. */
export interface Parcel {
  /** Its number in the socket's queue, from its write until it is confirmed or lost. */
  sequence?: number | undefined;
  /** These are told whether it has left the process. */
  waiters?: Receipt[] | undefined;
}

interface Sizes {
  sizeOf(parcel: Parcel): number;
}

export class SocketQueue<P extends Parcel = Parcel> {
  /** The host's id of the connection. */
  readonly stream: string;
  /** The transport reports its count by itself (`stream.confirmed`). Any other has to be asked. */
  readonly confirms: boolean;
  /** The host has asked for the count, and has no answer yet. */
  isAsked = false;
  /** The connection is gone, and its unconfirmed messages have been rerouted. */
  isLost = false;
  /** The state of the stall machine. Only sockets.ts advances it, and changes what is overdue. */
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

  /** The unconfirmed stanzas, oldest first. */
  get parcels(): readonly P[] {
    return this.#parcels;
  }

  /** The size of the unconfirmed stanzas, in the host's unit. */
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

  /** For saving the queue: the numbers of the last written message, and of the last overdue one. */
  get counts(): readonly [written: number, overdue: number] {
    return [this.#written, this.#overdue];
  }

  set counts(counts) {
    [this.#written, this.#overdue] = counts;
  }

  /** Numbers a message that is being written. */
  push(parcel: P): void {
    parcel.sequence = this.#written += 1;
    this.#parcels.push(parcel);
    this.#length += this.#sizes.sizeOf(parcel);
  }

  /** Marks all unconfirmed messages as overdue, because another client has arrived. The next message is marked too,
   *  since a closed browser tab is noticed only at the next write. A transport that must be asked for its count is
   *  exempt from that, because its confirmations are always late. */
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
