/** A client that never gives up: it connects to any node, resumes its session, or begins another and sends again the
 *  messages that were not acknowledged. Not here: resumption (properties/random/world/resumption.ts), and what it says
 *  (person.ts). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { Resumption, requestXml } from '../../../properties/random/world/resumption.ts';
import { Lost, Wire } from './wire.ts';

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

/** Only messages outlive their session, and only their acknowledgement is told. */
const isMessage = (xml: string): boolean => xml.startsWith('<message ');

export class Client {
  readonly totals = { sessions: 0, resumed: 0, sentAgain: 0 };
  /** It doesn't connect, so its session is detached once it has hung up. */
  isAway = false;
  readonly #user: User;
  readonly #resumption: Resumption = new Resumption({
    write: (xml) => this.#wire?.send(xml),
    writeStanzas: (stanzas) => stanzas.forEach((xml) => this.#wire?.send(xml + requestXml)),
    nextResource: () => this.#user.nextResource(),
    bound: (answer) => {
      if (answer.attrs.type !== 'result') throw new Lost();
      this.#user.bound();
    },
    enabled: (unacknowledged) => {
      this.totals.sessions += 1;
      this.#user.begun();
      this.#resumption.send(...unacknowledged.filter(isMessage));
    },
    resumed: () => void (this.totals.resumed += 1),
    ready: () => void (this.totals.sentAgain += this.#resumption.unacknowledged.filter(isMessage).length),
    received: (stanza) => this.#user.received(stanza),
    acknowledged: (xml) => {
      if (isMessage(xml)) this.#user.acknowledged(parse(xml).attrs.id ?? '');
    },
    // A throw would end the run before it has stopped its servers; the judge finds what stays unacknowledged.
    miscounted: (fault) => this.#user.record(fault),
  });
  #wire: Wire | undefined;
  #isRegistered = false;
  #isStopped = false;

  constructor(user: User) {
    this.#user = user;
  }

  get isOnline(): boolean {
    return this.#resumption.isReady;
  }

  get backlog(): number {
    return this.#resumption.unacknowledged.length;
  }

  /** Settles when it is stopped. */
  async run(): Promise<void> {
    while (!this.#isStopped) {
      const wire = (this.#wire = new Wire(this.#user.nextHost(), this.#user.domain, (line) => this.#user.record(line)));
      try {
        await this.#logIn(wire);
        this.#resumption.negotiate();
        for (;;) this.#resumption.receive(await wire.next());
      } catch (error) {
        if (!(error instanceof Lost)) throw error;
      }
      this.hangUp();
      do await sleep(retryMs);
      while (this.isAway && !this.#isStopped);
    }
  }

  send(xml: string): void {
    this.#resumption.send(xml);
  }

  /** Drops the connection, as a phone that changes its network. */
  hangUp(): void {
    this.#resumption.suspend();
    this.#wire?.cut();
  }

  /** Ends the session in order; {@link run} settles when the server has closed the stream. */
  logOut(): void {
    this.#isStopped = true;
    this.#wire?.send('</stream:stream>');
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
}
