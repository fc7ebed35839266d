/** An application's endpoint for one test. It verifies each request with the library of Standard Webhooks. @module */
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Webhook } from 'standardwebhooks';
import { expect, onTestFinished } from 'vitest';
import type { ChatEvent } from '../../../../src/index.ts';
import type { ChatEventData, ChatEventType } from '../../../../src/core/application/chat-event.ts';

export const secretOf = (letter: string): string => `whsec_${btoa(letter.repeat(32))}`;

/** `look` gets no argument: Vitest would pass it a signal. */
export const eventually = <T>(look: () => T) => expect.poll(() => look(), { timeout: 50_000, interval: 20 });

export const eventsIn = (batch: unknown): ChatEvent[] => (batch as { data: { events: ChatEvent[] } }).data.events;

export class Receiver {
  readonly settings = { url: '', secret: secretOf('a'), timeoutMs: 600_000 };
  /** The verified requests, whatever their answer. */
  readonly requests: { readonly id: string; readonly events: readonly ChatEvent[] }[] = [];
  /** Takes the place of the answer 204. */
  misbehave: ((response: ServerResponse) => unknown) | undefined;
  readonly #accepted = new Map<string, ChatEvent>();

  static async open(): Promise<Receiver> {
    const receiver = new Receiver();
    const server = createServer((request, response) => {
      let body = '';
      request.setEncoding('utf8').on('data', (chunk: string) => (body += chunk));
      request.on('end', () => receiver.#take(body, request.headers as Record<string, string>, response));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    receiver.settings.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/webhook?token=hidden`;
    return receiver;
  }

  /** The accepted events, each id once. */
  get events(): ChatEvent[] {
    return [...this.#accepted.values()];
  }

  dataOf<T extends ChatEventType>(type: T): ChatEventData[T][] {
    return this.events.filter((event) => event.type === type).map(({ data }) => data as ChatEventData[T]);
  }

  #take(body: string, headers: Record<string, string>, response: ServerResponse): unknown {
    let events: ChatEvent[];
    try {
      events = eventsIn(new Webhook(this.settings.secret).verify(body, headers));
    } catch {
      return response.writeHead(401).end();
    }
    this.requests.push({ id: headers['webhook-id'] ?? '', events });
    if (this.misbehave !== undefined) return this.misbehave(response);
    for (const event of events) this.#accepted.set(event.id, event);
    return response.writeHead(204).end();
  }
}
