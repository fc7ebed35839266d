/** The port of the proxy for file transfers. Anybody may connect, and waits there under a name; bytes flow only once a
 *  user has activated that name over XMPP. Spec: XEP-0065 §6.3, §10.1, §11.3. Not here: who may activate
 *  (src/core/modules/features/transfer-proxy.ts). @module */
import { once } from 'node:events';
import { createServer, isIPv4, isIPv6, type AddressInfo, type Server, type Socket } from 'node:net';
import { StanzaError } from '../../core/stanzas/error.ts';
import { Admission } from '../listeners/admission.ts';
import type { Log } from '../log.ts';
import { spend, waitFor } from '../rate.ts';
import { readGreeting, readRequest, replies, replyOf } from './socks.ts';
import { cutOff, join } from './transfer.ts';

/** The keys of `transferProxy` that limit it. */
export interface ProxyLimits {
  readonly maxConnections: number;
  readonly maxConnectionsPerAddress: number;
  readonly accountTransfers: number;
  readonly maxBytes: number;
  readonly bytesPerSecond: number;
  readonly timeoutMs: number;
}

/** How much a connection may send before its transfer begins. What follows its request is ignored. */
const MOST_EARLY_BYTES = 65_536;
const BURST_MS = 1_000;

/** A connection that waits for its transfer. */
interface Waiting {
  readonly socket: Socket;
  /** Ends the wait, and leaves the socket open. */
  readonly release: () => void;
}

export class TransferProxy {
  readonly #limits: ProxyLimits;
  readonly #log: Log;
  readonly #admission: Admission;
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();
  /** By the name that they have given; two at most. */
  readonly #waiting = new Map<string, readonly Waiting[]>();
  /** The accounts with running transfers. */
  readonly #usage = new Map<string, { transfers: number; paidUntil: number }>();

  constructor(limits: ProxyLimits, log: Log) {
    this.#limits = limits;
    this.#log = log;
    this.#admission = new Admission(limits);
  }

  /** Opens one port on all these addresses.
   *  @param port 0 for any free one
   *  @returns the number of the port */
  async listen(hosts: readonly string[], port: number): Promise<number> {
    for (const host of hosts) {
      const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => this.#accept(socket));
      // Both sides of a transfer must reach this process, so no other worker shares the port.
      server.listen({ host, port, exclusive: true, ipv6Only: isIPv6(host) && hosts.some((each) => isIPv4(each)) });
      await once(server, 'listening');
      server.on('error', (err) =>
        this.#log.error({ err, kind: 'transferProxy' }, 'a connection could not be accepted'),
      );
      this.#servers.push(server);
      ({ port } = server.address() as AddressInfo);
    }
    return port;
  }

  /** Begins the transfer between the two connections with this name.
   *  @returns why it doesn't */
  activate(hash: string, account: string): StanzaError | undefined {
    const { accountTransfers, bytesPerSecond, maxBytes, timeoutMs } = this.#limits;
    const [one, other] = this.#waiting.get(hash) ?? [];
    if (one === undefined) return new StanzaError('item-not-found', 'Nobody is connected for this transfer.');
    if (other === undefined) return new StanzaError('not-allowed', 'Only one side of this transfer is connected.');
    const usage = this.#usage.get(account) ?? { transfers: 0, paidUntil: 0 };
    if (usage.transfers >= accountTransfers)
      return new StanzaError('resource-constraint', `An account may have ${accountTransfers} transfers at a time.`);
    usage.transfers += 1;
    this.#usage.set(account, usage);
    const allowance = { perSecond: bytesPerSecond, burstMs: BURST_MS };
    const pay = (bytes: number): number => {
      const now = performance.now();
      usage.paidUntil = spend(usage.paidUntil, now, bytes, allowance);
      return waitFor(usage.paidUntil, now, allowance);
    };
    one.release();
    other.release();
    join([one.socket, other.socket], { maxBytes, timeoutMs, spend: pay }, (ending, bytes) => {
      if ((usage.transfers -= 1) === 0) this.#usage.delete(account);
      this.#log.info({ account, bytes, ending }, 'a transfer through the proxy has ended');
    });
    return undefined;
  }

  /** Closes the port, and cuts off all transfers. */
  async stop(): Promise<void> {
    const closed = this.#servers.splice(0).map((server) => once(server.close(), 'close'));
    for (const socket of this.#sockets) cutOff(socket);
    await Promise.all(closed);
  }

  #accept(socket: Socket): void {
    const { remoteAddress: address = '' } = socket;
    // `close` follows every error.
    socket.on('error', () => {});
    const refusal = this.#admission.enter(address);
    if (refusal !== undefined) {
      this.#log.debug({ address, kind: 'transferProxy' }, refusal);
      return void socket.destroy();
    }
    this.#sockets.add(socket);
    socket.once('close', () => {
      this.#sockets.delete(socket);
      this.#admission.leave(address);
    });
    this.#negotiate(socket);
  }

  /** Reads the two messages of SOCKS5, and lets the connection wait under its name. */
  #negotiate(socket: Socket): void {
    const close = (): void => void socket.destroy();
    const deadline = setTimeout(close, this.#limits.timeoutMs);
    let read: typeof readGreeting | undefined = readGreeting;
    let unread = Buffer.alloc(0);
    let name = '';
    const release = (): void => {
      clearTimeout(deadline);
      socket.off('data', receive).off('end', close).off('close', release);
      const others = this.#waiting.get(name)?.filter((each) => each.socket !== socket) ?? [];
      if (others.length === 0) this.#waiting.delete(name);
      else this.#waiting.set(name, others);
    };
    const refuse = (reply: Uint8Array): void => {
      read = undefined;
      socket.end(reply, close);
    };
    const receive = (chunk: Buffer): void => {
      if (socket.bytesRead > MOST_EARLY_BYTES) return close();
      if (read !== undefined) unread = Buffer.concat([unread, chunk]);
      for (let message = read?.(unread); message !== undefined; message = read?.(unread)) {
        if ('refusal' in message) return refuse(message.refusal);
        unread = unread.subarray(message.length);
        read = message.hash === undefined ? readRequest : undefined;
        if (message.hash !== undefined) {
          const others = this.#waiting.get(message.hash) ?? [];
          if (others.length === 2) return refuse(replyOf(replies.notAllowed));
          this.#waiting.set((name = message.hash), [...others, { socket, release }]);
        }
        socket.write(message.reply);
      }
    };
    socket.on('data', receive).on('end', close).on('close', release);
  }
}
