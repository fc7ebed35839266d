/** The goodbyes that were lately written to a component. It acknowledges nothing, and many answer no ping, so they are
 *  said again if its connection turns out to be dead. Spec: XEP-0114 §3, THEOREMS T17. Not here: where they wait for
 *  its return (goodbyes.ts). @module */
import { Recent } from '../../../support/recent.ts';
import { isGoodbye, partiesOf } from '../outbound-stanza.ts';
import type { OutboundStanza } from '../outbound-stanza.ts';

const MOST_GOODBYES = 10_000;
/** Longer than it takes to find that a connection is dead, in milliseconds. */
const DOUBT_MS = 300_000;

export class WrittenGoodbyes {
  #written = new Recent<OutboundStanza>(MOST_GOODBYES);

  /** Notes presence that is written. Available presence makes an earlier goodbye untrue. */
  note(outbound: OutboundStanza): void {
    const { stanza } = outbound;
    if (isGoodbye(stanza)) this.#written.set(partiesOf(stanza), outbound);
    else if (stanza.attrs.type === undefined && this.#written.size > 0) this.#written.take(partiesOf(stanza));
  }

  /** Forgets all, and hands over those that a dead connection may have swallowed. */
  take(now: number): readonly OutboundStanza[] {
    const all = this.#written.entries().map(([, outbound]) => outbound);
    this.#written = new Recent(MOST_GOODBYES);
    return all.filter(({ at = now }) => now - at < DOUBT_MS);
  }
}
