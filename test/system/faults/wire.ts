/** One stream of a client, over direct TLS. @module */
import { connect } from 'node:tls';
import type { Element } from 'ltx';
import { Connection } from '../../support/world/connection.ts';
import { ports } from './site.ts';

/** The stream has ended, or the server has refused what was asked. */
export class Lost extends Error {}

/** A server that stops just after `<success/>` sends its next header at once, before the reader is restarted. */
class TolerantConnection extends Connection {
  protected override take(text: string): void {
    try {
      super.take(text);
    } catch (error) {
      if (!text.includes('<success')) throw error;
      this.drop();
    }
  }
}

export class Wire {
  readonly #connection: Connection;
  readonly #record: (line: string) => void;

  constructor(host: string, domain: string, record: (line: string) => void) {
    this.#record = record;
    record(`connects to ${host}`);
    // Each node has made its own certificate.
    const socket = connect({ host, port: ports.c2sTls, rejectUnauthorized: false }).setNoDelay();
    this.#connection = new TolerantConnection(socket, domain);
    // A fault may freeze a node for any time.
    this.#connection.patienceMs = Infinity;
  }

  /** Opens the stream, or restarts it. */
  async open(): Promise<void> {
    this.#record('> opens the stream');
    await this.#expect(this.#connection.openStream());
  }

  send(xml: string): void {
    this.#record(`> ${xml}`);
    this.#connection.send(xml);
  }

  ask(xml: string): Promise<Element> {
    this.send(xml);
    return this.next();
  }

  /** Asks for an account (XEP-0077). */
  register(name: string, password: string): Promise<Element> {
    return this.ask(
      `<iq type='set' id='register'><query xmlns='jabber:iq:register'>`
        + `<username>${name}</username><password>${password}</password></query></iq>`,
    );
  }

  /** @throws (rejects) Lost */
  next(): Promise<Element> {
    return this.#expect(this.#connection.element());
  }

  cut(): void {
    this.#connection.drop();
  }

  async #expect(element: Promise<Element>): Promise<Element> {
    const value = await element.catch(() => undefined);
    this.#record(value === undefined ? 'is disconnected' : `< ${value.toString()}`);
    if (value === undefined || value.getName() === 'error') throw new Lost();
    return value;
  }
}
