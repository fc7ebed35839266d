/** The rules about the counts of stream management that the core and `createStreamManagement` share. Spec: XEP-0198 §4,
 *  §5. Not here: what was written and is not acknowledged (outbox.ts), the states (acknowledged.ts). @module */

/** The value at which a count wraps to 0 (XEP-0198 §4). */
export const MODULUS = 4_294_967_296;

/** The count in an attribute `h`; undefined if it is not a valid one. */
export const parseCount = (h = ''): number | undefined =>
  /^\d{1,10}$/.test(h) && Number(h) < MODULUS ? Number(h) : undefined;

/** How long a client waits at most for a count that the store holds up: a low count is better than a late one. */
export const COUNT_PATIENCE_MS = 5_000;

/** How much a client may leave unacknowledged. */
export interface QueueLimits {
  /** In characters: four times as many for a while, if it goes on acknowledging. */
  readonly queue: number;
  /** Milliseconds in which it has to acknowledge something when there are more. */
  readonly patience: number;
}

export const defaultQueueLimits: QueueLimits = { queue: 4_194_304, patience: 60_000 };

/** Whether more waits than may. Much may be on its way to a client that has just come, which is too much only if none
 *  of it arrives.
 *  @param outbox `length` in characters, and when something was last acknowledged, or all was */
export const isTooLong = (
  { length, movedAt, isDetached }: { readonly length: number; readonly movedAt: number; readonly isDetached: boolean },
  now: number,
  { queue, patience }: QueueLimits,
): boolean => length > queue && (isDetached || length > 4 * queue || now - movedAt > patience);

/** A session that has ended while its client was away, and how many stanzas of the client were handled. */
export interface EndedCount {
  readonly id: string;
  readonly h: number;
  /** When, in milliseconds since the epoch. */
  readonly at: number;
}

/** The most ended sessions that are remembered per account, and for how many milliseconds. */
const MOST_ENDED = 10;
const LONGEST_ENDED_MS = 172_800_000;

export const isRemembered = ({ at }: EndedCount, now: number): boolean => at > now - LONGEST_ENDED_MS;

/** Those of an account's counts that are kept, given the oldest first. */
export const keptCounts = (all: readonly EndedCount[], now: number): EndedCount[] =>
  all.filter((each) => isRemembered(each, now)).slice(-MOST_ENDED);

/** The `h` for the `<failed/>` that answers a `<resume/>`; undefined if the session is not remembered. */
export const countOfEnded = (all: readonly EndedCount[], id: string, now: number): number | undefined =>
  all.find((each) => each.id === id && isRemembered(each, now))?.h;
