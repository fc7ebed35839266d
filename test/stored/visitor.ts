/** Somebody who has an account: logs in by SCRAM over TLS, asks, and keeps what comes besides. @module */
import type { Element } from 'ltx';
import { decode, encode, scramClient } from '../src/runtime/sasl/client.ts';
import { Connection } from '../support/world/connection.ts';

const sasl = 'xmlns="urn:ietf:params:xml:ns:xmpp-sasl"';
const sm = 'xmlns="urn:xmpp:sm:3"';

type Hash = 'sha1' | 'sha256';

/** What a client keeps to resume a session. */
export interface Resumable {
  readonly jid: string;
  readonly id: string;
  /** How many stanzas it has handled. */
  readonly handled: number;
}

/** Text as an attribute or an element can hold it. */
export const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');

/** One client of an account. */
export class Visitor {
  readonly #connection: Connection;
  /** The full JID. */
  readonly jid: string;
  #asked = 0;
  /** What came while something else was waited for, in its order. */
  readonly heard: Element[] = [];

  private constructor(connection: Connection, jid: string) {
    this.#connection = connection;
    this.jid = jid;
  }

  /** Makes an account from a client (XEP-0077 §3.1). */
  static async register(address: string, name: string, password: string): Promise<void> {
    const connection = await Connection.open(address, 'tls');
    const answer = await connection.register(name, escaped(password));
    connection.drop();
    if (answer.attrs.type !== 'result') throw new Error(`no account ${name}: ${answer.toString()}`);
  }

  /** RFC 5802 §5. */
  static async #authenticate(address: string, name: string, password: string, hash: Hash): Promise<Connection> {
    const connection = await Connection.open(address, 'tls');
    const scram = scramClient({ hash, username: name, password });
    await connection.openStream();
    const challenge = await connection.ask(
      `<auth ${sasl} mechanism="SCRAM-SHA-${hash === 'sha1' ? '1' : '256'}">${encode(scram.first)}</auth>`,
    );
    if (!challenge.is('challenge')) throw new Error(`${name}: ${challenge.toString()}`);
    const success = await connection.ask(
      `<response ${sasl}>${encode(scram.final(decode(challenge.getText())))}</response>`,
    );
    if (!success.is('success') || !scram.accepts(decode(success.getText())))
      throw new Error(`${name}: ${success.toString()}`);
    await connection.openStream();
    return connection;
  }

  /** Logs in and binds a resource (RFC 6120 §7). */
  static async logIn(
    address: string,
    name: string,
    password: string,
    { hash = 'sha256', resource = 'visit' }: { readonly hash?: Hash; readonly resource?: string } = {},
  ): Promise<Visitor> {
    const connection = await Visitor.#authenticate(address, name, password, hash);
    const bound = await connection.ask(
      '<iq id="bind" type="set"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind">'
        + `<resource>${resource}</resource></bind></iq>`,
    );
    return new Visitor(connection, bound.getChild('bind')?.getChildText('jid') ?? '');
  }

  /** Logs in and resumes a session (XEP-0198 §5).
   *  @returns the visitor, and how many of its stanzas the server has handled */
  static async resume(address: string, password: string, { jid, id, handled }: Resumable): Promise<[Visitor, number]> {
    const connection = await Visitor.#authenticate(address, jid.replace(/@.*/, ''), password, 'sha256');
    const answer = await connection.ask(`<resume ${sm} previd="${id}" h="${handled}"/>`);
    if (!answer.is('resumed')) throw new Error(`${jid} is not resumed: ${answer.toString()}`);
    return [new Visitor(connection, jid), Number(answer.attrs.h)];
  }

  /** Makes the session resumable, and gives its id (XEP-0198 §3). */
  async enableResumption(): Promise<string> {
    this.send(`<enable ${sm} resume="true"/>`);
    return (await this.until((element) => element.is('enabled'))).attrs.id ?? '';
  }

  send(xml: string): void {
    this.#connection.send(xml);
  }

  /** The next stanza that is so; what comes before it is kept. */
  async until(isWanted: (stanza: Element) => boolean): Promise<Element> {
    for (;;) {
      const stanza = await this.#connection.element();
      if (isWanted(stanza)) return stanza;
      this.heard.push(stanza);
    }
  }

  /** Asks for something, and gives the whole answer. */
  ask(type: 'get' | 'set', payload: string, to?: string): Promise<Element> {
    const id = `asked-${(this.#asked += 1)}`;
    this.send(`<iq id="${id}" type="${type}"${to === undefined ? '' : ` to="${escaped(to)}"`}>${payload}</iq>`);
    return this.until((stanza) => stanza.is('iq') && stanza.attrs.id === id && stanza.attrs.type !== 'set');
  }

  /** Asks for something that has to be granted, and gives its payload if there is one. */
  async must(type: 'get' | 'set', payload: string, to?: string): Promise<Element | undefined> {
    const answer = await this.ask(type, payload, to);
    if (answer.attrs.type !== 'result') throw new Error(`${this.jid}: ${payload} is refused: ${answer.toString()}`);
    return answer.getChildElements()[0];
  }

  /** Becomes available, and waits until all that was stored has come: a message to oneself comes after it. */
  async appear(presence = '<presence/>'): Promise<void> {
    this.send(`${presence}<message to="${escaped(this.jid)}" id="the end"/>`);
    await this.until((stanza) => stanza.is('message') && stanza.attrs.id === 'the end');
  }

  /** Cuts the connection, as a failing network does. */
  drop(): void {
    this.#connection.drop();
  }

  /** Closes the stream, and waits for the server to have done so. */
  async leave(): Promise<void> {
    this.send('</stream:stream>');
    while ((await this.#connection.next()) !== 'closed');
    this.#connection.drop();
  }
}
