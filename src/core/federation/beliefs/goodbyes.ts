/** The goodbyes that have not reached another server or a component. Nothing later would make up for one, so it is
 *  kept, and sent first when the connection is back. Spec: RFC 6121 §4.5.2, §4.6.3, XEP-0045 §7.14, THEOREMS T17. Not
 *  here: which stanzas are goodbyes, and their notes (../outbound-stanza.ts). @module */
import type { Kernel } from '../../kernel/kernel.ts';
import { childElements } from '../../stanzas/stanza.ts';
import { NS } from '../../xml/namespaces.ts';
import type { OutboundStanza } from '../outbound-stanza.ts';
import { pauseAfter } from './backoff.ts';

/** How long a goodbye for another server is kept, in milliseconds. */
const KEPT_MS = 86_400_000;
/** Beyond these the connection that has failed first loses its oldest goodbyes. */
const MOST_GOODBYES = 100_000;
const MOST_CONNECTIONS = 1_000;

/** By sender and recipient, oldest first. */
type Kept = Map<string, OutboundStanza>;

export class Goodbyes {
  readonly #kernel: Kernel;
  /** By the name of a link, or the domain of a component. */
  readonly #kept = new Map<string, Kept>();
  #size = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  /** Keeps a goodbye that could not be sent.
   *  @param connect tries to connect again; a component connects by itself */
  keep(name: string, outbound: OutboundStanza, connect?: () => void): void {
    const { stanza, waitedMs = 0 } = outbound;
    // A status that the other server chokes on would end each new stream.
    stanza.children = childElements(stanza).filter(({ attrs }) => attrs.xmlns === NS.mucUser);
    const kept: Kept = this.#kept.get(name) ?? new Map();
    const key = `${stanza.attrs.from}\n${stanza.attrs.to}`;
    this.#drop(kept, key);
    this.#kept.set(name, kept.set(key, { ...outbound, waitedMs }));
    this.#size += 1;
    if (connect !== undefined && !this.#kernel.hasTimer(timerOf(name))) this.#retry(name, waitedMs, connect);
    this.#makeRoom();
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
      const kept: Kept = this.#kept.get(name) ?? new Map();
      for (const [key, outbound] of kept) {
        const total = (outbound.waitedMs ?? 0) + pauseMs;
        if (total < KEPT_MS) kept.set(key, { ...outbound, waitedMs: total });
        else this.#drop(kept, key);
      }
      if (kept.size === 0) return void this.take(name);
      this.#retry(name, waitedMs + pauseMs, connect);
      connect();
    };
    this.#kernel.startTimer(timerOf(name), '', attempt, pauseMs);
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

const timerOf = (name: string): string => `goodbyes ${name}`;
