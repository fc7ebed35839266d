/** Ports and loopback addresses that belong to this process, for tests that must know one before its server starts, or
 *  that restart a server. Any other test lets the system choose its port. @module */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { Server } from 'node:net';

/** The ranges lie below the ephemeral ports, which the system may give to any socket. */
const FIRST_PORT = 16_000;
const RANGE_SIZE = 50;
const RANGE_COUNT = 80;

/** @returns undefined if the port is in use */
async function listenOn(port: number, host: string): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy()).listen(port, host);
  try {
    await once(server, 'listening');
    return server;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') return undefined;
    throw error;
  }
}

/** A process owns a range while it listens on its first port. So the system keeps all owners apart, those of another
 *  run too, and releases the range of a process that is killed. */
async function claimRange(): Promise<number> {
  for (let count = 0; count < RANGE_COUNT; count += 1) {
    const index = (process.pid + count) % RANGE_COUNT;
    const lock = await listenOn(FIRST_PORT + index * RANGE_SIZE, '127.0.0.1');
    if (lock?.unref()) return index;
  }
  throw new Error(`All ${RANGE_COUNT} ranges of ports from ${FIRST_PORT} have an owner.`);
}

const range = await claimRange();
let portsGiven = 0;
let networksGiven = 0;

/** The next port of this process's range on which nobody listens.
 *  @param host `::` finds a port that is free for both IPv4 and IPv6
 *  @throws (rejects) if the whole range is in use */
export async function freePort(host = '127.0.0.1'): Promise<number> {
  for (let count = 1; count < RANGE_SIZE; count += 1) {
    const port = FIRST_PORT + range * RANGE_SIZE + 1 + (portsGiven++ % (RANGE_SIZE - 1));
    const probe = await listenOn(port, host);
    if (probe === undefined) continue;
    await once(probe.close(), 'close');
    return port;
  }
  throw new Error('All ports of this process are in use.');
}

/** Several such ports. */
export const freePorts = (count: number, host?: string): Promise<readonly number[]> =>
  Promise.all(Array.from({ length: count }, () => freePort(host)));

/** The first three numbers of the next of this process's 256 loopback networks, such as `127.100.0`, for servers whose
 *  port is fixed. All of 127.0.0.0/8 is loopback (RFC 6890 §2.2.2), on Linux without being set up. */
export const freeNetwork = (): string => `127.${100 + range}.${networksGiven++ % 256}`;
