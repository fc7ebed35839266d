/** One client's stream over TCP or WebSocket: opened, secured, authenticated, bound. Spec: RFC 6120 §4 to §7. Not
 *  here: SCRAM (scram.ts), the framing (web-socket.ts), what is sent then (remote-server.ts). @module */
import type { EventEmitter } from 'node:events';
import { connect, isIP } from 'node:net';
import type { LookupFunction, Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { escapeXML } from 'ltx';
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { StreamReader } from '../../../src/core/xml/reader.ts';
import type { ReaderEvent } from '../../../src/core/xml/reader.ts';
import { beginScram, scramMechanisms } from './scram.ts';
import { printable } from '../../../src/support/printable.ts';
import type { VerifyTarget } from './target.ts';
import { FramedStream } from './web-socket.ts';

/** How a server is reached. */
export interface Access {
  readonly target: VerifyTarget;
  /** The server's domain. */
  readonly domain: string;
  /** TLS from the first byte (XEP-0368). The scheme of a WebSocket's URL decides that itself. */
  readonly isDirect: boolean;
  /** The certificates that vouch for the server's, as PEM; the system's when undefined. */
  readonly ca?: string;
}

/** The last TLS session with each server: to take it up again costs far less than a new one (RFC 8446 §2.2). */
const sessions = new WeakMap<Access, Buffer>();
/** A server that writes twice may wait for the acknowledgement of what it has written first, and this machine
 *  acknowledges after 40 ms, or with what it says itself (RFC 1122 §4.2.3.2, §4.2.3.4): so it says a space
 *  (RFC 6120 §4.6.1). */
const keepalive = ' ';
/** The silence after which the keepalive is sent. */
const keepaliveMs = 4;
/** The time that the server may take to answer. */
const patienceMs = 10_000;
const limits = { maxStanzaBytes: 4_000_000, maxDepth: 200, maxAttributes: 200 };

/** `localhost` is this machine, whatever the resolver says. */
const lookUpHere: LookupFunction = (_host, { all }, done) =>
  all === true
    ? done(null, [
        { address: '127.0.0.1', family: 4 },
        { address: '::1', family: 6 },
      ])
    : done(null, '127.0.0.1', 4);

/** Opens a TCP connection. */
export const dial = ({ host, port }: Pick<VerifyTarget, 'host' | 'port'>): Socket =>
  connect({ host, port, noDelay: true, ...(host.toLowerCase() === 'localhost' && { lookup: lookUpHere }) });

/** An error that tells a server's operator what has gone wrong. */
export class ServerFault extends Error {
  override readonly name = 'ServerFault';
}

/** A stream, from its opening on. */
export class ClientStream {
  /** Resolves when the server has ended the connection. */
  readonly gone: Promise<void>;
  /** The server has ended the connection. */
  isGone = false;
  readonly #access: Access;
  #socket: Socket;
  #framed: FramedStream | undefined;
  #reader = new StreamReader(limits);
  /** What has arrived and was no answer to a step of the login, until somebody listens. */
  readonly #waiting: (Element | 'closed')[] = [];
  #hear: ((item: Element | 'closed') => void) | undefined;
  #wake: (() => void) | undefined;
  #end = (): void => {};
  #fault: string | undefined;
  /** Nothing may follow the closing tag, not even a keepalive (RFC 6120 §4.4). */
  #hasClosed = false;

  private constructor(access: Access, socket: Socket) {
    this.#access = access;
    this.#socket = socket;
    this.gone = new Promise((resolve) => (this.#end = resolve));
    this.#attach(socket);
  }

  /** Connects, and secures the connection.
   *  @throws (rejects) ServerFault when nobody answers, or the connection can't be trusted with a password */
  static async open(access: Access): Promise<ClientStream> {
    const { host, port } = access.target;
    const socket = dial(access.target);
    await arrival(socket, 'connect', `can't connect to ${host}:${port}`);
    const stream = new ClientStream(access, socket);
    try {
      await stream.#negotiate();
      return stream;
    } catch (error) {
      // An open socket would keep the process from ending.
      stream.cut();
      throw error;
    }
  }

  async #negotiate(): Promise<void> {
    const { target, isDirect } = this.#access;
    if (target.url !== undefined) return this.#upgrade(target.url);
    if (isDirect) await this.#secure();
    const features = await this.openStream();
    if (isDirect) return;
    if (features.getChild('starttls', NS.tls) === undefined) {
      if (target.isHere) return;
      throw new ServerFault(
        `${target.host}:${target.port} offers no TLS, and without TLS no password is sent to another machine`,
      );
    }
    await this.ask(`<starttls xmlns="${NS.tls}"/>`, 'proceed');
    await this.#secure();
    await this.openStream();
  }

  /** There is no STARTTLS over WebSocket (RFC 7395 §3.9). */
  async #upgrade(url: string): Promise<void> {
    const { target, domain } = this.#access;
    if (url.startsWith('wss:')) await this.#secure();
    else if (!target.isHere) throw new ServerFault('without TLS no password is sent to another machine. Use wss://');
    // The WebSocket may still have messages to give when its socket has closed.
    this.#socket.removeAllListeners('data').off('close', this.#noteGone);
    const framed = (this.#framed = new FramedStream(this.#socket, url, domain, limits));
    framed.webSocket
      .on('message', (message: Buffer) => this.#take(framed.read(message.toString())))
      .on('error', () => {})
      .on('close', this.#noteGone);
    await arrival(framed.webSocket, 'open', 'it takes no WebSocket for XMPP at this URL');
    await this.openStream();
  }

  /** The stream features that the server offers at the moment. */
  features: Element | undefined;

  /** Opens the stream, or opens it anew, and waits for the features. */
  async openStream(): Promise<Element> {
    this.#reader = new StreamReader(limits);
    this.#framed?.restart();
    const header =
      `<?xml version="1.0"?><stream:stream xmlns="${NS.client}" `
      + `xmlns:stream="${NS.streams}" to="${escapeXML(this.#access.domain)}" version="1.0">`;
    // Where a client negotiates TLS or SASL it may not say that (RFC 6120 §5.3.3, §6.3.5): until the features have come
    // it does neither.
    const waiting = this.#access.target.isHere ? setTimeout(() => this.send(keepalive), keepaliveMs) : undefined;
    try {
      return (this.features = await this.ask(header, 'features'));
    } finally {
      clearTimeout(waiting);
    }
  }

  /** Logs in, by SCRAM where it is offered, else by PLAIN. */
  async authenticate(name: string, password: string): Promise<void> {
    const offered = (this.features?.getChild('mechanisms', NS.sasl)?.getChildren('mechanism') ?? []).map((mechanism) =>
      mechanism.getText(),
    );
    const found = [...scramMechanisms].find(([mechanism]) => offered.includes(mechanism));
    const begin = (mechanism: string, data: string): string =>
      `<auth xmlns="${NS.sasl}" mechanism="${mechanism}">${base64(data)}</auth>`;
    if (found !== undefined) {
      const [mechanism, hash] = found;
      const scram = beginScram(hash, name, password);
      const challenge = await this.ask(begin(mechanism, scram.first), 'challenge');
      const final = await scram
        .final(textOf(challenge))
        .catch((error: unknown) =>
          Promise.reject(new ServerFault(`no log-in by ${mechanism}: ${(error as Error).message}`)),
        );
      const success = await this.ask(`<response xmlns="${NS.sasl}">${base64(final)}</response>`, 'success');
      if (!scram.accepts(textOf(success)))
        throw new ServerFault('the server does not prove that it knows the password (RFC 5802 §3)');
    } else if (offered.includes('PLAIN')) await this.ask(begin('PLAIN', `\0${name}\0${password}`), 'success');
    else
      throw new ServerFault(
        `the server offers none of SCRAM-SHA-256, SCRAM-SHA-1 and PLAIN, but ${offered.join(', ') || 'nothing'}`,
      );
    await this.openStream();
  }

  /** Binds a resource.
   *  @returns the full JID that the server has given */
  async bind(resource: string): Promise<string> {
    const bound = await this.request(
      'set',
      `<bind xmlns="${NS.bind}"><resource>${escapeXML(resource)}</resource></bind>`,
    );
    const jid = bound.getChild('bind')?.getChildText('jid');
    if (jid == null) throw new ServerFault(`the server binds no resource: ${quoted(bound)}`);
    // Messages to another domain would leave the server.
    const domain = jid.replace(/^[^@]*@|\/.*$/gs, '');
    if (domain !== this.#access.domain)
      throw new ServerFault(`it serves ${domain}, not ${this.#access.domain}. Add --domain ${domain}`);
    const session = this.features?.getChild('session', NS.session);
    if (session !== undefined && session.getChild('optional') === undefined)
      await this.request('set', `<session xmlns="${NS.session}"/>`);
    return jid;
  }

  /** Ends the login. `hear` gets all that has arrived beside the answers to its steps, and then whatever follows. */
  listen(hear: (item: Element | 'closed') => void): void {
    this.#hear = hear;
    for (const item of this.#waiting.splice(0)) hear(item);
  }

  /** Asks the server something, and waits for the result.
   *  @throws (rejects) ServerFault with what the server answers instead */
  async request(type: 'get' | 'set', payload: string, to?: string): Promise<Element> {
    const id = `ask-${(this.#asked += 1)}`;
    this.send(`<iq id="${id}" type="${type}"${to === undefined ? '' : ` to="${escapeXML(to)}"`}>${payload}</iq>`);
    const answer = await this.#next(payload, ({ name, attrs }) => name === 'iq' && attrs.id === id);
    if (answer.attrs.type === 'result') return answer;
    throw new ServerFault(`the server answers <${nameIn(payload)}> with ${quoted(answer)}`);
  }

  #asked = 0;

  /** Sends an element, and waits for the next element, which must have this name. */
  async ask(xml: string, name: string): Promise<Element> {
    this.send(xml);
    const answer = await this.#next(xml);
    if (answer.name === name) return answer;
    throw new ServerFault(`the server answers <${nameIn(xml)}> with ${quoted(answer)}`);
  }

  send(xml: string): void {
    if (!this.#hasClosed && !this.#socket.destroyed && this.#socket.writable) {
      if (this.#framed === undefined) this.#socket.write(xml);
      else this.#framed.send(xml);
    }
    this.#hasClosed ||= xml === '</stream:stream>';
  }

  /** Ends the connection without a word, and waits until the server has seen that. */
  async leave(ms: number): Promise<void> {
    if (this.#hasClosed && this.#framed !== undefined) this.#framed.webSocket.close(1000);
    else this.#socket.end();
    await within(this.gone, ms);
    this.cut();
  }

  /** Ends the connection at once. */
  cut(): void {
    this.#socket.destroy();
  }

  /** Takes the first element that answers a question, and leaves the others waiting. */
  async #next(question: string, isAnswer: (element: Element) => boolean = () => true): Promise<Element> {
    const find = (): number => this.#waiting.findIndex((item) => item !== 'closed' && isAnswer(item));
    const settled = new Promise<void>((resolve) => {
      this.#wake = () => void ((find() >= 0 || this.#fault !== undefined) && resolve());
      this.#wake();
    });
    await within(settled, patienceMs);
    const place = find();
    if (place >= 0) return this.#waiting.splice(place, 1)[0] as Element;
    // The element's content may be a password.
    const asked = nameIn(question);
    if (this.#fault === undefined) throw new ServerFault(`the server does not answer <${asked}>`);
    throw new ServerFault(`${this.#fault}, asked for <${asked}>`);
  }

  async #secure(): Promise<void> {
    const {
      target: { host, port, isHere, url },
      domain,
      ca,
    } = this.#access;
    this.#socket.removeAllListeners();
    const socket = connectTls({
      socket: this.#socket,
      // The certificate of a WebSocket is for the host of its URL, as in a browser.
      ...(url === undefined
        ? { servername: domain, ALPNProtocols: ['xmpp-client'] }
        : { host, ...(isIP(host) === 0 && { servername: host }), ALPNProtocols: ['http/1.1'] }),
      rejectUnauthorized: !isHere || ca !== undefined,
      ...(ca !== undefined && { ca }),
      ...(sessions.has(this.#access) && { session: sessions.get(this.#access) }),
    });
    socket.on('session', (session) => void sessions.set(this.#access, session));
    await arrival(socket, 'secureConnect', `no TLS with ${host}:${port}`);
    this.#socket = socket;
    this.#attach(socket);
  }

  #attach(socket: Socket): void {
    socket.on('data', (bytes) => this.#take(this.#reader.push(bytes as Buffer)));
    socket.on('error', () => {});
    socket.on('close', this.#noteGone);
  }

  readonly #noteGone = (): void => {
    this.isGone = true;
    this.#fault ??= 'the server has ended the connection';
    this.#end();
    this.#wake?.();
  };

  #take(events: readonly ReaderEvent[]): void {
    if (this.#hear !== undefined && this.#access.target.isHere) this.send(keepalive);
    for (const event of events) {
      if (event.type === 'header') continue;
      if (event.type === 'error') this.#fault = `the server's XML is wrong: ${event.condition}`;
      if (event.type === 'end') this.#fault = 'the server has closed the stream';
      const item = event.type === 'element' ? event.element : 'closed';
      if (this.#hear !== undefined) this.#hear(item);
      else {
        this.#waiting.push(item);
        this.#wake?.();
      }
    }
  }
}

/** Waits for a promise, up to a timeout.
 *  @returns whether the promise has settled */
export async function within(event: Promise<unknown>, ms: number): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<boolean>((resolve) => (timer = setTimeout(() => resolve(false), ms)));
  try {
    return await Promise.race([event.then(() => true), late]);
  } finally {
    clearTimeout(timer);
  }
}

async function arrival(
  socket: EventEmitter & ({ destroy(): unknown } | { terminate(): unknown }),
  event: string,
  complaint: string,
): Promise<void> {
  const settled = new Promise<void>((resolve, reject) => {
    socket.once(event, () => resolve());
    socket.once('error', (error: Error) => reject(new ServerFault(`${complaint}: ${printable(error.message)}`)));
    socket.once('close', () => reject(new ServerFault(`${complaint}: the connection is closed`)));
  });
  settled.catch(() => {});
  if (await within(settled, patienceMs)) return;
  if ('terminate' in socket) socket.terminate();
  else socket.destroy();
  throw new ServerFault(`${complaint} within ${patienceMs / 1000} seconds`);
}

/** An answer for an error sentence: not too long, nothing that commands a terminal, and no password, which an error may
 *  send back (RFC 6120 §8.3.1). */
export const quoted = (answer: Element): string =>
  printable(String(answer).replace(/<password\b[^>]*>[^<]*/g, '<password>…')).replace(/^(.{600}).+$/s, '$1…');

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const textOf = (element: Element): string => Buffer.from(element.getText(), 'base64').toString();
const nameIn = (xml: string): string => /<([a-z][\w:]*)/i.exec(xml)?.[1] ?? '';
