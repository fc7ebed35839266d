/** Stream management on a stream that this server has opened: it is enabled where offered, or a lost stream is resumed.
 *  Spec: XEP-0198 §3, §5. Not here: counting (acknowledgements.ts), the other server's part (inbound-management.ts),
 *  when a stream is opened anew (link.ts). @module */
import { Element } from 'ltx';
import type { LinkEvent } from '../../../../../machines/streams/link.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { countIn, isTrue } from '../../../stanzas/acknowledgements.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import { Acknowledgements } from '../acknowledgements.ts';
import type { CountedStream } from '../acknowledgements.ts';

/** What the two ends of a link have agreed on. */
export class LinkManagement {
  readonly #kernel: Kernel;
  readonly #stream: CountedStream;
  /** The acknowledgements of the lost stream, until it is resumed or given up. */
  #lost: Acknowledgements | undefined;
  /** The stream's acknowledgements; absent without stream management. */
  counts: Acknowledgements | undefined;
  /** A lost stream was not resumed: the other server may have restarted. */
  hasAbandoned = false;
  #isOffered = false;
  /** `<enable/>` or `<resume/>` is sent, and not answered yet. */
  #isAsking = false;

  /** @param lost the counts of the stream before, if that may be resumed */
  constructor(kernel: Kernel, stream: CountedStream, lost?: Acknowledgements) {
    this.#kernel = kernel;
    this.#stream = stream;
    this.#lost = lost;
  }

  /** Notes what the other server offers. */
  readFeatures(features: Element): void {
    this.#isOffered =
      this.#kernel.config.streamManagement !== false && features.getChild('sm', NS.streamManagement) !== undefined;
  }

  /** The counts that have unacknowledged stanzas: the stream's own, or those of the lost one. */
  get unacknowledged(): Acknowledgements | undefined {
    return this.#lost ?? this.counts;
  }

  /** Whether the other server acknowledges stanzas if it is asked to. */
  get isOffered(): boolean {
    return this.#isOffered;
  }

  /** Sends `<resume/>` once all stanzas of the lost stream are handled, since uncounted ones would be sent again.
   *  Without a lost stream, sends `<enable/>`. */
  request(): void {
    const lost = this.#lost;
    if (lost === undefined) return this.#enable();
    lost.whenHandled(() =>
      this.#ask(
        serialize(
          new Element('resume', { xmlns: NS.streamManagement, previd: lost.id ?? '', h: String(lost.handled) }),
        ),
      ),
    );
  }

  #enable(): void {
    this.#ask(`<enable xmlns="${NS.streamManagement}" resume="true"/>`);
    this.counts = new Acknowledgements(this.#kernel, this.#stream);
  }

  #ask(xml: string): void {
    this.#isAsking = true;
    this.#stream.say(xml);
  }

  /** The stream that was lost is not resumed: what was on its way goes back to the link.
   *  @param h what the other server has handled of it, if it says so */
  abandon(h?: number): void {
    this.hasAbandoned ||= this.#lost !== undefined;
    this.#lost?.release(h);
    this.#lost = undefined;
  }

  /** Handles the end of the stream.
   *  @param isExpected the other server may have something to send over the next one
   *  @returns what the next one is to go on with; without it, what was on its way goes back to the link */
  leave(isExpected: boolean): Acknowledgements | undefined {
    const { counts } = this;
    if (counts?.isWaiting === true && counts.id !== undefined && (isExpected || !counts.isAllAcknowledged))
      return counts;
    counts?.release();
    return undefined;
  }

  /** Reads the other server's answers. One that was not asked for ends the stream: before TLS and the proof, anybody
   *  could have sent it, to be given the unacknowledged stanzas or to have them forgotten.
   *  @returns what they mean to the link, if anything */
  read(element: Element): LinkEvent | undefined {
    const {
      name,
      attrs: { id, resume },
    } = element;
    if (this.counts !== undefined && (name === 'r' || name === 'a')) {
      this.counts.read(element);
      return undefined;
    }
    if (!this.#isAsking) return { type: 'stream.failed' };
    this.#isAsking = false;
    const lost = this.#lost;
    if (lost !== undefined && name === 'resumed') return this.#resume(lost, countIn(element));
    if (lost !== undefined && name === 'failed') {
      this.abandon(countIn(element));
      this.#enable();
      return undefined;
    }
    if (this.counts === undefined || (name !== 'enabled' && name !== 'failed')) return { type: 'stream.failed' };
    if (name === 'enabled') this.counts.confirm(isTrue(resume) ? id : undefined);
    else this.counts = undefined;
    return { type: 'management.agreed' };
  }

  #resume(lost: Acknowledgements, h: number | undefined): LinkEvent {
    if (h === undefined || !lost.isWithin(h)) return { type: 'stream.failed' };
    this.#lost = undefined;
    this.counts = lost;
    lost.resume(this.#stream, h);
    return { type: 'management.agreed' };
  }
}
