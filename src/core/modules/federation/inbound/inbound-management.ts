/** Stream management and bidirectional use of an incoming server stream. An authenticated peer may enable
 *  acknowledgements once, or resume a lost stream. Spec: XEP-0198 §3 to §6, XEP-0288 §2.2. Not here: counting
 *  (acknowledgements.ts), which streams may be resumed (resumptions.ts), the streams that this server opens
 *  (link-management.ts). @module */
import type { Element } from 'ltx';
import { defaultDelays } from '../../../config/config.ts';
import type { StreamId } from '../../../input.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { failedXml, isTrue } from '../../../stanzas/acknowledgements.ts';
import { NS } from '../../../xml/namespaces.ts';
import { Acknowledgements } from '../acknowledgements.ts';
import type { Outages } from '../beliefs/outages.ts';
import type { Pair } from '../dialback.ts';
import type { AdoptedFate } from '../link/link.ts';
import type { Resumable, Resumptions } from '../resumptions.ts';

/** The outgoing links, which may use an incoming stream. */
export interface Senders {
  readonly resumptions: Resumptions;
  readonly outages: Outages;
  /** Stanzas from `pair.to` to `pair.from` may go over the stream as well (XEP-0288). */
  adopt(pair: Pair, stream: StreamId, counts: Acknowledgements | undefined): void;
  /** Tells the links on a stream that their stanzas are acknowledged from now on. */
  count(stream: StreamId, counts: Acknowledgements): void;
  /** Tells the links on a stream what has become of it. */
  tell(stream: StreamId, fate: AdoptedFate): void;
}

/** What the two ends of the stream have agreed on. */
export class InboundManagement {
  readonly #kernel: Kernel;
  readonly #stream: Resumable;
  readonly #senders: Senders;
  /** The stream's acknowledgements; absent without stream management. */
  counts: Acknowledgements | undefined;
  /** Whether the peer accepts stanzas over this stream too (XEP-0288). */
  isBidirectional = false;
  /** The domain pairs that may use the stream once it is known whether the peer acknowledges: after its `<enable/>` or
   *  its first stanza. */
  #offered: readonly Pair[] = [];

  constructor(kernel: Kernel, stream: Resumable, senders: Senders) {
    this.#kernel = kernel;
    this.#stream = stream;
    this.#senders = senders;
  }

  /** Offers the stream to the link of a domain pair, if the peer has asked for bidirectional use. */
  offer(pair: Pair): void {
    this.#senders.outages.noteConnected(pair.from, 'peer');
    this.#offered = [...this.#offered, pair];
    if (this.counts !== undefined) this.#offerToLinks();
  }

  #offerToLinks(): void {
    const offered = this.#offered;
    this.#offered = [];
    if (this.isBidirectional) for (const pair of offered) this.#senders.adopt(pair, this.#stream.id, this.counts);
  }

  /** Notes a received stanza.
   *  @returns to be called when this server answers for it */
  receive(): (() => void) | undefined {
    if (this.#offered.length > 0) this.#offerToLinks();
    return this.counts?.receive();
  }

  /** Reads an element of stream management.
   *  @param id of the stream, by which it may be resumed */
  read(element: Element, id: string): void {
    const { name } = element;
    if (this.counts !== undefined && (name === 'r' || name === 'a')) this.counts.read(element);
    else if (!this.#stream.isFree || (name !== 'enable' && name !== 'resume'))
      this.#stream.say(failedXml('unexpected-request'));
    else if (name === 'resume') this.#senders.resumptions.resume(this.#stream, element);
    else this.#enable(isTrue(element.attrs.resume) ? id : undefined);
  }

  #enable(id: string | undefined): void {
    const { delays } = this.#kernel.config;
    const seconds = Math.floor((delays.returnTimeout ?? defaultDelays.returnTimeout) / 1000);
    this.#stream.say(
      '<enabled '
        + `xmlns="${NS.streamManagement}"${id === undefined ? '' : ` id="${id}" resume="true" max="${seconds}"`}/>`,
    );
    const counts = new Acknowledgements(this.#kernel, this.#stream);
    counts.confirm(id);
    this.use(counts);
    this.#senders.resumptions.begin(this.#stream, counts, id);
  }

  /** Stanzas are acknowledged from now on, in both directions. */
  use(counts: Acknowledgements): void {
    this.counts = counts;
    this.#senders.count(this.#stream.id, counts);
    this.#offerToLinks();
  }

  /** Stops sending over the stream and forbids its resumption, although it may still be open. */
  retire(): void {
    this.isBidirectional = false;
    if (this.counts !== undefined) this.#senders.resumptions.forget(this.counts);
    this.#senders.tell(this.#stream.id, 'link.idle');
  }

  /** Handles a lost connection.
   *  @returns whether the peer may resume the stream */
  leave(): boolean {
    const { counts } = this;
    const mayReturn = counts !== undefined && this.#senders.resumptions.lose(counts);
    if (!mayReturn) counts?.release();
    this.counts = undefined;
    this.isBidirectional = false;
    this.#senders.tell(this.#stream.id, mayReturn ? 'stream.suspended' : 'stream.lost');
    return mayReturn;
  }

  /** The stream is over: the other server learns what was handled, and what it has not acknowledged goes out once
   *  more. */
  release(): void {
    this.counts?.close();
    this.counts?.release();
    this.counts = undefined;
  }
}
