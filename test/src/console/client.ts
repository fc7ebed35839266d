/** A server with a console for one test, and an HTTP client that can send any header. @module */
import { request as plainRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { request as secureRequest, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import { expect } from 'vitest';
import type { EmbeddedServerOptions } from '../../../src/index.ts';
import { embedded } from '../embedded/embedded.ts';
import { KeptLog } from '../runtime/running.ts';

export type Headers = Readonly<Record<string, string>>;

export interface Answer {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  /** Empty unless the answer is JSON. */
  readonly json: Readonly<Record<string, unknown>>;
}

export class Client {
  readonly origin: string;
  readonly headers: Headers;
  readonly #options: RequestOptions;

  /** @param headers are sent with every request */
  constructor(address: string | undefined, headers: Headers = {}, options: RequestOptions = {}) {
    this.origin = new URL(address ?? '').origin;
    this.headers = headers;
    this.#options = options;
  }

  /** This client with further headers. */
  with(headers: Headers): Client {
    return new Client(this.origin, { ...this.headers, ...headers }, this.#options);
  }

  /** @param body is sent as it is if it is a text or bytes, and else as JSON */
  async send(method: string, path: string, body?: unknown): Promise<Answer> {
    const headers = { ...(body !== undefined && { 'content-type': 'application/json' }), ...this.headers };
    const request = this.origin.startsWith('https:') ? secureRequest : plainRequest;
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request(this.origin, { agent: false, ...this.#options, method, path, headers }, resolve)
        .on('error', reject)
        .end(typeof body === 'string' || Buffer.isBuffer(body) ? body : JSON.stringify(body)),
    );
    const content = await text(response);
    const isJson = response.headers['content-type'] === 'application/json';
    const json = (isJson ? JSON.parse(content) : {}) as Answer['json'];
    return { status: response.statusCode, headers: response.headers, text: content, json };
  }

  call(operation: string, input: unknown = {}): Promise<Answer> {
    return this.send('POST', `/api/v1/${operation.replace('.', '/')}`, input);
  }

  tryLogIn(account: string, password = 'secret'): Promise<Answer> {
    return this.send('POST', '/session', { account, password });
  }

  /** A client with the cookie of a new session. */
  async logIn(account: string, password = 'secret'): Promise<Client> {
    return this.#withCookieOf(await this.tryLogIn(account, password), 200);
  }

  /** A client with the cookie for which the printed link is exchanged. */
  async openLink(link: string | undefined): Promise<Client> {
    return this.#withCookieOf(await this.send('GET', `/${new URL(link ?? '').search}`), 303);
  }

  /** A client that has a new token, and no cookie. */
  async createToken(name: string): Promise<Client> {
    const { status, json } = await this.call('tokens.create', { name });
    expect(status).toBe(200);
    return this.with({ cookie: '', authorization: `Bearer ${String(json['token'])}` });
  }

  /** The caller as the server names it, or else the status. */
  async who(): Promise<unknown> {
    const { status, json } = await this.send('GET', '/session');
    return json['by'] ?? status;
  }

  #withCookieOf({ status, headers, text: content }: Answer, expected: number): Client {
    expect(status, content).toBe(expected);
    return this.with({ cookie: headers['set-cookie']?.[0]?.split(';', 1)[0] ?? '' });
  }
}

export const admins = ['juliet@localhost', 'nurse@localhost'];

/** Juliet and the nurse are administrators, and Romeo is not. Failed logins delay nothing unless `auth` is given. */
export async function withConsole(options: EmbeddedServerOptions = {}, names = ['juliet', 'nurse', 'romeo']) {
  const log = new KeptLog();
  const usual = { console: { port: 0 }, inspector: { enabled: false }, auth: { maxDelayMs: 0, iterations: 4096 } };
  const started = await embedded({ ...usual, admins, log, ...options });
  for (const name of names) await started.server.accounts.create(name, 'secret');
  return {
    server: started.server,
    online: (name: string) => started.online(name),
    connect: () => started.connect(),
    log,
    stranger: new Client(started.server.console),
    /** The facts of the log's lines with this sentence. */
    facts: (sentence: string) => log.lines.filter((line) => line.sentence === sentence).map(({ facts }) => facts),
  };
}
