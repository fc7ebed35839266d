/** Which devices are to get each message of the realistic scenario, and how long that took. @module */
import { Latencies } from './measurement.ts';

interface Owed {
  readonly sentAt: number;
  readonly devices: Set<object>;
}

/** The deliveries that are owed. One that is not owed, or comes twice, is thrown. */
export class Deliveries {
  readonly latencies = new Latencies();
  /** Latencies of messages that were sent earlier are not noted. */
  measuredFrom = Infinity;
  readonly #owed = new Map<number, Owed>();
  #last = 0;

  /** How many messages have not reached all their devices. */
  get missing(): number {
    return this.#owed.size;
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
    if (owed?.devices.delete(device) !== true) throw new Error(`message ${number} came twice, or to the wrong device`);
    if (owed.devices.size === 0) this.#owed.delete(number);
    if (owed.sentAt >= Math.max(this.measuredFrom, connectedAt)) this.latencies.add(performance.now() - owed.sentAt);
  }
}
