/** The least of a room that an embedder has: it welcomes, says goodbye, and passes on what is said. @module */
import { Element } from 'ltx';
import { bareOf } from '../../../src/judges/presence.ts';

export class Rooms {
  /** The full JID behind each address in a room. */
  readonly #occupancy = new Map<string, string>();
  readonly #send: (stanza: Element) => unknown;
  readonly #silentRoom: string | undefined;

  /** @param silentRoom only welcomes: it has no subject, and never says goodbye */
  constructor(send: (stanza: Element) => unknown, silentRoom?: string) {
    [this.#send, this.#silentRoom] = [send, silentRoom];
  }

  take({ name, attrs, children }: Element): void {
    const { from = '', to = '', type } = attrs;
    const inside = [...this.#occupancy].filter(([occupant]) => bareOf(occupant) === bareOf(to));
    const [own] = inside.find(([, jid]) => jid === from) ?? [];
    if (name === 'message' && own !== undefined && type === 'groupchat')
      for (const [, jid] of inside)
        this.#send(Object.assign(new Element(name, { ...attrs, from: own, to: jid }), { children }));
    if (name !== 'presence' || (type !== undefined && own === undefined)) return;
    if (type === undefined) this.#occupancy.set(own ?? to, from);
    else this.#occupancy.delete(own ?? to);
    if (type !== undefined && bareOf(to) === this.#silentRoom) return;
    const x = new Element('presence', { from: own ?? to, to: from, type }).c('x', {
      xmlns: 'http://jabber.org/protocol/muc#user',
    });
    this.#send(x.c('status', { code: '110' }).root());
    if (own === undefined && bareOf(to) !== this.#silentRoom)
      this.#send(new Element('message', { from: bareOf(to), to: from, type: 'groupchat' }).c('subject').root());
  }

  /** Puts everybody out of the rooms of a domain. */
  empty(domain: string): void {
    for (const [to, from] of this.#occupancy)
      if (bareOf(to).endsWith(domain)) this.take(new Element('presence', { from, to, type: 'unavailable' }));
  }
}
