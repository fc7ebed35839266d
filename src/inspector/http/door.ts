/** What the inspector answers to a request, by whosever HTTP server it came in, and to whom. Not here: the token and the
 *  rules of origin (gate.ts), what stands where (site.ts). @module */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { STATUS_CODES } from '../../support/node-http.ts';
import { isForWebSocket } from '../../support/upgrade.ts';
import type { Feed } from './feed.ts';
import { forwardingPage, isNear, isOfOneHost, isOwn, safeHeaders } from './gate.ts';
import type { Gate } from './gate.ts';
import { eventLine, webSocketLine } from './line.ts';
import { isLoopback } from './loopback.ts';
import type { Reported } from '../record/reported.ts';
import type { Found, Site } from './site.ts';
import { chosenOf } from './stately.ts';
import type { Stately } from './stately.ts';
import { recipientsQueryOf } from '../views/recipients.ts';
import { queryOf } from '../views/view.ts';

type Pages = Pick<Feed, 'hasRoom' | 'join' | 'recipients' | 'stop'>;

/** Who is told while something happens: pages, and other inspectors. */
export interface Live {
  readonly feed: Pages;
  /** Tells of simulated people instead. */
  readonly demo: () => Feed;
  /** A cluster has none. */
  readonly stately?: Stately;
  /** Who takes in programs that tell of their actors. */
  readonly reported?: Reported;
}

/** Whether somebody may look, as the program around the inspector decides. */
export type LookCheck = (request: IncomingMessage) => boolean | Promise<boolean>;

/** Lets in who may look: who has the token, on this machine; or whom the program lets in, wherever that is. */
export class Door {
  readonly #gate: Gate;
  readonly #site: Pick<Site, 'find'>;
  readonly #live: Live | undefined;
  readonly #path: string;
  readonly #mayLook: LookCheck | undefined;

  constructor(gate: Gate, site: Pick<Site, 'find'>, live: Live | undefined, path: string, mayLook?: LookCheck) {
    this.#gate = gate;
    this.#site = site;
    this.#live = live;
    this.#path = path;
    this.#mayLook = mayLook;
  }

  /** @returns false, with nothing done, when the request is for something outside the path */
  answer(request: IncomingMessage, response: ServerResponse): boolean {
    const address = addressOf(request);
    if (address.split('?', 1)[0] === this.#path.slice(0, -1) && this.#path !== '/') {
      // Without the slash what the page names would be beside it. The token, if there is one, goes along.
      response.writeHead(308, { Location: `${this.#path}${address.slice(this.#path.length - 1)}` }).end();
      return true;
    }
    if (!address.startsWith(this.#path) && this.#path !== '/') return false;
    this.#let(request, response);
    return true;
  }

  /** What the page calls an address: the path of the inspector is off it. */
  #addressOf(request: IncomingMessage): URL | null {
    const url = addressOf(request);
    return URL.parse(url.startsWith(this.#path) ? url.slice(this.#path.length - 1) : url, 'http://localhost');
  }

  #let(request: IncomingMessage, response: ServerResponse): void {
    for (const [name, value] of Object.entries(safeHeaders)) response.setHeader(name, value);
    const url = this.#addressOf(request);
    if (url === null) return refuse(response, 400, 'The address is invalid.');
    const no = (status: number, sentence: string): void => refuse(response, status, sentence);
    if (this.#mayLook !== undefined) return this.#ask(request, () => this.#serve(request, response, url), no);
    if (!isHere(request)) return no(403, 'Use the address that the server printed when it started.');
    const token = url.pathname === '/' ? url.searchParams.get('token') : null;
    if (token !== null) return this.#exchange(request, response, token);
    if (!this.#gate.knows(request, portOf(request))) return no(401, 'Open the address that the server printed when it started. It contains a token.');
    this.#serve(request, response, url);
  }

  /** Asks the program; a page of another site is refused whoever the program takes it for. */
  #ask(request: IncomingMessage, yes: () => void, no: (status: number, sentence: string) => void): void {
    if (!isOfOneHost(request)) return no(403, 'Pages of other websites may not access the inspector.');
    const check = async (): Promise<boolean> => (await this.#mayLook?.(request)) === true;
    check().then((may) => (may ? yes() : no(403, 'You may not access the inspector.')), () => no(503, 'The server could not check whether you may access the inspector.'));
  }

  #serve(request: IncomingMessage, response: ServerResponse, url: URL): void {
    if (request.method !== 'GET' && request.method !== 'HEAD') return refuse(response, 405, 'The inspector is read-only.', { Allow: 'GET, HEAD' });
    const isHead = request.method === 'HEAD';
    if (url.pathname === '/live' && this.#live !== undefined) return join(feedOf(this.#live, url), response, url.searchParams, isHead);
    if (url.pathname === '/stately') return refuse(response, 426, 'This address is a WebSocket for other inspectors.', { Upgrade: 'websocket' });
    void this.#show(url, response, isHead);
  }

  /** A WebSocket for a page, or for another inspector; that has no cookie, and gives the token. */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): boolean {
    if (!isForWebSocket(request)) return false;
    if (this.#path !== '/' && !addressOf(request).startsWith(this.#path)) return false;
    this.#join(request, socket, head);
    return true;
  }

  #join(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on('error', () => socket.destroy());
    const url = this.#addressOf(request);
    const reported = url?.pathname === '/' ? this.#live?.reported : undefined;
    if (reported !== undefined) return joinReported(reported, request, socket, head);
    const isPage = url?.pathname === '/live';
    if (url === null || !(isPage || url.pathname === '/stately') || this.#live === undefined) return refuseUpgrade(socket, 404, 'There is nothing at this address.');
    const live = this.#live;
    const join = (): void => (isPage ? this.#joinFeed(feedOf(live, url), request, socket, head, url) : this.#joinStately(live.stately, request, socket, head, url));
    const no = (status: number, sentence: string): void => refuseUpgrade(socket, status, sentence);
    if (this.#mayLook !== undefined) return this.#ask(request, join, no);
    if (!isHere(request)) return no(403, 'Use the address that the server printed when it started.');
    if (!this.#gate.knows(request, portOf(request)) && !this.#gate.admits(url.searchParams.get('token') ?? '')) return no(401, 'Give the token of the address that the server printed when it started.');
    join();
  }

  #joinFeed(feed: Pages, request: IncomingMessage, socket: Duplex, head: Buffer, { searchParams }: URL): void {
    if (!feed.hasRoom) return refuseUpgrade(socket, 503, tooMany);
    webSocketLine(request, socket, head, (line) => feed.join(line, queryOf(searchParams)));
  }

  #joinStately(stately: Stately | undefined, request: IncomingMessage, socket: Duplex, head: Buffer, url: URL): void {
    if (stately === undefined) return refuseUpgrade(socket, 501, 'Other inspectors can connect only to a server that is one process.');
    const chosen = chosenOf(url.searchParams);
    if (chosen === undefined) return refuseUpgrade(socket, 400, 'Name at most 32 sessions: ?session=c1, or a full JID.');
    if (!stately.hasRoom) return refuseUpgrade(socket, 503, 'Too many other inspectors are connected.');
    stately.join(request, socket, head, chosen);
  }

  /** The token leaves the address bar at once. */
  #exchange(request: IncomingMessage, response: ServerResponse, token: string): void {
    const cookie = this.#gate.cookieFor(token, portOf(request), this.#path);
    if (cookie === undefined) return refuse(response, 401, 'This token is from an earlier start. Open the address that the server printed last.');
    response.setHeader('Set-Cookie', cookie);
    if (request.headers['sec-fetch-site'] !== 'cross-site') response.writeHead(303, { Location: this.#path }).end();
    else response.writeHead(200, forwardingPage.headers).end(forwardingPage.body);
  }

  async #show(url: URL, response: ServerResponse, isHead: boolean): Promise<void> {
    const { pathname, searchParams } = url;
    const feed = pathname === '/recipients' && this.#live !== undefined ? feedOf(this.#live, url) : undefined;
    const found = await (feed ? recipientsIn(feed, searchParams) : this.#site.find(pathname, searchParams));
    if ('status' in found) return refuse(response, found.status, found.sentence);
    response.writeHead(200, { ...found.headers, 'Content-Type': found.type, 'Content-Length': found.body.length });
    response.end(isHead ? undefined : found.body);
  }
}

/** A browser keeps one cookie for each port. */
const portOf = ({ socket }: IncomingMessage): number => socket.localPort ?? 0;

/** Whether a request comes from this machine, and means it: the HTTP server may be open to others. */
const isHere = (request: IncomingMessage): boolean =>
  isLoopback((request.socket.remoteAddress ?? '').replace(/^::ffff:/i, '')) && isOwn(request);

/** What a request is for; it may name that whole (RFC 9112 §3.2.2). */
const addressOf = ({ url = '' }: IncomingMessage): string => url.replace(/^https?:\/\/[^/?]*/i, '');

const tooMany = 'Too many pages of the inspector are open.';

const feedOf = ({ feed, demo }: Live, { searchParams }: URL): Pages => (searchParams.has('demo') ? demo() : feed);

async function recipientsIn(feed: Pages, params: URLSearchParams): Promise<Found> {
  const query = recipientsQueryOf(params);
  if (typeof query === 'string') return { status: 400, sentence: query };
  return feed.recipients(query).then(
    (recipients) => ({ type: 'application/json', body: Buffer.from(JSON.stringify(recipients)) }),
    () => ({ status: 500, sentence: "The server can't gather the recipients." }),
  );
}

function join(feed: Pages, response: ServerResponse, params: URLSearchParams, isHead: boolean): void {
  if (!feed.hasRoom) return refuse(response, 503, tooMany);
  response.writeHead(200, { 'Content-Type': 'text/event-stream; charset=utf-8' });
  if (isHead) response.end();
  else feed.join(eventLine(response), queryOf(params));
}

/** A program that tells of its actors sees nothing here, so it needs no token; a page of another site may not fill the inspector. */
function joinReported(reported: Reported, request: IncomingMessage, socket: Duplex, head: Buffer): void {
  if (!isNear(request)) return refuseUpgrade(socket, 403, 'Only programs and pages on this machine may report their actors.');
  if (!reported.hasRoom) return refuseUpgrade(socket, 503, 'Too many programs are reporting their actors.');
  reported.join(request, socket, head);
}

function refuseUpgrade(socket: Duplex, status: number, sentence: string): void {
  const body = `${sentence}\n`;
  socket.end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`, () => socket.destroy());
}

function refuse(response: ServerResponse, status: number, sentence: string, headers: Readonly<Record<string, string>> = {}): void {
  response.writeHead(status, { ...headers, 'Content-Type': 'text/plain; charset=utf-8' }).end(`${sentence}\n`);
}
