/** The store of a node. A request belongs to the incarnation in which it is made, and is refused once that has
 *  ended. @module */
import { builtIn } from '../../core/store/capabilities.ts';
import type { FullStore } from '../../core/store/operations.ts';
import type { AccountLocks } from '../../runtime/account-queue.ts';
import type { KeptDomain } from '../../stores/sqlite/domains.ts';
import type { KnownOperations } from '../../stores/operations.ts';
import type { Incarnation } from './incarnation.ts';
import { withLock } from './locks.ts';

/** @internal */
export interface NodeStore extends FullStore, AccountLocks {
  readonly keepsRecoveryNotes: true;
  perform<O extends keyof KnownOperations>(
    request: { readonly op: O } & KnownOperations[O]['request'],
  ): Promise<KnownOperations[O]['reply']>;
  domains(): Promise<readonly KeptDomain[]>;
  problem(): Promise<string | undefined>;
  /** Settles, with the reason, when the node has lost its membership and may not join again. */
  readonly failure: Promise<Error>;
}

/** @param present gives the latest incarnation
 *  @internal */
export function nodeStore(present: () => Incarnation, ending: Pick<NodeStore, 'failure' | 'close'>): NodeStore {
  return builtIn({
    ...ending,
    perform: (request) => present().store.perform(request),
    domains: () => present().store.domains(),
    problem: () => present().store.problem(),
    withLock: (account, change) => withLock(present(), account, change),
  });
}
