/** Acknowledgements from a server that has no stream management: a server works on a stream in order, so any answer to
 *  a ping shows that it has all before the ping. Spec: XEP-0199 §4.3, RFC 6120 §10.1. Not here: the counting, which is
 *  that of stream management (acknowledgements.ts). @module */
import { Element } from 'ltx';
import type { StreamId } from '../../../input.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { MODULUS, requestXml } from '../../../stanzas/acknowledgements.ts';
import { pingXml } from '../../../stanzas/ping.ts';
import { Acknowledgements } from '../acknowledgements.ts';
import type { CountedStream } from '../acknowledgements.ts';
import type { Answers } from '../answers.ts';
import type { Pair } from '../dialback.ts';
import type { OutboundStanza, Sender } from '../outbound-stanza.ts';

/** The slowest reading that is allowed for, in characters a millisecond. Prosody's default limit is 30. */
const SLOWEST_RATE = 10;

/** The link whose stanzas are counted. */
export interface PingedLink extends Pair {
  readonly isUp: boolean;
  /** Closes its stream in order. */
  close(): void;
}

/** The stanzas that one link has sent over one such stream. */
export class LinkPings implements CountedStream {
  readonly id: StreamId;
  readonly counts: Acknowledgements;
  readonly #kernel: Kernel;
  readonly #answers: Answers;
  readonly #link: PingedLink;
  readonly #stream: CountedStream;
  #sent = 0;
  /** The characters that were sent since the last ping. */
  #length = 0;
  #stopExpecting: (() => void) | undefined;
  #isFinishing = false;

  constructor(kernel: Kernel, answers: Answers, link: PingedLink, stream: CountedStream) {
    // Several links may share a stream that the other server has opened.
    this.id = `${stream.id} ${link.from} ${link.to}`;
    this.#kernel = kernel;
    this.#answers = answers;
    this.#link = link;
    this.#stream = stream;
    this.counts = new Acknowledgements(kernel, this);
  }

  /** Keeps a sent stanza until a ping behind it is answered. */
  track(outbound: OutboundStanza, sender: Sender, length: number): void {
    // Two such servers would ping each other without end.
    if (isAnswerToServer(outbound.stanza)) return;
    this.#sent = (this.#sent + 1) % MODULUS;
    this.#length += length;
    this.counts.track(outbound, sender, length);
  }

  /** Sends a ping in the place of `<r/>`, and nothing else of stream management. */
  say(xml: string): void {
    if (xml !== requestXml || !this.#link.isUp) return;
    const { from, to } = this.#link;
    const [h, id] = [String(this.#sent), `ack-${this.#stream.id}-${this.#sent}`];
    const timeoutMs = this.#kernel.config.delays.linkTimeout + Math.floor(this.#length / SLOWEST_RATE);
    this.#length = 0;
    this.#stopExpecting = this.#answers.expect({ from, to, id }, () => {
      this.#kernel.cancelTimer(this.#timer);
      this.counts.read(new Element('a', { h }));
      if (this.#isFinishing) this.#askOrClose();
    });
    this.#kernel.startTimer(this.#timer, '', () => this.#link.close(), timeoutMs);
    this.#stream.say(pingXml(from, to, id));
  }

  /** Closes the link once all is acknowledged, or after `closeTimeout`. An answer may come over another stream, so it
   *  can't be awaited behind the closing tag. */
  finish(): void {
    if (this.#isFinishing) return;
    this.#isFinishing = true;
    this.#kernel.startTimer(`${this.#timer} last`, 'closeTimeout', () => this.#link.close());
    this.#askOrClose();
  }

  #askOrClose(): void {
    if (this.counts.isAllAcknowledged) this.#link.close();
    else this.counts.ask();
  }

  /** Too much waits for an answer. A link can't close a stream that the other server has opened. */
  fail(): void {
    this.#link.close();
    this.#kernel.peers.get(this.#stream.id)?.dismiss?.('resource-constraint');
  }

  /** The stream is over: what has had no answer goes back to the link. */
  release(): void {
    this.#stopExpecting?.();
    this.#kernel.cancelTimer(this.#timer);
    this.#kernel.cancelTimer(`${this.#timer} last`);
    this.counts.release();
  }

  get #timer(): string {
    return `ping ${this.id}`;
  }
}

const isAnswerToServer = ({ name, attrs: { type, from = '', to = '' } }: Element): boolean =>
  name === 'iq' && (type === 'result' || type === 'error') && !/[@/]/.test(from + to);
