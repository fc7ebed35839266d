/** Ports on which nobody listens, for tests that must know a port before its server starts. @module */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';

/** Distinct ports that are free at this moment.
 *  @param host `::` finds ports that are free for both IPv4 and IPv6 */
export async function freePorts(count: number, host = '127.0.0.1'): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, host));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

/** One port that is free at this moment. */
export const freePort = async (host?: string): Promise<number> => (await freePorts(1, host))[0] ?? 0;
