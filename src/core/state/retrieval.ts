/** What is kept of a session that fetches its stored messages itself: data. Spec: XEP-0013 §2. Not here: what
 *  is pushed to it (machines/inbox/choice.ts), its requests (features/retrieval). @module */
import type { Ranges } from '../../../machines/inbox/ranges.ts';

export interface Retrieval {
  /** The messages of its last count, headers or fetch, until it purges them. */
  listed?: Ranges | undefined;
  /** For each unanswered request, the function that begins it. The first request is at work. */
  readonly requests: (() => void)[];
  /** While that one waits for its client to read, this makes it fail. */
  interrupt?: (() => void) | undefined;
}
