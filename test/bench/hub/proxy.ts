/** A TCP proxy on loopback that breaks connections as a network does: first nothing arrives, and only later, or
 *  never, do the two ends learn of it. @module */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';

/** @param target the server's port, or what chooses one for each connection, as a load balancer does */
export async function startProxy(target: number | (() => number)) {
  const sockets = new Set<Socket>();
  const live = new Set<readonly [Socket, Socket]>();
  const server = createServer({ noDelay: true }, (front) => {
    const port = typeof target === 'number' ? target : target();
    const pair = [front, connect({ port, host: '127.0.0.1', noDelay: true })] as const;
    live.add(pair);
    for (const [from, to] of [pair, [pair[1], pair[0]] as const]) {
      sockets.add(from);
      from.on('data', (data) => live.has(pair) && to.write(data)).on('error', () => {});
      from.on('close', () => sockets.delete(from) && live.delete(pair) && to.end());
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    /** Makes all present connections half-open. */
    silence: () => live.clear(),
    /** Silences one connection, chosen by a number from 0 to 1, and closes it after `ms`. False if there is none. */
    cut(choice: number, ms: number): boolean {
      const pair = [...live][Math.floor(choice * live.size)];
      if (pair === undefined) return false;
      live.delete(pair);
      setTimeout(() => pair.forEach((socket) => socket.destroy()), ms);
      return true;
    },
    close(): void {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
