/** The store of a node. A request belongs to the incarnation in which it is made, and is refused once that has
 *  ended. @module */
import type { Store } from '../../core/store/store.ts';
import { markBuiltIn } from '../../core/store/contract.ts';
import type { AccountLocks } from '../../runtime/account-queue.ts';
import type { KeptDomain } from '../../stores/sqlite/domains.ts';
import type { Incarnation } from './incarnation.ts';
import { withLock } from './locks.ts';

/** @internal */
export interface NodeStore extends Store, AccountLocks {
  domains(): Promise<readonly KeptDomain[]>;
  problem(): Promise<string | undefined>;
  /** Settles, with the reason, when the node has lost its membership and may not join again. */
  readonly failure: Promise<Error>;
}

/** @param present gives the latest incarnation
 *  @internal */
export function nodeStore(present: () => Incarnation, ending: Pick<NodeStore, 'failure' | 'close'>): NodeStore {
  return markBuiltIn<NodeStore>({
    ...ending,
    perform: (request) => present().store.perform(request),
    domains: () => present().store.domains(),
    problem: () => present().store.problem(),
    withLock: (account, change) => withLock(present(), account, change),
  });
}
