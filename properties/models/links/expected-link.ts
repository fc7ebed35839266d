/** The model of one link: its state, and what the other server is to read after each event.
 *  Spec: docs/explanation/federation.md, RFC 6120 §4.4, §10.1, XEP-0198 §4, §5, XEP-0220 §2.1.2. Not here: the dialogue
 *  up to the proof (negotiation.ts), what becomes of each stanza (outbox.ts). @module */
import { wordsOf } from './outbox.ts';
import type { Outbox, Stanza } from './outbox.ts';
import { THEIRS } from './wire.ts';
import type { Wire } from './wire.ts';

/** How long a server waits for the other one's closing tag. */
export const CLOSE_MS = 2_000;

/** The counts of stream management, which outlive a stream that has an `id`. */
export interface Counts {
  /** Stanzas that the other server has acknowledged, and that this one has handled. */
  acknowledged: number;
  handled: number;
  id?: string | undefined;
}

/** A stream of a link. */
export interface LinkedStream {
  readonly wire: Wire;
  /** The other server has opened it. */
  readonly isAdopted: boolean;
  readonly isBidirectional: boolean;
  /** This server has proved its domain, and the other one has not been at fault since. */
  isHeard?: boolean;
  counts?: Counts | undefined;
}

export class ExpectedLink {
  readonly outbox: Outbox;
  /** As in docs/reference/machines/link.md. */
  state = 'idle';
  /** When it began to open, to close, or to wait for the other server's return or its last answer. */
  since = 0;
  stream: LinkedStream | undefined;
  /** Of a lost stream that may be resumed. */
  lost: Counts | undefined;
  /** The streams on which somebody claims the other domain with a key, about which the link is to ask. */
  keys: { readonly claimant: Wire; isAsked: boolean }[] = [];
  /** When it came up, or last sent a stanza. */
  usedAt = 0;
  hasStopped = false;
  readonly clock: { readonly now: number };

  constructor(outbox: Outbox, clock: { readonly now: number }) {
    this.outbox = outbox;
    this.clock = clock;
  }

  get isOpening(): boolean {
    return this.state.startsWith('opening.');
  }

  /** The other server is to read this. */
  send(...words: readonly string[]): void {
    this.stream?.wire.due.push(...words);
  }

  submit(given: Stanza): void {
    const stanza = this.outbox.admit(given);
    if (this.state === 'up' && this.outbox.isOverLimit) {
      if (this.stream?.counts === undefined) this.close();
      else this.abort('resource-constraint');
    }
    if (this.state === 'up' && this.outbox.waiting.length === 0 && !this.outbox.holdsBack(stanza))
      return this.#write(stanza);
    this.outbox.add(stanza);
    if (this.state === 'idle') this.#enter('opening.connecting');
  }

  verify(claimant: Wire): void {
    this.keys.push({ claimant, isAsked: false });
    if (this.state === 'up' || this.state === 'opening.proving') this.askAboutKeys();
    if (this.state === 'idle') this.#enter('opening.connecting');
  }

  askAboutKeys(): void {
    for (const key of this.keys.filter(({ isAsked }) => !isAsked)) {
      key.isAsked = true;
      this.send(`verify ${key.claimant.id}`);
    }
  }

  acknowledge(counts: Counts, count: number): void {
    counts.acknowledged += count;
    this.outbox.acknowledge(count);
    this.drain();
  }

  /** What waits goes out, as far as it needs no acknowledgement first. */
  drain(): void {
    const { waiting } = this.outbox;
    while (this.state === 'up' && waiting[0] !== undefined && !this.outbox.holdsBack(waiting[0]))
      this.#write(waiting.shift() as Stanza);
  }

  /** The lost stream goes on: what has not arrived is sent again, and that is no repetition. */
  resume(stream: LinkedStream, lost: Counts, count: number): void {
    this.acknowledge(lost, count);
    stream.counts = lost;
    stream.wire.due.push(...this.outbox.resend().map(wordsOf));
    this.comeUp(stream, true);
  }

  comeUp(stream: LinkedStream, isResumed = false): void {
    stream.isHeard = true;
    this.stream = stream;
    this.lost = undefined;
    this.state = 'up';
    this.usedAt = this.clock.now;
    this.askAboutKeys();
    if (!isResumed) this.outbox.lose();
    this.outbox.merge();
    this.drain();
    if (this.hasStopped) this.finish();
  }

  /** At a stop, a link that is up closes, unless it first waits for the answer to a ping. */
  finish(): void {
    if (this.stream?.counts === undefined && this.outbox.unacknowledged.length > 0) this.#enter('up');
    else this.close();
  }

  /** This server ends the stream, with a last acknowledgement. A link that has not come up returns all that waits.
   *  @param event which is given as the reason */
  close(event = '', condition = 'remote-server-timeout', error?: string): void {
    const counts = this.stream?.counts;
    if (this.isOpening) this.bounce(event, condition);
    if (counts !== undefined) this.send(`a ${counts.handled}`);
    // A server that stops leaves the stanzas that it has not acknowledged to the other one.
    const isReceiving = counts !== undefined && this.stream?.isBidirectional === true && this.stream.isHeard === true;
    error ??= this.hasStopped && isReceiving ? 'system-shutdown' : undefined;
    this.send(...(error === undefined ? [] : [`error ${error}`]), 'closing tag');
    this.#enter(this.stream === undefined ? 'leaving' : 'closing');
  }

  /** It ends the stream for a fault of the other server, and takes nothing more from it. */
  abort(error = this.stream?.isHeard === true ? 'unsupported-stanza-type' : undefined): void {
    if (this.stream !== undefined) this.stream.isHeard = false;
    this.close('stream.failed', undefined, error);
  }

  /** It answers a stream error with its closing tag alone. */
  hearError(): void {
    if (this.stream !== undefined) this.stream.isHeard = false;
    this.abort();
  }

  bounce(event: string, condition: string): void {
    this.lost = undefined;
    this.outbox.lose();
    this.outbox.bounceAll(condition, { code: 'link-failed', state: this.state, event });
    for (const { claimant } of this.keys.splice(0)) claimant.due.push(`result error ${condition}`);
  }

  /** The other server has sent its closing tag, which acknowledges nothing. */
  hearClosingTag(): void {
    if (this.state !== 'closing') this.close('stream.ended');
    this.send('hang-up');
    this.#enter('leaving');
  }

  /** The connection is gone. A stream is resumed if either side may have something to send again. */
  break(): void {
    const { counts, isBidirectional = false, isAdopted = false } = this.stream ?? {};
    if (this.isOpening) this.bounce('stream.lost', 'remote-server-timeout');
    const isOfUse = isBidirectional || this.outbox.unacknowledged.length > 0;
    if (this.state !== 'up' || counts?.id === undefined || !isOfUse) return this.rest();
    this.lost = counts;
    this.#leave(isAdopted ? 'suspended' : 'opening.connecting');
  }

  /** There is no stream, and none to resume. Whatever is left to do opens another. */
  rest(): void {
    this.lost = undefined;
    this.outbox.lose();
    this.#leave(this.outbox.waiting.length + this.keys.length > 0 ? 'opening.connecting' : 'idle');
  }

  #leave(state: string): void {
    this.stream = undefined;
    for (const key of this.keys) key.isAsked = false;
    this.#enter(state);
  }

  #enter(state: string): void {
    this.state = state;
    this.since = this.clock.now;
  }

  #write(stanza: Stanza): void {
    this.usedAt = this.clock.now;
    this.send(wordsOf(stanza));
    // Pings are not answered with pings.
    if (this.stream?.counts !== undefined || stanza.to !== THEIRS) this.outbox.write(stanza);
  }
}
