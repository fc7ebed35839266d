/** Client State Indication: presence and chat states are deferred while a client is inactive or detached, and mostly
 *  only the latest is kept. Any other stanza passes, after the deferred stanzas of the same sender, so order is kept.
 *  Spec: XEP-0352 §5. Not here: the way of what passes (write.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { detached } from '../xml/detached.ts';
import { NS } from '../xml/namespaces.ts';
import type { Parcel } from './parcel.ts';

interface Deferred {
  readonly from: string;
  readonly parcel: Parcel;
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
  defer(parcel: Parcel, own: string, most: number): boolean {
    const {
      xml,
      kind: { name, isChatState },
    } = parcel;
    if ((name !== 'presence' && !isChatState) || this.#length > most) return false;
    const stanza = parse(xml);
    const { from = own, to = '' } = stanza.attrs;
    // A client hears at once what became of its own presence.
    const kind = from === own ? undefined : isChatState ? 'state' : stateIn(stanza);
    if (kind === undefined) return false;
    this.#last += 1;
    const of = `${from} ${to}`;
    const key = detached(kind === 'each' ? `each ${this.#last}` : `${kind} ${of}`);
    // Available presence also replaces a deferred unavailable presence of the same sender.
    for (const former of kind === 'presence' ? [key, `gone ${of}`] : [key]) this.#replace(former);
    parcel.xml = detached(xml);
    this.#stanzas.set(key, { from: detached(from), parcel });
    this.#length += xml.length;
    return true;
  }

  /** Removes and returns deferred stanzas, in their order.
   *  @param besides only what must come before this stanza: what its sender has said */
  take(besides?: Parcel): readonly Parcel[] {
    if (this.#stanzas.size === 0) return [];
    const bare = besides === undefined ? undefined : bareOf(parse(besides.xml).attrs['from'] ?? '');
    const taken = [...this.#stanzas].filter(([, { from }]) => bare === undefined || bareOf(from) === bare);
    for (const [key, stanza] of taken) this.#forget(key, stanza);
    return taken.map(([, { parcel }]) => parcel);
  }

  /** Drops the deferred stanzas that must no longer be sent. */
  screen(passesPrivacyLists: (parcel: Parcel) => boolean): void {
    for (const [key, stanza] of this.#stanzas) {
      if (passesPrivacyLists(stanza.parcel)) continue;
      this.#forget(key, stanza);
      stanza.parcel.receipt?.(false);
    }
  }

  /** The deferred stanzas, in their order. */
  values(): readonly Parcel[] {
    return [...this.#stanzas.values()].map(({ parcel }) => parcel);
  }

  get size(): number {
    return this.#stanzas.size;
  }

  #replace(key: string): void {
    const before = this.#stanzas.get(key);
    if (before === undefined) return;
    this.#forget(key, before);
    before.parcel.receipt?.(true);
  }

  #forget(key: string, { parcel: { xml } }: Deferred): void {
    this.#stanzas.delete(key);
    this.#length -= xml.length;
  }
}

const bareOf = (jid: string): string => jid.replace(/\/.*/s, '');

/** The kind of state that presence reports, where a newer stanza replaces it; `each` where none does; undefined where
 *  it can't be deferred. */
function stateIn(presence: Element): 'presence' | 'gone' | 'each' | undefined {
  const { type } = presence.attrs;
  if (type !== undefined && type !== 'unavailable') return undefined;
  const x = presence.getChild('x', NS.mucUser);
  if (x === undefined) return type === undefined ? 'presence' : 'gone';
  // The client waits for a room's self-presence and for changes of nicks (XEP-0045 §7.2.2, §7.6).
  return x.getChild('status') === undefined ? 'each' : undefined;
}
