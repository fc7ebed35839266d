/** The port for load balancers and monitoring: `/health`, `/ready` and `/metrics`. It asks for no password, so it names
 *  no account and changes nothing. @module */
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createServer } from '../../support/node-http.ts';
import { systemClock } from '../../runtime/clock.ts';
import { textOfMetrics } from '../../runtime/driver/metrics.ts';
import { ProxyProtocolReceiver, type ReceiverOptions } from '../../runtime/listeners/proxy-protocol.ts';
import type { Engine } from '../engine/engine.ts';
import { hostAndPort } from '../network/start-runtime.ts';

export interface Health {
  /** The address of the port, as `host:port`. */
  readonly address: string;
  close(): Promise<void>;
}

/** @param proxies the load balancers that speak the PROXY protocol
 *  @throws (rejects) the sentence for the operator when the port can't be opened */
export async function openHealth(
  host: string,
  port: number,
  engine: Pick<Engine, 'state' | 'metrics' | 'problem'>,
  proxies?: Omit<ReceiverOptions, 'clock'>,
): Promise<Health> {
  /** The collection in progress, which concurrent requests share. */
  let collecting: Promise<string> | undefined;
  const server = createServer(
    { maxHeaderSize: 8_192, headersTimeout: 10_000, requestTimeout: 15_000 },
    ({ method, url = '' }, response) => {
      if (method !== 'GET' && method !== 'HEAD')
        return say(response.setHeader('Allow', 'GET, HEAD'), 405, 'This port is read-only.');
      const state = engine.state();
      switch (url.split('?', 1)[0]) {
        case '/health':
          return say(response, 200, 'alive');
        case '/ready':
          if (state !== 'serving') return say(response, 503, state);
          return void Promise.resolve(engine.problem?.()).then(
            (problem) => say(response, problem === undefined ? 200 : 503, problem ?? state),
            () => say(response, 503, 'The store does not answer.'),
          );
        case '/metrics':
          if (state === 'starting') return say(response, 503, state);
          collecting ??= engine
            .metrics()
            .then(textOfMetrics)
            .finally(() => (collecting = undefined));
          return void collecting.then(
            (text) => response.setHeader('Content-Type', 'text/plain; version=0.0.4; charset=utf-8').end(text),
            () => say(response, 500, 'The metrics could not be collected.'),
          );
        default:
          return say(response, 404, 'This port has /health, /ready and /metrics.');
      }
    },
  );
  // Amazon's Network Load Balancer begins its checks with a header, and HAProxy with `check port` doesn't.
  const receiver = proxies && new ProxyProtocolReceiver({ ...proxies, clock: systemClock, isOptional: true });
  receiver?.attach(server);
  server.maxConnections = 256;
  // In a worker of node:cluster, port 0 would otherwise be shared with the first such port of the other workers.
  server.setTimeout(30_000).listen({ host, port, exclusive: true });
  await once(server, 'listening').catch(({ code }: NodeJS.ErrnoException) => {
    throw new Error(
      `${host} port ${port} `
        + `${code === 'EADDRINUSE' ? 'is in use by another program' : `can't be opened (${code})`}. `
        + 'Check the keys health.host and health.port.',
    );
  });
  // A connection that can't be accepted is no reason to end the server.
  server.on('error', () => {});
  return {
    address: hostAndPort(host, (server.address() as AddressInfo).port),
    close() {
      receiver?.dropPending();
      return new Promise((resolve) => server.close(() => resolve()).closeAllConnections());
    },
  };
}

function say(response: ServerResponse, status: number, sentence: string): void {
  response
    .writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8', 'Cache-Control': 'no-store' })
    .end(`${sentence}\n`);
}
