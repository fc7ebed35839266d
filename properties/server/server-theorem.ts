/** A theorem as it is put to a server, and the name of what a server is judged by. Not here: the theorems (profile.ts,
 *  elsewhere.ts). @module */
import type { History } from '../arbitrary/history.ts';
import type { Theorem } from '../theorem.ts';

/** The name of a profile. */
export type ProfileName = 'rfc6121' | 'strict';

/** A theorem as it is put to a server. */
export interface ServerTheorem extends Theorem {
  /** Whether a history is one that it speaks of; all are unless given. */
  readonly speaksOf?: (history: History) => boolean;
}
