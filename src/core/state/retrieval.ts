/** What is kept of a session that fetches its stored messages itself: data. Spec: XEP-0013 §2. Not here: what
 *  is pushed to it (machines/messages/sessions/joining.ts), its requests (features/retrieval). @module */
import type { Ranges } from '../../../machines/messages/ranges.ts';

export interface Retrieval {
  /** The last kept message that its name had had at its first request; 0 for none. */
  lastHad?: number | undefined;
  /** The messages of its last count, headers or fetch, until it purges them. */
  listed?: Ranges | undefined;
  /** The messages of all its requests so far. Its presence brings none of these. */
  shown?: Ranges | undefined;
  /** For each unanswered request, the function that begins it. The first request is at work. */
  readonly requests: (() => void)[];
  /** While that one waits for its client to read, this makes it fail. */
  interrupt?: (() => void) | undefined;
}
