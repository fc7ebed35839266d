/** Stanzas that another server sends back over a stream that this server has opened. Spec: XEP-0288 §2.2, RFC
 *  6120 §8.1. Not here: streams that it has opened itself (inbound.ts), their order (inbox.ts). @module */
import type { Element } from 'ltx';
import type { StreamErrorCondition } from '../../../../../machines/vocabulary.ts';
import type { WaitingMessage } from '../../../kernel/wait.ts';
import { rejectUnprocessed } from '../../../messages/fate.ts';
import type { StreamId } from '../../../input.ts';
import { maySpeakFor } from '../../../kernel/authority.ts';
import { isBlocked } from '../../../kernel/destination.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { addressesOf, admit } from '../../../routing/intercept.ts';
import { domainOf } from '../../../stanzas/jid.ts';
import { markLanguage } from '../../../stanzas/language.ts';
import type { Acknowledgements } from '../acknowledgements.ts';
import type { Answers } from '../answers.ts';
import type { Duplicates } from '../duplicates.ts';
import { Inbox, keepsItsOrder } from '../inbox.ts';
import type { Lanes } from '../lanes.ts';

/** The hosted domains, and the queues that order incoming stanzas. */
export interface LinkInboxHost {
  readonly lanes: Lanes;
  readonly answers: Answers;
  readonly duplicates: Duplicates;
  /** Whether a domain is served here. */
  isHosted(domain: string): boolean;
}

/** The incoming stanzas of one outgoing stream. */
export class LinkInbox {
  readonly #kernel: Kernel;
  readonly #host: LinkInboxHost;
  readonly #peer: string;
  readonly #stream: StreamId;
  readonly #inbox: Inbox;
  #isClosed = false;

  /** @param peer the domain that the link leads to */
  constructor(kernel: Kernel, host: LinkInboxHost, peer: string, stream: StreamId) {
    this.#kernel = kernel;
    this.#host = host;
    this.#peer = peer;
    this.#stream = stream;
    this.#inbox = new Inbox(kernel, stream, host.lanes);
  }

  waitingMessages(): Iterable<WaitingMessage> {
    return this.#inbox.waitingMessages();
  }

  /** Takes nothing more: the other server sends again what is not acknowledged. */
  close(): void {
    this.#isClosed = true;
  }

  /** Forgets what waits. */
  clear(): void {
    this.#inbox.clear();
  }

  /** Takes a stanza. The other server may speak for the domain that the link leads to, and for no other, as on a stream
   *  that it has opened itself (RFC 6120 §8.1.1.2, §8.1.2.2).
   *  @param lang of what does not say which
   *  @param counts where the stanzas of the stream are acknowledged
   *  @returns the fault that ends the stream, if there is one */
  take(stanza: Element, lang: string | undefined, counts?: Acknowledgements): StreamErrorCondition | undefined {
    if (this.#isClosed) return undefined;
    const handled = counts?.receive();
    const from = domainOf(stanza.attrs.from ?? '');
    const to = domainOf(stanza.attrs.to ?? '');
    if (stanza.name !== 'message' && stanza.name !== 'presence' && stanza.name !== 'iq')
      return 'unsupported-stanza-type';
    if (from === undefined || to === undefined) return 'improper-addressing';
    if (!maySpeakFor(this.#kernel, { source: 'server', domain: this.#peer }, from)) return 'invalid-from';
    if (!this.#host.isHosted(to.domain)) return 'host-unknown';
    markLanguage(stanza, lang);
    this.#inbox.take({
      domain: from.domain,
      stanza,
      isForStore: () => keepsItsOrder(this.#kernel, stanza),
      begin: () => {
        if (isBlocked(this.#kernel, this.#peer)) return;
        const addresses = this.#host.answers.isWanted(stanza) ? addressesOf(this.#kernel, stanza) : undefined;
        const stream = counts?.name ?? this.#stream;
        if (addresses === undefined || this.#host.duplicates.drop(stanza, addresses.to, stream)) return;
        return admit(this.#kernel, stanza, addresses.from, addresses.to, 'server');
      },
      failed: () => rejectUnprocessed(this.#kernel, stanza),
      handled,
    });
    return undefined;
  }
}
