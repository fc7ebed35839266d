/** A small XMPP client for load: stream, SASL, resource binding, registration and nothing else
 *  (RFC 6120 §4-§7, XEP-0077), over TCP or over TLS from the start (XEP-0368). @module */
import net from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { scramClient } from '../../src/runtime/sasl/client.ts';
import { Framer } from './framer.ts';
import { INFO } from './interest.ts';
import { PASSWORD, nextPort } from './job.ts';
import type { Place } from './job.ts';

/** libuv asks for a buffer and hands it back filled within one call, so all clients share one. */
const received = Buffer.allocUnsafeSlow(256 * 1024);
const SASL = 'urn:ietf:params:xml:ns:xmpp-sasl';
const REPLY_MS = 60_000;
const CLOSE_MS = 2_000;
export const base64 = (text: string): string => Buffer.from(text).toString('base64');
/** The text in an element of SASL. */
export const decode = (element: string): string =>
  Buffer.from(element.slice(element.indexOf('>') + 1, element.lastIndexOf('</')), 'base64').toString();

/** All servers get the same work: the cipher that browsers ask for first, and a key exchange that each of them knows. Their certificate is made for the run, so nobody vouches for it. */
const security = { minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256', ecdhCurve: 'X25519', ALPNProtocols: ['xmpp-client'], rejectUnauthorized: false } as const;

/** The writes and reads of all clients so far. Over TLS each is one record. */
export const traffic = { records: 0 };

interface Waiter {
  readonly matches: (xml: string) => boolean;
  readonly resolve: (xml: string) => void;
  readonly reject: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
}

/** The SASL mechanisms that the generator speaks. */
export type Mechanism = 'PLAIN' | 'SCRAM-SHA-1';

/** One connection and its stream. A failure that nobody waits for is thrown, and ends the run. */
export class Client {
  /** The full JID, once bound. */
  jid = '';
  /** Told of each first-level element that nobody waits for. */
  onStanza: ((xml: string) => void) | undefined;
  /** While set, takes all bytes, and the framer none. */
  onBytes: ((bytes: Buffer) => void) | undefined;
  /** Told of a failure that nobody waits for, which is not thrown then. */
  onLost: ((error: Error) => void) | undefined;
  /** Whether the connection has ended. */
  ended = false;
  /** What the server gave to resume the TLS session with (RFC 8446 §2.2): the last one counts. */
  ticket: Buffer | undefined;
  /** Whether the TLS session is one of before. */
  isTlsResumed = false;
  readonly #place: Place;
  readonly #framer: Framer;
  #waiters: Waiter[] = [];
  #socket: net.Socket | undefined;
  #closed: (() => void) | undefined;
  #offered: Promise<string> | undefined;
  #ids = 0;
  /** The name under which the session can be resumed. */
  #session = '';
  /** Stanzas that came since they are acknowledged. */
  #handled = 0;

  /** @param ticket of an earlier connection, to resume its TLS session */
  constructor(place: Place, ticket?: Buffer) {
    this.#place = place;
    this.ticket = ticket;
    this.#framer = new Framer({
      element: (xml) => this.#element(xml),
      end: () => this.#down(new Error('the server closed the stream')),
    });
  }

  /** The bare JID, once bound. */
  get bareJid(): string {
    return this.jid.slice(0, this.jid.indexOf('/'));
  }

  /** Writes stanzas. */
  send(data: string | Uint8Array): void {
    traffic.records += 1;
    this.#socket?.write(data);
  }

  /** Sends an IQ request and waits for its answer (RFC 6120 §8.2.3). */
  iq(type: 'get' | 'set', payload: string, to?: string): Promise<string> {
    const id = `q${this.#ids++}`;
    const answer = this.wait((xml) => xml.startsWith('<iq') && new RegExp(`^[^>]*\\sid=['"]${id}['"]`).test(xml), `answer to ${payload}`);
    this.send(`<iq id='${id}' type='${type}'${to === undefined ? '' : ` to='${to}'`}>${payload}</iq>`);
    return answer;
  }

  /** Waits for the first element that matches. */
  wait(matches: (xml: string) => boolean, what: string): Promise<string> {
    return new Promise((resolve, reject) => {
      if (this.ended) return reject(new Error(`no ${what}: the connection has ended`));
      const timer = setTimeout(() => reject(new Error(`no ${what} within ${REPLY_MS} ms`)), REPLY_MS);
      const fail = (cause: Error): void => reject(new Error(`no ${what}: ${cause.message}`, { cause }));
      this.#waiters.push({ matches, resolve, reject: fail, timer });
    });
  }

  /** Connects and opens a stream, unless that is done.
   *  @returns the features that are offered before authentication */
  open(): Promise<string> {
    return (this.#offered ??= this.#connect().then(() => this.#openStream()));
  }

  /** Creates an account (XEP-0077 §3.1); one that exists already is fine. */
  async register(localpart: string): Promise<void> {
    await this.open();
    const answer = await this.iq('set', `<query xmlns='jabber:iq:register'><username>${localpart}</username><password>${PASSWORD}</password></query>`);
    if (!isResult(answer) && !answer.includes('conflict')) throw new Error(`registration refused: ${answer}`);
    await this.close();
  }

  /** Connects, authenticates and binds a resource; with the session of RFC 3921 §3 when the server
   *  offers it, as older clients do. */
  async login(localpart: string, mechanism: Mechanism, resource = 'bench'): Promise<this> {
    const features = await this.#authenticate(localpart, mechanism);
    const binding = `<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'><resource>${resource}</resource></bind>`;
    const bound = await this.iq('set', binding);
    this.jid = /<jid>([^<]*)<\/jid>/.exec(bound)?.[1] ?? '';
    if (this.jid === '') throw new Error(`resource binding refused: ${bound}`);
    if (/<session[ >]/.test(features)) {
      const answer = await this.iq('set', "<session xmlns='urn:ietf:params:xml:ns:xmpp-session'/>");
      if (!isResult(answer)) throw new Error(`session refused: ${answer}`);
    }
    return this;
  }

  /** Has what it gets acknowledged, and the session kept for a while when the connection is lost (XEP-0198 §3). */
  async acknowledge(): Promise<void> {
    const enabled = this.wait((xml) => xml.startsWith('<enabled'), 'acknowledgements');
    this.send("<enable xmlns='urn:xmpp:sm:3' resume='true'/>");
    this.#session = /\sid=['"]([^'"]*)/.exec(await enabled)?.[1] ?? '';
  }

  /** Cuts the connection, as a network does that is gone. */
  cut(): void {
    this.ended = true;
    this.#socket?.destroy();
  }

  /** Comes back to the session of a client that was cut, which knows what it had got (XEP-0198 §5). */
  async resume(former: Client, mechanism: Mechanism = 'PLAIN'): Promise<this> {
    await this.#authenticate(former.bareJid.slice(0, former.bareJid.indexOf('@')), mechanism);
    this.#session = former.#session;
    this.#handled = former.#handled;
    const answer = this.wait((xml) => xml.startsWith('<resumed') || xml.startsWith('<failed'), 'session');
    this.send(`<resume xmlns='urn:xmpp:sm:3' h='${this.#handled}' previd='${this.#session}'/>`);
    if (!(await answer).startsWith('<resumed')) throw new Error(`the session is gone: ${await answer}`);
    this.jid = former.jid;
    return this;
  }

  /** @returns the features that are offered then */
  async #authenticate(localpart: string, mechanism: Mechanism): Promise<string> {
    const offered = await this.open();
    if (!offered.includes(`>${mechanism}<`)) throw new Error(`the server does not offer ${mechanism}: ${offered}`);
    await (mechanism === 'PLAIN' ? this.#plain(localpart) : this.#scram(localpart));
    return this.#openStream();
  }

  /** Ends the stream in order (RFC 6120 §4.4); after two seconds without an answer, abruptly. */
  close(): Promise<void> {
    const socket = this.#socket;
    if (this.ended || socket === undefined) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = setTimeout(() => socket.destroy(), CLOSE_MS);
      this.#closed = () => {
        clearTimeout(timer);
        socket.destroy();
        resolve();
      };
      this.onBytes = () => {};
      socket.end('</stream:stream>');
    });
  }

  #connect(): Promise<void> {
    return new Promise((resolve, reject) => {
      const read = (count: number): boolean => {
        traffic.records += 1;
        const bytes = received.subarray(0, count);
        // What the framer sees is ASCII: no character can be cut in two.
        if (this.onBytes === undefined) this.#framer.push(bytes.toString('latin1'));
        else this.onBytes(bytes);
        return true;
      };
      const { tls, domain } = this.#place;
      const options = { host: '127.0.0.1', port: nextPort(this.#place), noDelay: true, onread: { buffer: received, callback: read } };
      const socket = tls ? this.#secured({ ...options, servername: domain }, resolve) : net.connect(options, resolve);
      this.#socket = socket;
      socket.once('error', (error) => {
        reject(error);
        this.#down(error);
      });
      socket.once('close', () => this.#down(new Error('the server closed the connection')));
    });
  }

  #secured(options: ConnectionOptions, connected: () => void): TLSSocket {
    const socket = connectSecurely({ ...options, ...security, ...(this.ticket && { session: this.ticket }) }, () => {
      this.isTlsResumed = socket.isSessionReused();
      connected();
    });
    return socket.on('session', (ticket) => { this.ticket = ticket; });
  }

  #openStream(): Promise<string> {
    this.#framer.restart();
    const features = this.wait((xml) => xml.startsWith('<stream:features'), 'stream features');
    this.send(`<?xml version='1.0'?><stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' to='${this.#place.domain}' version='1.0'>`);
    return features;
  }

  async #plain(localpart: string): Promise<void> {
    await this.#sasl(`<auth xmlns='${SASL}' mechanism='PLAIN'>${base64(`\0${localpart}\0${PASSWORD}`)}</auth>`, '<success');
  }

  async #scram(localpart: string): Promise<void> {
    const scram = scramClient({ hash: 'sha1', username: localpart, password: PASSWORD });
    const challenge = await this.#sasl(`<auth xmlns='${SASL}' mechanism='SCRAM-SHA-1'>${base64(scram.first)}</auth>`, '<challenge');
    const final = scram.final(decode(challenge));
    const success = await this.#sasl(`<response xmlns='${SASL}'>${base64(final)}</response>`, '<success');
    if (!scram.accepts(decode(success))) throw new Error('SCRAM: wrong server signature');
  }

  async #sasl(xml: string, expected: '<challenge' | '<success'): Promise<string> {
    const answer = this.wait((element) => /^<(challenge|success|failure)/.test(element), 'SASL answer');
    this.send(xml);
    const element = await answer;
    if (!element.startsWith(expected)) throw new Error(`log-in refused: ${element}`);
    return element;
  }

  #element(xml: string): void {
    if (xml.startsWith('<stream:error')) return this.#down(new Error(`stream error: ${xml}`));
    if (/^<iq[^>]*\stype=['"][gs]et/.test(xml)) return this.#answer(xml);
    if (/^<r[ />]/.test(xml)) return this.send(`<a xmlns='urn:xmpp:sm:3' h='${this.#handled}'/>`);
    if (xml.startsWith('<enabled')) this.#handled = 0;
    else if (/^<(message|presence|iq)/.test(xml)) this.#handled++;
    const index = this.#waiters.findIndex((waiter) => waiter.matches(xml));
    const [waiter] = index < 0 ? [] : this.#waiters.splice(index, 1);
    if (waiter === undefined) return this.onStanza?.(xml);
    clearTimeout(waiter.timer);
    waiter.resolve(xml);
  }

  /** Takes note of whatever it is asked: a client that doesn't answer is taken for dead (XEP-0199 §4.1). What it can do it says. */
  #answer(request: string): void {
    this.#handled++;
    const info = request.includes('http://jabber.org/protocol/disco#info') ? INFO : '';
    this.send(`<iq type='result' id='${attributeOf(request, 'id')}' to='${attributeOf(request, 'from')}'>${info}</iq>`);
  }

  #down(error: Error): void {
    if (this.ended) return;
    this.ended = true;
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const waiter of waiters) {
      clearTimeout(waiter.timer);
      waiter.reject(error);
    }
    if (this.#closed !== undefined) this.#closed();
    else if (this.onLost !== undefined) this.onLost(error);
    else if (waiters.length === 0) throw error;
  }
}

/** An attribute of a first-level element, as it is written. */
export function attributeOf(xml: string, name: string): string {
  return new RegExp(`^[^>]*\\s${name}=['"]([^'"]*)`).exec(xml)?.[1] ?? '';
}

/** Whether an IQ is a result. */
function isResult(xml: string): boolean {
  return /^[^>]*\stype=['"]result['"]/.test(xml);
}
