/** Finds a connection that is dead although something is on its way to it, for the whole server and the stanza host.
 *  TCP probes a silent line, but not one on which data waits to be acknowledged: that one it gives up after a quarter
 *  of an hour. So who was written to and has not been heard of is asked for a sign of life, and given up when none
 *  comes. Who is not written to is not woken. Spec: RFC 6120 §4.6.1, XEP-0198 §4. Not here: the timer, and what is
 *  asked. @module */

/** A connection, to whoever watches it. */
export interface Watched {
  /** Asks the peer for what it must answer.
   *  @returns false when no question is outstanding yet; one that is sent later is told by {@link Pulse.asked}.
   *  Undefined if the transport has a deadline of its own */
  ask(): boolean | undefined;
  /** Whether the peer still has output to read, however long ago that was written. */
  isBehind?(): boolean;
  /** Whether the server itself does not read from the peer, and so can't hear its answer. */
  isPaused?(): boolean;
  /** Sends something for which a proxy between the two counts the line as used. */
  readonly keepOpen?: () => void;
  /** The peer has not answered. */
  giveUp(): void;
}

/** What has been seen of one connection since somebody last looked. */
export class Pulse {
  readonly #watched: Watched;
  #hasSpoken = false;
  #wasHeard = false;
  /** Written to, and not heard of since. */
  #isOwed = false;
  /** An `<r/>` was sent, and its `<a/>` has not come. */
  #owesAck = false;
  #owedSince: number | undefined;
  /** When a question was last called for, and since when one has been outstanding. */
  #triedAt: number | undefined;
  #askedAt: number | undefined;
  #spokenAt: number;

  constructor(watched: Watched, now: number) {
    this.#watched = watched;
    this.#spokenAt = now;
  }

  /** Something was read. */
  heard(): void {
    this.#wasHeard = true;
    this.#isOwed = false;
  }

  /** What was read earlier is still being worked on. The peer can't be heard meanwhile, but that input is no answer
   *  to what has been written since. */
  busy(): void {
    this.#wasHeard = true;
  }

  /** Something was written. */
  spoke(): void {
    this.#hasSpoken = true;
    this.#isOwed = true;
  }

  /** Notes that `<r/>` was written. It serves as the liveness check until `<a/>` comes, since no second one may be
   *  sent. */
  ackRequested(): void {
    this.#owesAck = true;
  }

  acknowledged(): void {
    this.#owesAck = false;
  }

  /** The question that was called for has been sent: in a cluster it comes from another process, a moment later. */
  asked(): void {
    this.#askedAt ??= this.#triedAt;
  }

  /** Records `now` as the time of all reads and writes since the last call. Unlike {@link look}, it sends nothing. */
  note(now: number): void {
    if (this.#wasHeard || this.#watched.isPaused?.() === true) {
      this.#owedSince = this.#triedAt = this.#askedAt = undefined;
    }
    if (this.#hasSpoken) this.#spokenAt = now;
    this.#wasHeard = this.#hasSpoken = false;
    if (this.#isOwed || this.#owesAck || this.#watched.isBehind?.() === true) this.#owedSince ??= now;
  }

  /** The time at which the peer is to be asked or given up, as of the last {@link note}; Infinity if it owes
   *  nothing. */
  dueAt({ silenceMs, answerMs }: LivenessTimes): number {
    return this.#askedAt === undefined ? (this.#owedSince ?? Infinity) + silenceMs : this.#askedAt + answerMs;
  }

  /** Does what is due. Times are those of the looks, so that nothing has to be timed as it goes by. */
  look(now: number, { silenceMs, answerMs, keepOpenMs }: LivenessTimes): void {
    this.note(now);
    if (this.#askedAt !== undefined) {
      if (now - this.#askedAt < answerMs) return;
      this.#askedAt = Infinity;
      this.#watched.giveUp();
    } else if (this.#owedSince !== undefined && now - this.#owedSince >= silenceMs) {
      this.#triedAt = now;
      const isAsked = this.#watched.ask();
      if (isAsked === true || (isAsked === false && this.#owesAck)) this.#askedAt = now;
      else this.#owedSince = now;
    } else if (this.#watched.keepOpen !== undefined && now - this.#spokenAt >= keepOpenMs) {
      this.#watched.keepOpen();
      this.spoke();
    }
  }
}

/** Milliseconds. */
export interface LivenessTimes {
  /** How long somebody who was written to may be silent before it is asked. */
  readonly silenceMs: number;
  /** How long it may take to answer. */
  readonly answerMs: number;
  /** How long nothing may be written to a WebSocket. */
  readonly keepOpenMs: number;
}
