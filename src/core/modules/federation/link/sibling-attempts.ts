/** When a link to a sibling tries again. Its connection fails only while a home of a cluster moves or is replaced, and
 *  that is no reason to return what waits. Spec: DESIGN D27. Not here: the link (link.ts). @module */
import type { LinkFailure } from '../../../../../machines/streams/link.ts';
import type { LinkCause } from '../../../kernel/link-cause.ts';

/** The pause before each further attempt, in milliseconds. */
export const RETRY_MS = 200;

/** Whether a link whose attempt has failed keeps its queue, and makes another.
 *  @param failures the attempts that have failed in a row, this one included
 *  @param waitMs for how long stanzas may wait for a link */
export function triesAgain(condition: LinkFailure, cause: LinkCause, failures: number, waitMs: number): boolean {
  const isRefused = cause.code === 'stream-error' && cause.condition !== 'system-shutdown';
  return condition === 'remote-server-timeout' && !isRefused && failures * RETRY_MS <= waitMs;
}
