/** One stream of a client, over direct TLS. @module */
import { connect } from 'node:tls';
import type { TLSSocket } from 'node:tls';
import type { Element } from 'ltx';
import { StreamReader } from '../../src/core/xml/reader.ts';
import { ports } from './site.ts';

const header = "<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' to='localhost' version='1.0'>";

/** The stream has ended, or the server has refused what was asked. */
export class Lost extends Error {}

export class Wire {
  readonly #socket: TLSSocket;
  readonly #reader = new StreamReader({ maxStanzaBytes: 100_000, maxDepth: 30, maxAttributes: 30 });
  readonly #elements = this.#read();
  readonly #record: (line: string) => void;

  constructor(host: string, record: (line: string) => void) {
    this.#record = record;
    record(`connects to ${host}`);
    // Each node has made its own certificate.
    this.#socket = connect({ host, port: ports.c2sTls, rejectUnauthorized: false }).setNoDelay().on('error', () => {});
  }

  /** Opens the stream, or restarts it. */
  async open(): Promise<void> {
    this.#reader.restart();
    await this.ask(header);
  }

  send(xml: string): void {
    this.#record(`> ${xml}`);
    this.#socket.write(xml);
  }

  ask(xml: string): Promise<Element> {
    this.send(xml);
    return this.next();
  }

  /** Asks for an account (XEP-0077). */
  register(name: string, password: string): Promise<Element> {
    return this.ask(`<iq type='set' id='register'><query xmlns='jabber:iq:register'><username>${name}</username><password>${password}</password></query></iq>`);
  }

  /** @throws (rejects) Lost */
  async next(): Promise<Element> {
    const { value } = await this.#elements.next().catch(() => ({ value: undefined }));
    this.#record(value === undefined ? 'is disconnected' : `< ${value.toString()}`);
    if (value === undefined || value.getName() === 'error') throw new Lost();
    return value;
  }

  cut(): void {
    this.#socket.destroy();
  }

  async *#read(): AsyncGenerator<Element, undefined> {
    for await (const bytes of this.#socket) {
      for (const event of this.#reader.push(bytes as Buffer)) {
        if (event.type === 'element') yield event.element;
        else if (event.type !== 'header') return;
      }
    }
  }
}
