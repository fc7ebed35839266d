/** A client as plain as can be, over a real socket. It reads with a strict parser that is not the
 *  server's own (stream.ts). @module */
import { once } from 'node:events';
import { connect as connectPlain } from 'node:net';
import type { Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { Element } from 'ltx';
import { StreamClient } from '../../system/hostile/raw-client.ts';
import { readStream } from './stream.ts';
import { DOMAIN } from './world.ts';

const headerTo = (domain: string, from?: string): string =>
  `<?xml version="1.0"?><stream:stream xmlns="jabber:client" xmlns:stream="http://etherx.jabber.org/streams"`
  + ` to="${domain}"${from === undefined ? '' : ` from="${from}"`} version="1.0">`;

/** One end of a connection: what has come, and who waits for it. */
export class Connection extends StreamClient {
  /** How long an element may take to come before it counts as missing. */
  patienceMs = 25_000;
  /** For a client of Prosody or ejabberd, which write XML that is not well-formed when a stranger sends odd names. */
  isLenient = false;
  readonly #domain: string;
  readonly #received: (Element | 'closed')[] = [];
  #parse = readStream((item) => this.#received.push(item));

  constructor(socket: Socket, domain = DOMAIN) {
    super(socket);
    this.#domain = domain;
  }

  /** Connects to `host:port`, under TLS from the start or in the clear. The certificate is the
   *  server's own, made a moment ago; there is nobody to vouch for it.
   *  @param domain whom the stream is to */
  static async open(address: string | undefined, security: 'tls' | 'plain', domain = DOMAIN): Promise<Connection> {
    const [host = '', port = ''] = (address ?? '').split(':');
    const where = { host, port: Number(port) };
    const socket = security === 'tls' ? connectTls({ ...where, rejectUnauthorized: false, ALPNProtocols: ['xmpp-client'] }) : connectPlain(where);
    await once(socket, security === 'tls' ? 'secureConnect' : 'connect');
    return new Connection(socket, domain);
  }

  /** Opens the stream, or opens it anew, and waits for the features. */
  openStream(from?: string): Promise<Element> {
    this.#parse = readStream((item) => this.#received.push(item), this.isLenient);
    return this.ask(headerTo(this.#domain, from));
  }

  /** Asks for an account before authentication (XEP-0077 §3.1). */
  async register(name: string, password: string): Promise<Element> {
    await this.openStream();
    return this.ask(`<iq id="register" type="set"><query xmlns="jabber:iq:register"><username>${name}</username><password>${password}</password></query></iq>`);
  }

  /** Logs in with PLAIN and binds a resource.
   *  @returns the full JID */
  async logIn(name: string, password: string, resource?: string): Promise<string> {
    await this.authenticate(name, password);
    const wanted = resource === undefined ? '' : `<resource>${resource}</resource>`;
    const bound = await this.ask(`<iq id="bind" type="set"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind">${wanted}</bind></iq>`);
    const jid = bound.getChild('bind')?.getChildText('jid');
    if (jid === undefined || jid === null) throw new Error(`no resource: ${bound.toString()}`);
    return jid;
  }

  /** Logs in with PLAIN; a resource can be bound then. */
  async authenticate(name: string, password: string): Promise<void> {
    await this.openStream();
    const outcome = await this.ask(`<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN">${btoa(`\0${name}\0${password}`)}</auth>`);
    if (outcome.getName() !== 'success') throw new Error(`no log-in: ${outcome.toString()}`);
    await this.openStream();
  }

  /** The next first-level element, or `closed` for the closing tag. Rejects when nothing comes. */
  async next(): Promise<Element | 'closed'> {
    const deadline = Date.now() + this.patienceMs;
    for (;;) {
      const next = this.#received.shift();
      if (next !== undefined) return next;
      const left = deadline - Date.now();
      if (left <= 0 || this.hasEnded) throw new Error('nothing more is received');
      await new Promise<void>((resolve) => {
        const timer = Number.isFinite(left) ? setTimeout(resolve, left) : undefined;
        void this.news().then(() => {
          clearTimeout(timer);
          resolve();
        });
      });
    }
  }

  async element(): Promise<Element> {
    const next = await this.next();
    if (next === 'closed') throw new Error('the stream is closed');
    return next;
  }

  ask(xml: string): Promise<Element> {
    this.send(xml);
    return this.element();
  }

  /** Cuts the connection. */
  drop(): void {
    this.socket.destroy();
  }

  protected override take(text: string): void {
    this.#parse(text);
    super.take(text);
  }
}
