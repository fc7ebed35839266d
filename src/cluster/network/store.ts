/** The store of a node. A request belongs to the incarnation in which it is made, and is refused once that has
 *  ended. @module */
import type { AllOperations, AnyRequest, FullStore } from '../../core/store/operations.ts';
import type { NoteOperations } from '../../core/shards.ts';
import type { AccountLocks } from '../../runtime/account-queue.ts';
import type { KeptDomain } from '../../stores/sqlite/domains.ts';
import { isForNotes } from '../../stores/memory/memory-notes.ts';
import { representable } from '../../stores/postgres/procedures.ts';
import type { Incarnation } from './incarnation.ts';
import { withLock } from './locks.ts';

interface Operations extends AllOperations, NoteOperations {}

/** @internal */
export interface NodeStore extends FullStore, AccountLocks {
  perform<O extends keyof Operations>(
    request: { readonly op: O } & Operations[O]['request'],
  ): Promise<Operations[O]['reply']>;
  domains(): Promise<readonly KeptDomain[]>;
  /** Settles, with the reason, when the node has lost its membership and may not join again. */
  readonly failure: Promise<Error>;
}

/** @param present gives the latest incarnation
 *  @internal */
export function nodeStore(present: () => Incarnation, ending: Pick<NodeStore, 'failure' | 'close'>): NodeStore {
  const perform = (request: { readonly op: string }): Promise<unknown> =>
    isForNotes(request)
      ? present().store.ask(JSON.stringify(request, representable), request.op !== 'note.list')
      : present().store.perform(request as AnyRequest);
  return {
    ...ending,
    keepsArchives: true,
    keepsNodes: true,
    surveysKeys: true,
    perform: perform as NodeStore['perform'],
    domains: () => present().store.domains(),
    withLock: (account, change) => withLock(present(), account, change),
  };
}
