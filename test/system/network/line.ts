/** A line between a client and a server that breaks, again and again, after a random number of bytes: amid a handshake,
 *  a tag, a character. Half of the times the server hears nothing of it, as when a telephone changes networks.
 *  @module */
import type { Socket } from 'node:net';
import { Random } from '../../../properties/random/world/random.ts';
import { startRelay } from '../../support/relay.ts';
import type { Relay } from '../../support/relay.ts';

export interface Breaks {
  readonly seed: number;
  /** How often it breaks. */
  readonly times: number;
  /** After how many bytes, of both directions together: at least, and at most. */
  readonly after: readonly [number, number];
}

export class Line {
  /** Breaks that are still to come. */
  left = 0;
  /** Bytes until the next one. */
  #bytes = Infinity;
  #draw = (): number => Infinity;
  #random = new Random(0);
  #relay!: Relay;

  private constructor() {}

  /** Opens a line on a free port. It holds until it is told otherwise.
   *  @param target the server's port, whenever somebody connects */
  static async open(target: () => number): Promise<Line> {
    const line = new Line();
    const carry = (near: Socket, far: Socket): void => line.#carry(near, far);
    line.#relay = await startRelay(() => ({ host: '127.0.0.1', port: target() }), { carry });
    return line;
  }

  get port(): number {
    return this.#relay.port;
  }

  /** It begins to break. */
  wear({ seed, times, after: [least, most] }: Breaks): void {
    this.left = times;
    this.#random = new Random(seed);
    this.#draw = () => (this.left > 0 ? this.#random.between(least, most) : Infinity);
    this.#bytes = this.#draw();
  }

  close(): Promise<void> {
    return this.#relay.stop();
  }

  #carry(near: Socket, far: Socket): void {
    let isWhole = true;
    const pass = (from: Socket, to: Socket): void => {
      from
        .on('data', (data: Buffer) => {
          if (!isWhole) return;
          isWhole = data.length <= this.#bytes;
          if (!to.write(isWhole ? data : data.subarray(0, this.#bytes))) from.pause();
          this.#bytes -= data.length;
          if (!isWhole) this.#break(near, far);
        })
        .on('drain', () => to.resume())
        .once('close', () => {
          // After a break the server is not told that the client has gone.
          if (isWhole || from === far) to.destroy();
        });
    };
    pass(near, far);
    pass(far, near);
  }

  #break(near: Socket, far: Socket): void {
    this.left -= 1;
    this.#bytes = this.#draw();
    if (this.#random.chance(0.5)) far.end();
    // What was sent so far arrives; the rest of the connection hangs on, for as long as the server likes.
    near.end();
  }
}
