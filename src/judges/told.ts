/** T6 for one reader: it is told once that a resource has gone, and whom it believes to be available.
 *  Spec: RFC 6121 §4.5.2, §4.6.3. Not here: who really is available, which only the caller knows. @module */
import type { Element } from 'ltx';
import { bareOf, presenceOf } from './presence.ts';
import type { Presence } from './presence.ts';

/** Judges the presence that one session reads. Each method that judges returns the fault, or undefined. */
export class ToldJudge {
  /** How often the reader was told that somebody else is available, and that somebody else is not. */
  arrivals = 0;
  premises = 0;
  readonly #jid: string;
  readonly #isStrict: boolean;
  #isAvailable = false;
  /** By resource and by the address that it was told at: whether the last presence was available presence. */
  readonly #last = new Map<string, Map<string, boolean>>();
  /** By resource that is believed to be available: whether the reader was told so at its full JID. */
  readonly #believed = new Map<string, boolean>();

  /** @param jid the full JID of the reader
   *  @param options `isStrict`: unavailable presence is a fault also where no available presence came before it. That
   *  suits only a reader that misses nothing and gets no answers to probes. */
  constructor(jid: string, { isStrict = false }: { readonly isStrict?: boolean } = {}) {
    this.#jid = jid;
    this.#isStrict = isStrict;
  }

  /** The other resources and occupants that the reader believes to be available. */
  get believed(): string[] {
    return [...this.#believed.keys()];
  }

  /** The reader has read a first-level element. */
  read(element: Element): string | undefined {
    return element.name === 'presence' ? this.readPresence(presenceOf(element)) : undefined;
  }

  /** The reader has read a presence stanza. The caller ignores the fault where a repetition is allowed, for example
   *  because the resource has itself sent directed unavailable presence twice. */
  readPresence({ from, to, type, codes }: Presence): string | undefined {
    if (type !== undefined && type !== 'unavailable') return undefined;
    const isAvailable = type === undefined;
    if (from === this.#jid) return void (to !== from && this.#noteOwn(isAvailable));
    const addresses = this.#last.get(from) ?? new Map<string, boolean>();
    const before = addresses.get(to);
    this.#last.set(from, addresses.set(to, isAvailable));
    if (isAvailable) {
      this.arrivals += 1;
      return void this.#believed.set(from, to === this.#jid || this.#believed.get(from) === true);
    }
    this.premises += 1;
    this.#believed.delete(from);
    if (this.#isStrict) return before === true ? undefined : `${this.#jid} is told needlessly that ${from} has gone`;
    // A bare JID answers each probe (RFC 6121 §4.3.2), and a room each stanza of a non-occupant (XEP-0045 §7.2.18).
    const isAnswer = from === bareOf(from) || codes?.includes('333') === true;
    return before === false && !isAnswer ? `${this.#jid} is told again that ${from} has gone` : undefined;
  }

  /** The reader needs no further unavailable presence of a resource, at whichever address. */
  settle(from: string): void {
    const addresses = this.#last.get(from);
    for (const to of addresses?.keys() ?? []) addresses?.set(to, false);
  }

  /** The reader forgets what it was told at its bare JID, as when it becomes visible again (XEP-0186 §3.2). */
  forgetBroadcasts(): void {
    for (const [from, isDirect] of this.#believed) if (!isDirect) this.#believed.delete(from);
  }

  /** Presence for the bare JID reaches only available resources (RFC 6121 §8.5.2.1.2), so the reader has missed some
   *  whenever its own availability changes. */
  #noteOwn(isAvailable: boolean): void {
    if (!isAvailable) this.forgetBroadcasts();
    if (isAvailable !== this.#isAvailable && !this.#isStrict) this.#last.clear();
    this.#isAvailable = isAvailable;
  }
}
