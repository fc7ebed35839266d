/** What an end of a stream does around its counts: what it counts, what it tells the other when they meet again, and
 *  what it makes of the orders of its machine. Spec: XEP-0198 §4, §5. Not here: ends that do it wrong (wrong-ends.ts).
 *  @module */
import { isWithin } from '../../../machines/resource/acknowledged.ts';
import type { AcknowledgedContext } from '../../../machines/resource/acknowledged.ts';

/** Stanzas are known by their numbers, in the order in which they were written. */
export interface Habits {
  /** Whether the other end may come back with this count. */
  readonly admits: (counts: AcknowledgedContext, h: number) => boolean;
  /** The count with which it comes back itself. */
  readonly tells: (counts: AcknowledgedContext) => number;
  /** What it sends again.
   *  @param left what is not acknowledged
   *  @param had what the other end has just acknowledged by coming back */
  readonly repeats: (left: readonly number[], had: readonly number[]) => readonly number[];
  /** What of the rest it deals out when the session is given up. */
  readonly dealsOut: (left: readonly number[]) => readonly number[];
  /** Whether `<r/>` counts as a stanza. */
  readonly countsRequests: boolean;
  /** Whether a stanza counts that was read from a lost stream, and is thrown away. */
  readonly countsThrownAway: boolean;
  /** Whether it asks behind every stanza, whatever its machine says. */
  readonly asksAlways: boolean;
  /** Whether it asks for what was written last, when nothing follows. */
  readonly hasTimer: boolean;
}

/** As the core does it. */
export const honest: Habits = {
  admits: isWithin,
  tells: ({ handled }) => handled,
  repeats: (left) => left,
  dealsOut: (left) => left,
  countsRequests: false,
  countsThrownAway: false,
  asksAlways: false,
  hasTimer: true,
};
