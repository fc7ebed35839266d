/** The streams whose reading is paused, with the reasons. Reading resumes when no reason is left. Spec: RFC
 *  6120 §13.12. Not here: what is too much, which those say who ask for it. @module */
import type { Effect } from '../effect.ts';
import type { StreamId } from '../input.ts';

/** The reason for a pause. `backlog`: too much of the stream's input waits. `held`: too much is held for all accounts
 *  together, and the stream has added to it. */
export type Pause = 'backlog' | 'held';

export class Reading {
  readonly #paused = new Map<StreamId, Set<Pause>>();

  /** @returns the effects that follow */
  pause(stream: StreamId, why: Pause): readonly Effect[] {
    const reasons = this.#paused.get(stream);
    if (reasons !== undefined) {
      reasons.add(why);
      return [];
    }
    this.#paused.set(stream, new Set([why]));
    return [{ type: 'pause', stream }];
  }

  resume(stream: StreamId, why: Pause): readonly Effect[] {
    const reasons = this.#paused.get(stream);
    if (reasons?.delete(why) !== true || reasons.size > 0) return [];
    this.#paused.delete(stream);
    return [{ type: 'resume', stream }];
  }

  /** Forgets a stream that has ended. */
  forget(stream: StreamId): void {
    this.#paused.delete(stream);
  }

  /** The streams that are paused for a reason. */
  pausedFor(why: Pause): readonly StreamId[] {
    return [...this.#paused].filter(([, reasons]) => reasons.has(why)).map(([stream]) => stream);
  }
}
