/** A client that keeps to the letter of XEP-0198: it acknowledges what it gets, keeps what it has sent until that is
 *  acknowledged, and when its connection breaks it comes back, to its session or, where that has ended, with a new one.
 *  Not here: libraries that do so (test/clients). @module */
import { setTimeout } from 'node:timers/promises';
import type { Element } from 'ltx';
import { NS } from '../../src/core/xml/namespaces.ts';
import { authenticated, bind, closingTag } from '../hostile/dialogue.ts';
import { FrameClient } from '../hostile/raw-client.ts';
import type { RawClient } from '../hostile/raw-client.ts';
import { readStream } from '../world/stream.ts';

export class ReturningClient {
  /** The bodies of the messages that have come, in their order. */
  readonly heard: string[] = [];
  /** How often it was let in anew, and how often it got its session back. */
  readonly comings = { bound: 0, resumed: 0 };
  readonly #name: string;
  readonly #connect: () => Promise<RawClient>;
  #connection: RawClient | undefined;
  #session: string | undefined;
  /** Of both sides: what this one has handled, and what the server has. */
  #handled = 0;
  #acked = 0;
  #unacked: string[] = [];
  readonly #life: Promise<void>;
  #isCounting = false;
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
    this.#unacked.push(xml);
    if (this.#isCounting) this.#write(xml);
  }

  say(to: string, body: string): void {
    this.send(`<message to='${to}' type='chat'><body>${body}</body></message>`);
  }

  /** Resolves when it has a session to which it can come back. */
  async isHere(): Promise<void> {
    while (!this.#isCounting) await this.#news();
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
    this.#write(`<a xmlns='${NS.streamManagement}' h='${this.#handled}'/>`);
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
      this.#isCounting = false;
    }
  }

  async #stay(connection: RawClient): Promise<void> {
    this.#connection = connection;
    let read = connection.heard.length;
    const parse = readStream((item) => item !== 'closed' && this.#receive(item));
    parse(`<stream:stream xmlns='${NS.client}' xmlns:stream='${NS.streams}'>`);
    if (this.#session === undefined) this.#write(bind(this.#name));
    else this.#write(`<resume xmlns='${NS.streamManagement}' previd='${this.#session}' h='${this.#handled}'/>`);
    while (!connection.hasEnded) {
      await connection.news();
      const news = connection.heard.slice(read);
      read += news.length;
      parse(news);
    }
    connection.destroy();
  }

  #receive(element: Element): void {
    queueMicrotask(this.#tell);
    const { name, attrs } = element;
    switch (name) {
      case 'r':
        return this.#write(`<a xmlns='${NS.streamManagement}' h='${this.#handled}'/>`);
      case 'a':
        return this.#forget(Number(attrs['h']));
      case 'enabled':
        this.comings.bound += 1;
        this.#session = attrs['id'];
        this.#handled = 0;
        this.#acked = 0;
        return this.#sendAgain();
      case 'resumed':
        this.comings.resumed += 1;
        this.#forget(Number(attrs['h']));
        return this.#sendAgain();
      case 'failed':
        if (attrs['h'] !== undefined) this.#forget(Number(attrs['h']));
        this.#session = undefined;
        return this.#write(bind(this.#name));
      case 'iq':
        if (attrs['id'] !== 'bind') break;
        return this.#write(`<enable xmlns='${NS.streamManagement}' resume='true'/>`);
    }
    if (!['message', 'presence', 'iq'].includes(name)) return;
    this.#handled += 1;
    const body = element.getChildText('body');
    if (body !== null) this.heard.push(body);
  }

  #forget(h: number): void {
    if (h < this.#acked || h - this.#acked > this.#unacked.length)
      throw new RangeError(`the server has handled ${h}, of ${this.#acked} to ${this.#acked + this.#unacked.length}`);
    this.#unacked.splice(0, h - this.#acked);
    this.#acked = h;
  }

  #sendAgain(): void {
    this.#isCounting = true;
    for (const stanza of this.#unacked) this.#write(stanza);
  }
}
