/** An endpoint for webhooks that accepts everything. It runs in the benchmark's own process, so its work doesn't count
 *  as the server's. @module */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { ChatEvent } from '../../../src/core/application/chat-event.ts';

export interface BenchEndpoint {
  /** The keys that have a server send all events to it, with their text. */
  readonly settings: object;
  /** What has arrived. A server that falls behind would look cheap, so this gives the longest delay too. */
  summary(): string;
}

export async function openEndpoint(): Promise<BenchEndpoint> {
  let [events, requests, longestMs] = [0, 0, 0];
  const server = createServer((request, response) => {
    let body = '';
    request.setEncoding('utf8').on('data', (chunk: string) => (body += chunk));
    request.on('end', () => {
      response.writeHead(204).end();
      const { timestamp, data } = JSON.parse(body) as { timestamp: string; data: { events: ChatEvent[] } };
      events += data.events.length;
      requests += 1;
      longestMs = Math.max(longestMs, Date.now() - Date.parse(timestamp));
    });
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  return {
    settings: { webhooks: { url, secret: `whsec_${btoa('x'.repeat(32))}`, text: true } },
    summary: () => `Webhooks: ${events} events in ${requests} requests, the slowest after ${longestMs} ms.`,
  };
}
