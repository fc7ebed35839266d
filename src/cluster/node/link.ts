/** A reliable link over frames that may be lost, late, doubled or out of order: each envelope arrives once and in
 *  order, as long as both nodes live. Frames are numbered and kept until acknowledged; after a gap all behind it are
 *  sent again. A frame is `number acknowledged text`: the text is a list of envelopes in JSON, behind `.`, or a
 *  part of one that goes on, behind `+`. Number 0 only acknowledges. Not here: who may send frames (the
 *  transport). @module */
import type { Envelope } from './envelope.ts';

/** Limits in UTF-16 code units: of one frame, of the frames in flight, and of the backlog at which senders are
 *  paused. */
const frameLength = 90_000;
const windowLength = 2_000_000;
const congestedLength = 1_000_000;
/** Ticks without an acknowledgement before frames are sent again: at first, and at most. */
const retransmitTicks = { least: 3, most: 12 };

export class Link {
  readonly #envelopes: Envelope[] = [];
  /** The texts that are not acknowledged. The first has the number behind `#acknowledged`; `#sent` of them are under
   *  way. */
  readonly #texts: string[] = [];
  #acknowledged = 0;
  /** The first text continues one that is acknowledged. */
  #beginsAmid = false;
  #sent = 0;
  #length = 0;
  #sentLength = 0;
  #silence = 0;
  #retransmitTicks = retransmitTicks.least;
  #received = 0;
  #partial = '';
  /** The length of the frames received since the last acknowledgement was sent. */
  #owedLength = 0;

  /** The number of unacknowledged frames. */
  get waiting(): number {
    return this.#texts.length;
  }

  get isCongested(): boolean {
    return this.#length > congestedLength;
  }

  /** @returns a function that tells whether the other node has all that was sent until this call */
  sentSoFar(): () => boolean {
    this.#cut();
    const last = this.#acknowledged + this.#texts.length;
    return () => this.#acknowledged >= last;
  }

  /** The envelopes of which the other node has acknowledged no part. */
  unacknowledged(): readonly Envelope[] {
    const wholes = this.#texts
      .map((text) => text.slice(1) + (text.startsWith('.') ? '\n' : ''))
      .join('')
      .split('\n');
    return [
      ...wholes.slice(this.#beginsAmid ? 1 : 0, -1).flatMap((whole) => JSON.parse(whole) as Envelope[]),
      ...this.#envelopes,
    ];
  }

  /** Whether the link needs no ticks. */
  get isIdle(): boolean {
    return this.#envelopes.length + this.#texts.length + this.#owedLength === 0;
  }

  /** @param envelope must not be changed afterwards */
  send(envelope: Envelope): void {
    this.#envelopes.push(envelope);
  }

  /** The frames to be carried now. */
  flush(): readonly string[] {
    this.#cut();
    const frames: string[] = [];
    for (
      let text = this.#texts[this.#sent];
      text !== undefined && this.#sentLength < windowLength;
      text = this.#texts[this.#sent]
    ) {
      this.#sent += 1;
      this.#sentLength += text.length;
      frames.push(this.#frame(this.#acknowledged + this.#sent, text));
    }
    return this.#owedLength >= frameLength ? [this.#frame(0, '.')] : frames;
  }

  /** Makes a delayed acknowledgement due, and retransmits after too long a silence. */
  tick(): void {
    if (this.#owedLength > 0) this.#owedLength = Infinity;
    if (this.#sent === 0 || (this.#silence += 1) < this.#retransmitTicks) return;
    this.#retransmitTicks = Math.min(2 * this.#retransmitTicks, retransmitTicks.most);
    this.#silence = this.#sent = this.#sentLength = 0;
  }

  /** @returns the envelopes that are complete with this frame
   *  @throws Error when the text is no frame */
  receive(frame: string): readonly Envelope[] {
    const [head, number, acknowledged, mark] = /^(\d+) (\d+) ([.+])/.exec(frame) ?? [];
    if (head === undefined) throw new Error("a node has sent a frame that can't be read");
    this.#forget(Number(acknowledged) - this.#acknowledged);
    if (number !== '0') this.#owedLength += frame.length;
    if (Number(number) !== this.#received + 1) return [];
    this.#received += 1;
    const text = this.#partial + frame.slice(head.length);
    this.#partial = mark === '+' ? text : '';
    return mark === '+' ? [] : (JSON.parse(text) as Envelope[]);
  }

  #frame(number: number, text: string): string {
    this.#owedLength = 0;
    return `${number} ${this.#received} ${text}`;
  }

  /** Cuts the envelopes that have gathered into the texts of frames. */
  #cut(): void {
    const whole = this.#envelopes.length === 0 ? '' : JSON.stringify(this.#envelopes.splice(0));
    for (let from = 0; from < whole.length;) {
      const isAmidPair = (whole.codePointAt(from + frameLength - 1) ?? 0) > 0xffff;
      const to = from + frameLength + (isAmidPair ? 1 : 0);
      const text = (to < whole.length ? '+' : '.') + whole.slice(from, to);
      this.#texts.push(text);
      this.#length += text.length;
      from = to;
    }
  }

  #forget(count: number): void {
    if (count <= 0 || count > this.#texts.length) return;
    this.#beginsAmid = this.#texts[count - 1]?.startsWith('+') === true;
    const length = this.#texts.splice(0, count).reduce((sum, text) => sum + text.length, 0);
    this.#acknowledged += count;
    this.#length -= length;
    this.#sent = Math.max(0, this.#sent - count);
    this.#sentLength = Math.max(0, this.#sentLength - length);
    this.#silence = 0;
    this.#retransmitTicks = retransmitTicks.least;
  }
}
