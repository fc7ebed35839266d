/** Tells every home when a connection to another domain has failed, and when one is back. Spec: THEOREMS T17. Not here:
 *  what they do then (reconciler.ts). @module */
import type { Kernel } from '../../../kernel/kernel.ts';
import { Recent } from '../../../support/recent.ts';
import { reconcilerOf } from './reconciler.ts';

const MOST_DOMAINS = 10_000;
/** Each home's own attempts fail too, so the others hear of one domain's outage at most once in so many ms. */
const REPORT_MS = 30_000;

export class Outages {
  readonly #kernel: Kernel;
  /** The domains whose last connection has failed, and when the other homes were told. */
  readonly #failed = new Recent<number>(MOST_DOMAINS);

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  /** Stanzas to or from a domain may have been lost. */
  noteLost(domain: string): void {
    const { at, home, shutdown } = this.#kernel;
    if (!shutdown.hasTag('serving')) return;
    reconcilerOf(this.#kernel)?.noteLost(domain);
    if (Math.abs(at - (this.#failed.get(domain) ?? -Infinity)) < REPORT_MS) return;
    this.#failed.set(domain, at);
    home?.sendToOthers({ type: 'domain.lost', domain });
  }

  /** A connection with a domain is up. That of a `peer` may carry stanzas to this server only; the absence of a
   *  `component` was an outage even if no failure has shown it. */
  noteConnected(domain: string, kind: 'link' | 'peer' | 'component'): void {
    const { home, shutdown } = this.#kernel;
    if (!shutdown.hasTag('serving')) return;
    const isConnected = kind !== 'peer';
    if (this.#failed.take(domain) !== undefined || kind === 'component') {
      reconcilerOf(this.#kernel)?.noteBack(domain);
      home?.sendToOthers({ type: 'domain.back', domain, isConnected });
    }
    if (isConnected) reconcilerOf(this.#kernel)?.noteConnected(domain);
  }
}
