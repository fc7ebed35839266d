/** A relay between two servers on their way to each other: its connections can be broken. Not here: who is at either
 *  end (other-server.ts). @module */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { dial } from './stream.ts';

/** A host and a port. */
export interface Place {
  readonly host: string;
  readonly port: number;
}

/** Forwards TCP connections. */
export class Relay {
  /** How many connections have come so far, and how many of them found nobody at the other end. */
  readonly count = { come: 0, lost: 0 };
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(target: Place) {
    this.#server = createServer({ noDelay: true }, (near) => {
      this.count.come += 1;
      const far = dial(target);
      let isThere = false;
      far.once('connect', () => (isThere = true));
      far.once('close', () => void (isThere || (this.count.lost += 1)));
      for (const [socket, other] of [
        [near, far],
        [far, near],
      ] as const) {
        this.#sockets.add(socket);
        socket
          .on('error', () => {})
          .on('close', () => {
            this.#sockets.delete(socket);
            other.destroy();
          });
        socket.pipe(other);
      }
    });
  }

  /** Opens the relay's port.
   *  @param target where connections are forwarded to
   *  @throws (rejects) when the port can't be opened */
  static async open({ host, port }: Place, target: Place): Promise<Relay> {
    const relay = new Relay(target);
    await once(relay.#server.listen(port, host), 'listening');
    return relay;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Breaks the open connections. New ones are still forwarded. */
  cut(): void {
    for (const socket of this.#sockets) socket.resetAndDestroy();
  }

  async stop(): Promise<void> {
    const closed = once(this.#server, 'close');
    this.#server.close();
    this.cut();
    await closed;
  }
}
