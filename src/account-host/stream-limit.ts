/** When too much is unacknowledged on a stream of `createStreamManagement`. Spec: XEP-0198 §4. Not here: the rule for
 *  characters (machines/resource/counts.ts), the limit on messages (`queueLimit` of the accounts). @module */
import { defaultQueueLimits, isTooLong } from '../../machines/resource/counts.ts';
import type { QueueLimits } from '../../machines/resource/counts.ts';

export class StreamLimit {
  /** The characters that are unacknowledged, and when something was last acknowledged, or all was. */
  length = 0;
  movedAt = 0;
  /** The stream doesn't hear when its socket is lost. */
  readonly isDetached = false;
  readonly #stanzas: number;
  readonly #limits: QueueLimits;
  /** From so many stanzas on, their characters count. */
  readonly #threshold: number;
  /** How many answers to the client's requests were written, and how many of them its last count may lack. */
  #answers = 0;
  #leftOut = 0;
  #isReached = false;

  /** @param characters undefined leaves them unbounded while fewer than `stanzas` are unacknowledged */
  constructor(stanzas: number, characters: number | undefined) {
    this.#stanzas = stanzas;
    this.#limits = { ...defaultQueueLimits, queue: characters ?? defaultQueueLimits.queue };
    this.#threshold = characters === undefined ? stanzas : 0;
  }

  /** @param count of the unacknowledged stanzas, with this one
   *  @returns whether this stanza is the one that reaches the limit */
  noteWritten(xml: string, isAnswer: boolean, count: number, now: number): boolean {
    const wasReached = this.#isReached;
    if (this.length === 0) this.movedAt = now;
    this.length += xml.length;
    if (isAnswer) this.#answers += 1;
    this.#isReached =
      count - this.#leftOut >= this.#stanzas || (count >= this.#threshold && isTooLong(this, now, this.#limits));
    return this.#isReached && !wasReached;
  }

  noteSettled(stanzas: readonly { readonly xml: string }[], now: number): void {
    for (const { xml } of stanzas) this.length -= xml.length;
    this.movedAt = now;
  }

  /** `@xmpp/client` never counts the answers to its requests, so they count only by their characters.
   *  @param count of the stanzas that the client's acknowledgement has left */
  noteCount(count: number): void {
    this.#leftOut = Math.min(this.#answers, count);
  }
}
