/** What one client is told about its own stanzas: each is counted once it is safe, in their order, and the count goes
 *  out in time. Spec: XEP-0198 §4. Not here: the count itself (machines/resource/acknowledged.ts). @module */
import { COUNT_PATIENCE_MS } from '../../machines/resource/counts.ts';

/** How long a client has to ask for its count, before it gets that unasked. */
const UNASKED_MS = 1_000;

type Input = 'stanza.handled' | 'ack.requested';

interface Stream {
  readonly volunteersCount: boolean;
  now(): number;
  /** Steps the outbox. */
  take(input: Input): void;
  /** Writes `<a/>` with the present count. */
  sendCount(): void;
  /** No stanza waits for the store any more. */
  drained(): void;
  /** @returns a function that cancels the timer */
  startTimer(delayMs: number, run: () => unknown): () => void;
}

export class Answers {
  readonly #stream: Stream;
  /** The client's stanzas and requests that wait until its earlier messages are safe. */
  readonly #pending: { isDue: boolean; readonly type: Input }[] = [];
  /** Present while a request has no answer. */
  #patience: { readonly since: number; readonly cancel: () => void } | undefined;
  /** Present while the client has not had its count. */
  #cancelUnasked: (() => void) | undefined;

  constructor(stream: Stream) {
    this.#stream = stream;
  }

  get isPending(): boolean {
    return this.#pending.length > 0;
  }

  /** @returns the function to call when the stanza is safe */
  accept(): () => void {
    const own = { isDue: false, type: 'stanza.handled' as const };
    this.#pending.push(own);
    return () => {
      own.isDue = true;
      if (this.#pending[0] === own) this.#proceed();
    };
  }

  /** Answers `<r/>`. One that waits too long gets a second answer when the stanzas before it are safe. */
  request(): void {
    if (!this.isPending) return this.#stream.take('ack.requested');
    this.#pending.push({ isDue: true, type: 'ack.requested' });
    // A stream without timers learns only from the next request that one is overdue.
    if (this.#stream.now() - this.#beginPatience() >= COUNT_PATIENCE_MS) this.#stream.sendCount();
  }

  /** The client is being sent its count. */
  noteTold(): void {
    this.#patience?.cancel();
    this.#cancelUnasked?.();
    this.#patience = this.#cancelUnasked = undefined;
  }

  /** The client sends again what `<resumed/>` doesn't count, so that must not be counted later. */
  noteResumed(): void {
    this.#pending.length = 0;
    this.noteTold();
  }

  #proceed(): void {
    const stream = this.#stream;
    let hasAnswered = false;
    for (let next = this.#pending[0]; next?.isDue === true; next = this.#pending[0]) {
      this.#pending.shift();
      if (next.type === 'ack.requested') hasAnswered = true;
      // A library that asks only now and then would send its last stanzas again in its next session.
      else if (stream.volunteersCount) this.#cancelUnasked ??= stream.startTimer(UNASKED_MS, () => stream.sendCount());
      stream.take(next.type);
    }
    if (!this.isPending) stream.drained();
    else if (hasAnswered && this.#pending.some(({ type }) => type === 'ack.requested')) this.#beginPatience();
  }

  /** @returns since when a request has been waiting */
  #beginPatience(): number {
    const stream = this.#stream;
    this.#patience ??= { since: stream.now(), cancel: stream.startTimer(COUNT_PATIENCE_MS, () => stream.sendCount()) };
    return this.#patience.since;
  }
}
