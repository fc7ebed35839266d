/** Client State Indication: presence and chat states are deferred while a client is inactive or detached, and mostly
 *  only the latest is kept. Any other stanza passes, after the deferred stanzas of the same sender, so order is kept.
 *  Spec: XEP-0352 §5. Not here: the way of what passes (the hosts). @module */
import { childElements, childIn, childNamed } from './element.ts';
import type { XmlElement } from './element.ts';

export const CLIENT_STATE = 'urn:xmpp:csi:0';

/** The most characters that are deferred for one client. Further stanzas are sent at once. */
export const DEFERRED_LENGTH = 262_144;

const CHAT_STATES = 'http://jabber.org/protocol/chatstates';

/** Whether a message has only a chat state, which a newer one may replace. Its sender may forbid that (XEP-0334
 *  §4.4). */
export function isChatState(message: XmlElement): boolean {
  const children = childElements(message);
  const isMore = ({ name, attrs: { xmlns } }: XmlElement): boolean =>
    xmlns !== CHAT_STATES && (xmlns === 'urn:xmpp:hints' ? name === 'store' : name !== 'thread');
  const hasState = children.some(({ attrs }) => attrs['xmlns'] === CHAT_STATES);
  return hasState && message.attrs['type'] !== 'error' && !children.some(isMore);
}

/** A stanza as a host keeps it. */
export interface Deferrable {
  readonly xml: string;
  /** Called with `true` when a newer stanza replaces this one, and with `false` when this one is dropped. */
  readonly receipt?: ((isReceived: boolean) => void) | undefined;
}

/** The deferred stanzas of one client, in their order. */
export class DeferredStanzasOf<Item extends Deferrable> {
  /** The stanzas, under a key that a newer stanza with the same meaning shares. */
  readonly #stanzas = new Map<string, { readonly from: string; readonly item: Item }>();
  #length = 0;
  #last = 0;

  /** Keeps a stanza, if it can wait.
   *  @param own the client's full JID
   *  @param most beyond so many deferred characters, none can
   *  @returns false when it can't */
  defer(item: Item, stanza: XmlElement, own: string, most = DEFERRED_LENGTH): boolean {
    const { from = own, to = '' } = stanza.attrs;
    // A client hears at once what became of its own presence.
    const kind = from === own || this.#length > most ? undefined : stateIn(stanza);
    if (kind === undefined) return false;
    this.#last += 1;
    const of = `${from} ${to}`;
    const key = kind === 'each' ? `each ${this.#last}` : `${kind} ${of}`;
    // Available presence also replaces a deferred unavailable presence of the same sender.
    for (const former of kind === 'presence' ? [key, `gone ${of}`] : [key]) this.#remove(former)?.receipt?.(true);
    this.#stanzas.set(key, { from, item });
    this.#length += item.xml.length;
    return true;
  }

  /** Removes and returns deferred stanzas, in their order.
   *  @param sender only those of this bare JID, which must come before its next stanza */
  take(sender?: string): readonly Item[] {
    const taken = [...this.#stanzas].filter(([, { from }]) => sender === undefined || bareOf(from) === bareOf(sender));
    return taken.flatMap(([key]) => this.#remove(key) ?? []);
  }

  /** Drops the deferred stanzas that must no longer be sent. */
  screen(isKept: (item: Item) => boolean): void {
    for (const [key, { item }] of this.#stanzas) if (!isKept(item)) this.#remove(key)?.receipt?.(false);
  }

  /** The deferred stanzas, in their order. */
  values(): readonly Item[] {
    return [...this.#stanzas.values()].map(({ item }) => item);
  }

  get size(): number {
    return this.#stanzas.size;
  }

  #remove(key: string): Item | undefined {
    const item = this.#stanzas.get(key)?.item;
    this.#stanzas.delete(key);
    this.#length -= item?.xml.length ?? 0;
    return item;
  }
}

const bareOf = (jid: string): string => jid.replace(/\/.*/s, '');

/** The kind of state that a stanza reports; a newer stanza of that kind replaces it. The result is `each` for a stanza
 *  that is deferred but never replaced, and undefined for one that can't be deferred. */
function stateIn(stanza: XmlElement): 'state' | 'presence' | 'gone' | 'each' | undefined {
  const { type } = stanza.attrs;
  if (stanza.name === 'message') return isChatState(stanza) ? 'state' : undefined;
  if (stanza.name !== 'presence' || (type !== undefined && type !== 'unavailable')) return undefined;
  const x = childIn(stanza, 'x', 'http://jabber.org/protocol/muc#user');
  if (x === undefined) return type === undefined ? 'presence' : 'gone';
  // The client waits for a room's self-presence and for changes of nicks (XEP-0045 §7.2.2, §7.6).
  return childNamed(x, 'status') === undefined ? 'each' : undefined;
}
