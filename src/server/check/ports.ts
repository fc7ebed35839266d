/** Checks the ports: that they can be opened or, while the server runs, that they accept connections. @module */
import { once } from 'node:events';
import { connect, createServer, isIPv6 } from 'node:net';
import { isWildcard } from '../../config/addresses.ts';
import { portsOf } from '../../config/config-ports.ts';
import type { Config } from '../../config/config.ts';
import { explainError } from '../data/server-error.ts';
import { causeOf, error, orOk, warning, type Finding } from './finding.ts';

const timeoutMs = 5_000;

export async function checkPorts(config: Config, isRunning: boolean): Promise<readonly Finding[]> {
  const ports = portsOf(config);
  const findings: Finding[] = [];
  // One at a time, because `::` and an IPv4 address may share a port.
  for (const { key, port, hosts } of ports) {
    for (const host of hosts) {
      const finding = await (isRunning ? tryConnecting(key, host, port) : tryListening(config, host, port));
      if (finding !== undefined && !findings.some(({ text }) => text === finding.text)) findings.push(finding);
    }
  }
  const numbers = ports.map(({ port }) => port).join(', ') || 'any free ones';
  return orOk(findings, `${numbers}: ${isRunning ? 'the running server accepts connections' : 'free'}`);
}

async function tryListening(config: Config, host: string, port: number): Promise<Finding | undefined> {
  const server = createServer((socket) => socket.destroy());
  try {
    await once(server.listen({ host, port }), 'listening');
    await once(server.close(), 'close');
    return undefined;
  } catch (failure) {
    // A service manager may give the server a right that this command lacks.
    return (causeOf(failure) === 'EACCES' ? warning : error)(explainError(failure, config));
  }
}

async function tryConnecting(key: string, listening: string, port: number): Promise<Finding | undefined> {
  const loopback = isIPv6(listening) ? '::1' : '127.0.0.1';
  const host = isWildcard(listening) ? loopback : listening;
  const socket = connect({ host, port });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(timeoutMs) });
    return undefined;
  } catch (failure) {
    const text = `The server runs, but ${host} port ${port} (${key}) accepts no connection (${causeOf(failure)}).`;
    return error(text, 'Restart the server with this configuration.');
  } finally {
    socket.destroy();
  }
}
