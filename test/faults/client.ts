/** A client that never gives up: it connects to any node, resumes its session, or begins another and sends again the
 *  messages that were not acknowledged. Spec: XEP-0198 §4, §5. Not here: what it says (person.ts). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Element } from 'ltx';
import { Lost, Wire } from './wire.ts';

const sm = "xmlns='urn:xmpp:sm:3'";
const password = 'nightingale';
const retryMs = 100;

/** Who uses a client. */
export interface User {
  readonly name: string;
  readonly domain: string;
  nextHost(): string;
  nextResource(): string;
  /** Nothing of the former session holds any more. */
  bound(): void;
  /** The new session takes stanzas. */
  begun(): void;
  received(stanza: Element): void;
  acknowledged(id: string): void;
  record(line: string): void;
}

interface Sent {
  readonly xml: string;
  /** Of a message that is to outlive the session. */
  readonly id: string | undefined;
}

export class Client {
  readonly totals = { sessions: 0, resumed: 0, sentAgain: 0 };
  isOnline = false;
  /** It doesn't connect, so its session is detached once it has hung up. */
  isAway = false;
  readonly #user: User;
  #wire: Wire | undefined;
  #session = { id: '', received: 0, acknowledged: 0 };
  #unacknowledged: Sent[] = [];
  #isRegistered = false;
  #isStopped = false;

  constructor(user: User) {
    this.#user = user;
  }

  get backlog(): number {
    return this.#unacknowledged.length;
  }

  /** Settles when it is stopped. */
  async run(): Promise<void> {
    while (!this.#isStopped) {
      const wire = (this.#wire = new Wire(this.#user.nextHost(), this.#user.domain, (line) => this.#user.record(line)));
      try {
        await this.#logIn(wire);
        if (!(await this.#resume(wire))) await this.#begin(wire);
        for (;;) this.#take(wire, await wire.next());
      } catch (error) {
        if (!(error instanceof Lost)) throw error;
      }
      this.hangUp();
      do await sleep(retryMs);
      while (this.isAway && !this.#isStopped);
    }
  }

  send(xml: string, id?: string): void {
    this.#unacknowledged.push({ xml, id });
    if (this.isOnline) this.#wire?.send(`${xml}<r ${sm}/>`);
  }

  /** Drops the connection, as a phone that changes its network. */
  hangUp(): void {
    this.isOnline = false;
    this.#wire?.cut();
  }

  stop(): void {
    this.#isStopped = true;
    this.hangUp();
  }

  async #logIn(wire: Wire): Promise<void> {
    const { name } = this.#user;
    await wire.open();
    if (!this.#isRegistered) await wire.register(name, password);
    const outcome = await wire.ask(
      `<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>${btoa(`\0${name}\0${password}`)}</auth>`,
    );
    if (!outcome.is('success')) throw new Lost();
    this.#isRegistered = true;
    await wire.open();
  }

  async #resume(wire: Wire): Promise<boolean> {
    const { id, received } = this.#session;
    if (id === '') return false;
    const answer = await wire.ask(`<resume ${sm} previd='${id}' h='${received}'/>`);
    this.#acknowledge(answer);
    if (!answer.is('resumed')) return false;
    this.totals.resumed += 1;
    this.isOnline = true;
    this.#sendAgain(this.#unacknowledged.splice(0));
    return true;
  }

  async #begin(wire: Wire): Promise<void> {
    const bound = await wire.ask(
      `<iq type='set' id='bind'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'>`
        + `<resource>${this.#user.nextResource()}</resource></bind></iq>`,
    );
    if (bound.attrs.type !== 'result') throw new Lost();
    this.#user.bound();
    let answer = await wire.ask(`<enable ${sm} resume='true'/>`);
    for (; !answer.is('enabled'); answer = await wire.next()) this.#user.received(answer);
    const messages = this.#unacknowledged.splice(0).filter(({ id }) => id !== undefined);
    this.#session = { id: answer.attrs.id ?? '', received: 0, acknowledged: 0 };
    this.totals.sessions += 1;
    this.isOnline = true;
    this.#user.begun();
    this.#sendAgain(messages);
  }

  #sendAgain(stanzas: readonly Sent[]): void {
    this.totals.sentAgain += stanzas.filter(({ id }) => id !== undefined).length;
    for (const { xml, id } of stanzas) this.send(xml, id);
  }

  #take(wire: Wire, element: Element): void {
    if (element.is('a')) return this.#acknowledge(element);
    if (element.is('r')) return wire.send(`<a ${sm} h='${this.#session.received}'/>`);
    this.#session.received += 1;
    this.#user.received(element);
  }

  #acknowledge({ attrs: { h = '0' } }: Element): void {
    for (const { id } of this.#unacknowledged.splice(0, Number(h) - this.#session.acknowledged)) {
      this.#session.acknowledged += 1;
      if (id !== undefined) this.#user.acknowledged(id);
    }
  }
}
