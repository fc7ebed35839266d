/** The fates that a core has reported, and not taken back. @module */
import type { Fate, FollowUp } from '../../../src/core/kernel/observer.ts';

/** A dead socket or a failed login gives back what was written to it, which then needs a new fate. */
export function withdrawFate(fates: Fate[], { event, type, id, from }: FollowUp): void {
  if (event.code !== 'returned' || !event.isFateWithdrawn) return;
  const index = fates.findLastIndex((fate) => fate.type === type && fate.id === id && fate.from === from);
  if (index >= 0) fates.splice(index, 1);
}
