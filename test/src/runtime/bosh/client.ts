/** A BOSH client whose every request a test makes itself. @module */
import { request } from 'node:http';
import type { IncomingHttpHeaders, RequestOptions } from 'node:http';
import { request as requestSecurely } from 'node:https';
import { connect } from 'node:net';
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { NS } from '../../../../src/core/xml/namespaces.ts';

export const xmlns = `xmlns='http://jabber.org/protocol/httpbind' xmlns:xmpp='urn:xmpp:xbosh'`;
export const creation = (attributes = "wait='60' hold='1'"): string =>
  `<body ${xmlns} rid='1000' to='localhost' ver='1.6' xmpp:version='1.0' ${attributes}/>`;

export interface Answer {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/** Sends one request over a connection of its own, unless an agent is given. */
export function post(url: string, body: string | Buffer, options: RequestOptions = {}): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const send = url.startsWith('https:') ? requestSecurely : request;
    // The server's certificate is self-signed.
    const sent = send(url, { method: 'POST', agent: false, rejectUnauthorized: false, ...options }, (response) => {
      const { statusCode: status, headers } = response;
      response.toArray().then((parts) => resolve({ status, headers, text: String(Buffer.concat(parts)) }), reject);
    });
    sent.on('error', reject).end(body);
  });
}

/** Sends the start of a request that never ends, and waits until the server has closed the connection.
 *  @returns the HTTP response */
export async function postUnfinished(url: string, start: string): Promise<string> {
  const { hostname, port, pathname } = new URL(url);
  const socket = connect(Number(port), hostname);
  let read = '';
  socket.on('data', (bytes) => (read += String(bytes))).on('error', () => {});
  socket.write(`POST ${pathname} HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000000\r\n\r\n${start}`);
  await new Promise((closed) => socket.once('close', closed));
  return read;
}

export class RawClient {
  sid = '';
  rid = 1_000;
  readonly url: string;

  constructor(url: string) {
    this.url = url;
  }

  /** The next request, to be sent by {@link post}. */
  next(payload = '', attributes = ''): string {
    return `<body ${xmlns} sid='${this.sid}' rid='${(this.rid += 1)}' ${attributes}>${payload}</body>`;
  }

  async post(body: string, options?: RequestOptions): Promise<Element> {
    return parse((await post(this.url, body, options)).text);
  }

  /** Sends the next request, and again if its connection breaks (XEP-0124 §14.3). */
  send(payload?: string, attributes?: string): Promise<Element> {
    const body = this.next(payload, attributes);
    const attempt = (): Promise<Element> =>
      this.post(body).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== 'ECONNRESET') throw error;
        return attempt();
      });
    return attempt();
  }

  /** Sends a request, and polls until an answer has the text.
   *  @returns all answers up to that one */
  async until(text: string, payload?: string): Promise<string> {
    let read = String(await this.send(payload));
    while (!read.includes(text)) {
      if (read.includes('type="terminate"')) throw new Error(`the session has ended: ${read}`);
      read += String(await this.send());
    }
    return read;
  }

  async create(attributes?: string, options?: RequestOptions): Promise<Element> {
    const answer = await this.post(creation(attributes), options);
    this.rid = 1_000;
    this.sid = answer.attrs['sid'] ?? '';
    return answer;
  }

  /** Logs in as a script does that expects each answer in the response to its request. */
  async logIn(name: string, attributes?: string): Promise<this> {
    await this.create(attributes);
    await this.send(`<auth xmlns='${NS.sasl}' mechanism='PLAIN'>${btoa(`\0${name}\0secret`)}</auth>`);
    await this.send('', "xmpp:restart='true'");
    const bind = `<iq type='set' id='b'><bind xmlns='${NS.bind}'><resource>web</resource></bind></iq>`;
    const bound = String(await this.send(bind));
    if (!bound.includes(`${name}@localhost/web`)) throw new Error(`not logged in: ${bound}`);
    return this;
  }
}
