/** Ports on which nobody listens, for tests that must know a port before its server starts. @module */
import { once } from 'node:events';
import { createServer } from 'node:net';

/** These lie below the ephemeral ports, which the system may give to any socket before the test's server listens. */
const FIRST_PORT = 20_000;
const PORT_COUNT = 12_000;

/** Processes with neighbouring ids begin far apart. */
let offset = process.pid * 997;

/** One port that is free at this moment, and that this process has not been given lately.
 *  @param host `::` finds a port that is free for both IPv4 and IPv6 */
export async function freePort(host = '127.0.0.1'): Promise<number> {
  for (let tries = 1; ; tries += 1) {
    const port = FIRST_PORT + ((offset += 1) % PORT_COUNT);
    const server = createServer().listen(port, host);
    try {
      await once(server, 'listening');
      await once(server.close(), 'close');
      return port;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE' || tries === PORT_COUNT) throw error;
    }
  }
}

/** Several such ports. */
export const freePorts = (count: number, host?: string): Promise<readonly number[]> =>
  Promise.all(Array.from({ length: count }, () => freePort(host)));
