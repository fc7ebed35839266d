/** How long one turn of the event loop works on what has come in, and how the connections share that: who sends much
 *  waits for itself, and others for a few milliseconds. Spec: RFC 6120 §13.12, XEP-0205 §4. Not here: what a connection
 *  does with its share (intake.ts). @module */
import { systemClock } from '../clock.ts';
import type { Clock } from '../clock.ts';
import { spend } from '../rate.ts';

/** Milliseconds of one turn for what comes in, and as many again at the most for what has waited. */
export const turnMs = 5;
/** Milliseconds that one connection has at a time. */
export const shareMs = 0.5;
/** Who works for less than so many milliseconds a second waits for nobody who works for more. */
const little = { perSecond: 50, burstMs: 0 };

/** Something that works piece by piece. */
export interface Sharer {
  /** Until when the time that it has had is more than a little; `Infinity` for one that is in no hurry. Kept by who
   *  shares the time out. */
  paidUntil: number;
  /** Not authenticated yet: it waits for quiet sessions, however many such connections there are. */
  readonly isLoggingIn?: boolean;
  /** Works until a moment of `performance.now()`, but does one piece at least.
   *  @returns whether something is left that can be done */
  work(until: number): boolean;
}

/** What shares the time out among those who work. */
export interface Sharing {
  now(): number;
  /** Lets somebody work, at once or later. */
  take(sharer: Sharer): void;
}

/** The event loop: a clock in milliseconds that never jumps, and what runs once all that can be read has been read. */
export type Loop = Pick<Clock, 'now' | 'afterReading'>;

/** The time of a turn, shared.
 *  @example
 *  const shares = new Shares();
 *  shares.take(connection); // connection.work(…), at once or in a later turn */
export class Shares implements Sharing {
  readonly #loop: Loop;
  /** Those that wait, in their order: who has had little time, who logs in, and the others. */
  readonly #lines = [new Set<Sharer>(), new Set<Sharer>(), new Set<Sharer>()] as const;
  /** When the first in this turn had something to do. */
  #began: number | undefined;
  #isGoingOn = false;

  constructor(loop: Loop = systemClock) {
    this.#loop = loop;
  }

  now(): number {
    return this.#loop.now();
  }

  /** Lets somebody work: at once while the turn has time and it has not waited already, or else when its turn comes. */
  take(sharer: Sharer): void {
    if (this.#lines.some((line) => line.has(sharer))) return;
    const now = this.now();
    this.#began ??= now;
    // First, so that the rest of a burst comes before the commit and the writes that its beginning asks for.
    this.#goOnSoon();
    if (now - this.#began >= turnMs) this.#wait(sharer, now);
    else this.#work(sharer, now);
  }

  #wait(sharer: Sharer, now: number): void {
    const [quiet, loggingIn, busy] = this.#lines;
    if (sharer.isLoggingIn === true) loggingIn.add(sharer);
    else (sharer.paidUntil <= now ? quiet : busy).add(sharer);
  }

  /** Whoever has had its share stands at the end of the line. */
  #work(sharer: Sharer, now: number): void {
    const isLeft = sharer.work(now + shareMs);
    const after = this.now();
    sharer.paidUntil = spend(sharer.paidUntil, now, after - now, little);
    if (isLeft) this.#wait(sharer, after);
  }

  /** Others that have something to read come first in the next turn: their sockets are looked at before those that wait
   *  go on. */
  #goOnSoon(): void {
    if (this.#isGoingOn) return;
    this.#isGoingOn = true;
    this.#loop.afterReading(() => this.#goOn());
  }

  #goOn(): void {
    this.#isGoingOn = false;
    const end = this.now() + turnMs;
    for (const line of this.#lines) this.#workAlong(line, end);
    // What is written before the next turn is none of its time.
    this.#began = undefined;
    if (this.#lines.some(({ size }) => size > 0)) this.#goOnSoon();
  }

  /** One of each line works at least. */
  #workAlong(line: Set<Sharer>, end: number): void {
    for (const sharer of line) {
      line.delete(sharer);
      const now = this.now();
      this.#work(sharer, now);
      if (now >= end) break;
    }
  }
}
