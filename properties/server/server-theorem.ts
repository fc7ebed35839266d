/** A theorem as it is put to a server, and the name of what a server is judged by. Not here: the theorems (profile.ts,
 *  elsewhere.ts). @module */
import type { History } from '../arbitrary/history.ts';
import type { Theorem } from '../theorem.ts';

/** The name of a profile. */
export type ProfileName = 'rfc6121' | 'strict';

/** A theorem as it is put to a server. It has no histories of its own: each one is played for all. */
export interface ServerTheorem extends Omit<Theorem, 'given' | 'bounds'> {
  /** Whether a history is one that it speaks of; all are unless given. */
  readonly speaksOf?: (history: History) => boolean;
}
