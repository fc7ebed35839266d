/** Client State Indication: presence and chat states are deferred while a client is inactive or detached, and mostly
 *  only the latest is kept. Any other stanza passes, after the deferred stanzas of the same sender, so order is kept.
 *  Spec: XEP-0352 §5. Not here: the way of what passes (write.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { Receipt } from './outbox.ts';
import { childElements } from '../stanzas/stanza.ts';
import { detached } from '../xml/detached.ts';
import { NS } from '../xml/namespaces.ts';

interface Deferred {
  readonly from: string;
  readonly xml: string;
  readonly receipt: Receipt | undefined;
}

/** The deferred stanzas of one client, in their order. */
export class DeferredStanzas {
  /** The stanzas, under a key that a newer stanza with the same meaning shares. */
  readonly #stanzas = new Map<string, Deferred>();
  #length = 0;
  #last = 0;

  /** Keeps a stanza, if it can wait.
   *  @param most beyond so many deferred characters, none can
   *  @returns false when it can't */
  defer(xml: string, receipt: Receipt | undefined, own: string, most: number): boolean {
    if (xml.startsWith('<iq') || this.#length > most) return false;
    const stanza = parse(xml);
    const { from = own, to = '' } = stanza.attrs;
    // A client hears at once what became of its own presence.
    const kind = from === own ? undefined : kindOf(stanza);
    if (kind === undefined) return false;
    this.#last += 1;
    const of = `${from} ${to}`;
    const key = detached(kind === 'each' ? `each ${this.#last}` : `${kind} ${of}`);
    // Available presence also replaces a deferred unavailable presence of the same sender.
    for (const former of kind === 'presence' ? [key, `gone ${of}`] : [key]) this.#replace(former);
    this.#stanzas.set(key, { from: detached(from), xml: detached(xml), receipt });
    this.#length += xml.length;
    return true;
  }

  /** Removes and returns deferred stanzas, in their order.
   *  @param besides only what must come before this stanza: what its sender has said */
  take(besides?: string): readonly Deferred[] {
    const bare = besides === undefined ? undefined : bareOf(parse(besides).attrs['from'] ?? '');
    const taken = [...this.#stanzas].filter(([, { from }]) => bare === undefined || bareOf(from) === bare);
    for (const [key, stanza] of taken) this.#forget(key, stanza);
    return taken.map(([, stanza]) => stanza);
  }

  /** Drops the deferred stanzas that must no longer be sent. */
  screen(isToBeSaid: (xml: string) => boolean): void {
    for (const [key, stanza] of this.#stanzas) {
      if (isToBeSaid(stanza.xml)) continue;
      this.#forget(key, stanza);
      stanza.receipt?.(false);
    }
  }

  /** Whether a stanza is a chat state that a newer one may replace. */
  mayReplace(xml: string): boolean {
    return xml.includes(NS.chatStates) && kindOf(parse(xml)) === 'state';
  }

  /** The deferred stanzas, in their order. */
  values(): Iterable<Deferred> {
    return this.#stanzas.values();
  }

  get size(): number {
    return this.#stanzas.size;
  }

  #replace(key: string): void {
    const before = this.#stanzas.get(key);
    if (before === undefined) return;
    this.#forget(key, before);
    before.receipt?.(true);
  }

  #forget(key: string, { xml }: Deferred): void {
    this.#stanzas.delete(key);
    this.#length -= xml.length;
  }
}

const bareOf = (jid: string): string => jid.replace(/\/.*/s, '');

/** The kind of state that a stanza reports, where a newer stanza replaces it; `each` where none does; undefined where
 *  it can't be deferred. */
function kindOf(stanza: Element): 'presence' | 'gone' | 'state' | 'each' | undefined {
  const {
    name,
    attrs: { type },
  } = stanza;
  const children = childElements(stanza);
  if (name === 'presence') {
    if (type !== undefined && type !== 'unavailable') return undefined;
    const x = stanza.getChild('x', NS.mucUser);
    if (x === undefined) return type === undefined ? 'presence' : 'gone';
    // The client waits for a room's self-presence and for changes of nicks (XEP-0045 §7.2.2, §7.6).
    return x.getChild('status') === undefined ? 'each' : undefined;
  }
  if (name !== 'message' || type === 'error') return undefined;
  // A deferred state is replaced or dropped, which its sender may forbid (XEP-0334 §4.4).
  if (stanza.getChild('store', NS.hints) !== undefined) return undefined;
  const isState = children.some(({ attrs: { xmlns } }) => xmlns === NS.chatStates);
  return isState
    && children.every(
      (child) => child.name === 'thread' || child.attrs['xmlns'] === NS.chatStates || child.attrs['xmlns'] === NS.hints,
    )
    ? 'state'
    : undefined;
}
