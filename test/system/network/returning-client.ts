/** A client on sockets that comes back when its connection breaks, and sends again all that was not acknowledged,
 *  also in a new session. Not here: resumption (properties/random/world/resumption.ts), and libraries
 *  (test/system/clients). @module */
import { setTimeout } from 'node:timers/promises';
import { Resumption } from '../../../properties/random/world/resumption.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { authenticated, closingTag } from '../hostile/dialogue.ts';
import { FrameClient } from '../hostile/raw-client.ts';
import type { RawClient } from '../hostile/raw-client.ts';
import { readStream } from '../../support/world/stream.ts';

export class ReturningClient {
  /** The bodies of the messages that have come, in their order. */
  readonly heard: string[] = [];
  /** How often it was let in anew, and how often it got its session back. */
  readonly comings = { bound: 0, resumed: 0 };
  readonly #name: string;
  readonly #connect: () => Promise<RawClient>;
  readonly #resumption: Resumption = new Resumption({
    write: (xml) => this.#write(xml),
    nextResource: () => this.#name,
    enabled: (unacknowledged) => {
      this.comings.bound += 1;
      this.#resumption.send(...unacknowledged);
    },
    resumed: () => void (this.comings.resumed += 1),
    received: (stanza) => {
      const body = stanza.getChildText('body');
      if (body !== null) this.heard.push(body);
    },
  });
  #connection: RawClient | undefined;
  readonly #life: Promise<void>;
  #isOver = false;
  #tell = (): void => {};

  /** @param name the localpart and the resourcepart
   *  @param connect makes the next connection; the stream isn't open on it */
  constructor(name: string, connect: () => Promise<RawClient>) {
    this.#name = name;
    this.#connect = connect;
    this.#life = this.#live();
    this.#life.catch(() => {});
  }

  /** Sends a stanza, now or when it can. */
  send(xml: string): void {
    this.#resumption.send(xml);
  }

  say(to: string, body: string): void {
    this.send(`<message to='${to}' type='chat'><body>${body}</body></message>`);
  }

  /** Resolves when it has a session to which it can come back. */
  async isHere(): Promise<void> {
    while (!this.#resumption.isReady) await this.#news();
  }

  /** Resolves when so many messages have come. */
  async hears(count: number): Promise<void> {
    while (this.heard.length < count) await this.#news();
  }

  /** Resolves when something has come; rejects when the server has miscounted. */
  #news(): Promise<void> {
    return Promise.race([this.#life, new Promise<void>((resolve) => (this.#tell = resolve))]);
  }

  /** Closes the stream. */
  async leave(): Promise<void> {
    this.#isOver = true;
    this.#resumption.acknowledge();
    this.#write(this.#connection instanceof FrameClient ? `<close xmlns='${NS.framing}'/>` : closingTag);
    await this.#connection?.ended;
  }

  #write(xml: string): void {
    if (this.#connection?.hasEnded === false) this.#connection.send(xml);
  }

  async #live(): Promise<void> {
    while (!this.#isOver) {
      // It may be cut before anything is agreed.
      const connection = await this.#connect()
        .then((made) => authenticated(made, this.#name))
        .catch(() => undefined);
      if (connection !== undefined) await this.#stay(connection);
      else await setTimeout(20); // A server that is down is not to cost every port of the machine.
      this.#resumption.suspend();
    }
  }

  async #stay(connection: RawClient): Promise<void> {
    this.#connection = connection;
    let read = connection.heard.length;
    const parse = readStream((item) => {
      if (item === 'closed') return;
      queueMicrotask(this.#tell);
      this.#resumption.receive(item);
    });
    parse(`<stream:stream xmlns='${NS.client}' xmlns:stream='${NS.streams}'>`);
    this.#resumption.negotiate();
    while (!connection.hasEnded) {
      await connection.news();
      const news = connection.heard.slice(read);
      read += news.length;
      parse(news);
    }
    connection.destroy();
  }
}
