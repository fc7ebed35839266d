/** A client of a cluster in one process, which comes back when it is polled and finds itself disconnected.
 *  Not here: resumption (properties/random/world/resumption.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { Resumption } from '../../../../properties/random/world/resumption.ts';
import type { StreamId } from '../../../../src/core/input.ts';
import type { Clustered } from '../../../support/world/clustered.ts';

const header =
  '<stream:stream xmlns="jabber:client" xmlns:stream="http://etherx.jabber.org/streams" to="localhost" version="1.0">';

export class Resuming {
  readonly jid: string;
  /** The stanzas that the client has read and the test has not taken yet. */
  readonly stanzas: Element[] = [];
  /** The answer to a resumption that has failed; the client has begun a new session then. */
  failure: Element | undefined;
  /** The client reads nothing, and does not come back. What was sent over a stream that ends meanwhile is lost on
   *  it. */
  isDeaf = false;
  /** The client does not answer `<r/>`, so it acknowledges only when it resumes. */
  ignoresRequests = false;
  readonly #world: Clustered;
  readonly #name: string;
  readonly #resource: string;
  readonly #resumption: Resumption = new Resumption({
    isPipelined: true,
    write: (xml) => this.say(xml),
    writeStanzas: (stanzas) => this.say(stanzas.join('')),
    nextResource: () => this.#resource,
    enabled: (unacknowledged) => this.send(...unacknowledged),
    failed: (answer) => {
      this.failure = answer;
      this.#resumption.discard();
    },
    received: (stanza) => {
      if (this.#resumption.isReady) this.stanzas.push(stanza);
    },
  });
  #stream: StreamId | undefined;
  #read = 0;

  constructor(world: Clustered, name: string, resource: string) {
    [this.#world, this.#name, this.#resource] = [world, name, resource];
    this.jid = `${name}@localhost/${resource}`;
  }

  get previd(): string | undefined {
    return this.#resumption.id;
  }

  send(...stanzas: readonly string[]): void {
    this.#resumption.send(...stanzas);
  }

  /** Writes an element that stream management does not count. */
  say(xml: string): void {
    if (this.#stream !== undefined) this.#world.hear(this.#stream, xml);
  }

  acknowledge(): void {
    if (this.#resumption.isReady) this.#resumption.acknowledge();
  }

  /** Breaks the client's connection; the client stays away. */
  drop(): void {
    if (this.#stream !== undefined) this.#world.lose(this.#stream);
    this.#resumption.suspend();
    [this.#stream, this.isDeaf] = [undefined, true];
  }

  /** @returns whether there was anything to do */
  poll(): boolean {
    if (this.isDeaf) return false;
    const effects = this.#world.effects
      .slice(this.#read)
      .filter((effect) => 'stream' in effect && effect.stream === this.#stream);
    this.#read = this.#world.effects.length;
    if (this.#stream !== undefined && !effects.some(({ type }) => type === 'disconnect')) {
      for (const effect of effects) if (effect.type === 'send') this.#take(parse(effect.xml));
      return effects.length > 0;
    }
    this.#resumption.suspend();
    this.#stream = this.#world.open();
    this.say(
      `${header}<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN">`
        + `${btoa(`\0${this.#name}\0secret`)}</auth>`,
    );
    return true;
  }

  #take(element: Element): void {
    if (element.name === 'stream:error') throw new Error(`${this.jid} is told ${element.toString()}`);
    if (element.name === 'r' && this.ignoresRequests) return;
    if (element.name !== 'success') return this.#resumption.receive(element);
    this.say(header);
    this.#resumption.negotiate();
  }
}
