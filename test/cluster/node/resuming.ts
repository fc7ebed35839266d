/** A client that counts as XEP-0198 says, comes back when it is disconnected, and sends again what was not handled.
 *  @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { StreamId } from '../../../src/core/input.ts';
import type { Clustered } from '../../world/clustered.ts';

const sm = 'xmlns="urn:xmpp:sm:3"';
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
  previd: string | undefined;
  readonly #world: Clustered;
  readonly #name: string;
  readonly #resource: string;
  #stream: StreamId | undefined;
  #isReady = false;
  #read = 0;
  #handled = 0;
  #sent: string[] = [];

  constructor(world: Clustered, name: string, resource: string) {
    [this.#world, this.#name, this.#resource] = [world, name, resource];
    this.jid = `${name}@localhost/${resource}`;
  }

  send(...stanzas: readonly string[]): void {
    this.#sent.push(...stanzas);
    if (this.#isReady) this.say(stanzas.join(''));
  }

  /** Writes an element that stream management does not count. */
  say(xml: string): void {
    if (this.#stream !== undefined) this.#world.hear(this.#stream, xml);
  }

  acknowledge(): void {
    if (this.#isReady) this.say(`<a ${sm} h="${this.#handled}"/>`);
  }

  /** Breaks the client's connection; the client stays away. */
  drop(): void {
    if (this.#stream !== undefined) this.#world.lose(this.#stream);
    [this.#stream, this.#isReady, this.isDeaf] = [undefined, false, true];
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
    this.#isReady = false;
    this.#stream = this.#world.open();
    this.say(
      `${header}<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN">`
        + `${btoa(`\0${this.#name}\0secret`)}</auth>`,
    );
    return true;
  }

  #take(element: Element): void {
    const bind =
      '<iq type="set" id="bind"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind">'
      + `<resource>${this.#resource}</resource></bind></iq><enable ${sm} resume="true"/>`;
    switch (element.name) {
      case 'success':
        return this.say(
          header + (this.previd === undefined ? bind : `<resume ${sm} previd="${this.previd}" h="${this.#handled}"/>`),
        );
      case 'failed':
        [this.failure, this.#handled, this.#sent] = [element, 0, []];
        return this.say(bind);
      case 'enabled':
      case 'resumed':
        this.previd = element.attrs.id ?? this.previd;
        this.#isReady = true;
        return this.say(this.#sent.slice(Number(element.attrs.h ?? 0)).join(''));
      case 'r':
        return this.acknowledge();
      case 'stream:error':
        throw new Error(`${this.jid} is told ${element.toString()}`);
      case 'message':
      case 'presence':
      case 'iq':
        if (!this.#isReady) return;
        this.#handled += 1;
        this.stanzas.push(element);
    }
  }
}
