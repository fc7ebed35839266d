/** Which devices are to get each message of the realistic scenario, and how long that took. @module */
import { Latencies } from './measurement.ts';

interface Owed {
  readonly sentAt: number;
  readonly devices: Set<object>;
}

function refuse(number: number): never {
  throw new Error(`message ${number} came twice, or to the wrong device`);
}

/** The deliveries that are owed. */
export class Deliveries {
  readonly #onSurplus: (number: number) => void;
  #latencies = new Latencies();
  #measuredFrom = Infinity;
  readonly #owed = new Map<number, Owed>();
  #last = 0;

  /** @param onSurplus is told of a delivery that is not owed, or comes twice; that is thrown unless given */
  constructor(onSurplus: (number: number) => void = refuse) {
    this.#onSurplus = onSurplus;
  }

  /** How many messages have not reached all their devices. */
  get missing(): number {
    return this.#owed.size;
  }

  /** @returns the latencies of the messages that are sent from now on, until this is called again */
  measureAnew(): Latencies {
    this.#measuredFrom = performance.now();
    return (this.#latencies = new Latencies());
  }

  /** Notes a message that is sent now.
   *  @returns its number */
  expect(devices: Iterable<object>): number {
    this.#owed.set(++this.#last, { sentAt: performance.now(), devices: new Set(devices) });
    return this.#last;
  }

  /** @param connectedAt since when the device has been connected; its time away is not the server's latency */
  arrived(number: number, device: object, connectedAt: number): void {
    // At the logins a server delivers what was not acknowledged when the run before ended it.
    if (this.#last === 0) return;
    const owed = this.#owed.get(number);
    if (owed?.devices.delete(device) !== true) return this.#onSurplus(number);
    if (owed.devices.size === 0) this.#owed.delete(number);
    if (owed.sentAt >= Math.max(this.#measuredFrom, connectedAt)) this.#latencies.add(performance.now() - owed.sentAt);
  }
}
