/** The goodbyes that have not reached another server or a component. Nothing later would make up for one, so it is
 *  kept, and sent first when the connection is back. Spec: RFC 6121 §4.5.2, §4.6.3, XEP-0045 §7.14, THEOREMS T17. Not
 *  here: which stanzas are goodbyes, and their notes (../outbound-stanza.ts). @module */
import type { Element } from 'ltx';
import type { Kernel } from '../../../kernel/kernel.ts';
import { childElements } from '../../../stanzas/stanza.ts';
import { NS } from '../../../xml/namespaces.ts';
import { partiesOf } from '../outbound-stanza.ts';
import type { OutboundStanza } from '../outbound-stanza.ts';
import { pauseAfter, SHORT_OUTAGE_MS } from './backoff.ts';

/** How long a goodbye for another server is kept, in milliseconds. */
const KEPT_MS = 86_400_000;
/** Beyond these the connection that has failed first loses its oldest goodbyes. */
const MOST_GOODBYES = 100_000;
const MOST_CONNECTIONS = 1_000;
/** A goodbye that so many streams have lost may be what ends them. It is deferred, so that other stanzas get through:
 *  at first for `FIRST_DEFERRAL_MS`, and then for `SHORT_OUTAGE_MS` each time. */
const SUSPECT_LOSSES = 3;
const FIRST_DEFERRAL_MS = 30_000;

/** By sender and recipient, oldest first. */
type Kept = Map<string, OutboundStanza>;

export class Goodbyes {
  readonly #kernel: Kernel;
  /** By the name of a link, or the domain of a component. The deferred ones of a link have a name of their own. */
  readonly #kept = new Map<string, Kept>();
  #size = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  /** Keeps a goodbye that could not be sent.
   *  @param connect tries to connect again; a component connects by itself */
  keep(name: string, outbound: OutboundStanza, connect?: () => void): void {
    const { stanza, losses = 0 } = outbound;
    // A status that the other server chokes on would end each new stream.
    stanza.children = childElements(stanza).filter(({ attrs }) => attrs.xmlns === NS.mucUser);
    if (losses >= SUSPECT_LOSSES) this.#defer(name, outbound, connect);
    else this.#keepForNextStream(name, outbound, connect);
    this.#makeRoom();
  }

  /** Notes a stanza that a link writes. A deferred goodbye would come behind newer presence, and undo it. */
  supersede(name: string, stanza: Element): void {
    if (this.#size === 0 || stanza.name !== 'presence' || stanza.attrs.type !== undefined) return;
    const deferred = this.#kept.get(deferredOf(name));
    if (deferred !== undefined) this.#drop(deferred, partiesOf(stanza));
  }

  #keepForNextStream(name: string, outbound: OutboundStanza, connect?: () => void): void {
    const { stanza, waitedMs = 0 } = outbound;
    this.#add(name, `${stanza.attrs.from}\n${stanza.attrs.to}`, { ...outbound, waitedMs });
    if (connect !== undefined && !this.#kernel.hasTimer(timerOf(name))) this.#retry(name, waitedMs, connect);
  }

  #defer(name: string, outbound: OutboundStanza, connect?: () => void): void {
    const deferred = deferredOf(name);
    this.#add(deferred, partiesOf(outbound.stanza), outbound);
    if (this.#kernel.hasTimer(timerOf(deferred))) return;
    const pauseMs = outbound.losses === SUSPECT_LOSSES ? FIRST_DEFERRAL_MS : SHORT_OUTAGE_MS;
    const attempt = (): void => {
      this.#age(deferred, pauseMs);
      for (const each of this.take(deferred)) this.#keepForNextStream(name, each, connect);
      if (this.#kept.has(name)) connect?.();
    };
    this.#kernel.startTimer(timerOf(deferred), '', attempt, pauseMs);
  }

  #add(name: string, key: string, outbound: OutboundStanza): void {
    const kept: Kept = this.#kept.get(name) ?? new Map();
    this.#drop(kept, key);
    this.#kept.set(name, kept.set(key, outbound));
    this.#size += 1;
  }

  /** Hands over the goodbyes for a connection that is back. */
  take(name: string): readonly OutboundStanza[] {
    const kept = this.#kept.get(name);
    if (kept === undefined) return [];
    this.#kept.delete(name);
    this.#size -= kept.size;
    this.#kernel.cancelTimer(timerOf(name));
    return [...kept.values()];
  }

  #retry(name: string, waitedMs: number, connect: () => void): void {
    const pauseMs = pauseAfter(waitedMs);
    const attempt = (): void => {
      if (this.#age(name, pauseMs) === 0) return void this.take(name);
      this.#retry(name, waitedMs + pauseMs, connect);
      connect();
    };
    this.#kernel.startTimer(timerOf(name), '', attempt, pauseMs);
  }

  /** Adds a pause to the time that goodbyes have waited, and drops those that are too old.
   *  @returns how many are left */
  #age(name: string, pauseMs: number): number {
    const kept: Kept = this.#kept.get(name) ?? new Map();
    for (const [key, outbound] of kept) {
      const total = (outbound.waitedMs ?? 0) + pauseMs;
      if (total < KEPT_MS) kept.set(key, { ...outbound, waitedMs: total });
      else this.#drop(kept, key);
    }
    return kept.size;
  }

  #makeRoom(): void {
    for (const [name, kept] of this.#kept) {
      const isOver = (): boolean => this.#size > MOST_GOODBYES || this.#kept.size > MOST_CONNECTIONS;
      for (const key of kept.keys()) {
        if (!isOver()) return;
        this.#drop(kept, key);
      }
      this.take(name);
    }
  }

  #drop(kept: Kept, key: string): void {
    const outbound = kept.get(key);
    if (outbound === undefined) return;
    kept.delete(key);
    this.#size -= 1;
    this.#kernel.notes?.release(outbound.stanza);
  }
}

const deferredOf = (name: string): string => `${name} deferred`;
const timerOf = (name: string): string => `goodbyes ${name}`;
