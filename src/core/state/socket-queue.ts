/** The messages that were written to a client without acknowledgements, until its transport confirms them: data.
 *  Spec: RFC 6120 §10.1; decision 0045. Not here: what follows from a confirmation (messages/receipts.ts). @module */
import { stepStall } from '../../../machines/messages/stall.ts';
import type { StreamId } from '../input.ts';
import type { Parcel } from './parcel.ts';

export class SocketQueue {
  readonly stream: StreamId;
  /** The transport reports its count by itself (`stream.confirmed`). Any other has to be asked. */
  readonly confirms: boolean;
  /** The core has asked for the count, and has no answer yet. */
  isAsked = false;
  /** The connection is gone, and has given back what it had. */
  isLost = false;
  /** Only messages/stall.ts advances it, and calls the methods that change what is overdue. */
  stall = stepStall.initial;
  readonly #parcels: Parcel[] = [];
  #length = 0;
  #written = 0;
  /** The number of the last overdue message. */
  #overdue = 0;

  constructor(stream: StreamId, confirms: boolean) {
    this.stream = stream;
    this.confirms = confirms;
  }

  /** Those that are unconfirmed, oldest first. */
  get parcels(): readonly Parcel[] {
    return this.#parcels;
  }

  /** Their characters. */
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

  /** Numbers a message that is being written. */
  push(parcel: Parcel): void {
    this.#written += 1;
    this.attach(parcel);
  }

  /** Has a parcel share the outcome of the last write, without being written. */
  attach(parcel: Parcel): void {
    parcel.sequence = this.#written;
    this.#parcels.push(parcel);
    this.#length += parcel.xml.length;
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
  take(upTo: number): readonly Parcel[] {
    const end = this.#parcels.findIndex(({ sequence = 0 }) => sequence > upTo);
    const taken = this.#parcels.splice(0, end === -1 ? Infinity : end);
    for (const { xml } of taken) this.#length -= xml.length;
    return taken;
  }
}
