/** Deletes a user's ledger with its messages. A call that is carried out after its timeout names a revision that is
 *  gone, and so takes nothing from a later user of that name. @module */
import type { StoredLedger } from './api.ts';
import type { LogSurroundings } from './log-calls.ts';
import { REFUSED, checkedAnswer, checkedLedger } from './store-answers.ts';
import type { StoreQueue } from './store-queue.ts';
import { EMPTY_LEDGER, neededIn } from './stored-log.ts';

/** @param onRemoved is told what ledger the store has afterwards
 *  @param failed is called instead if a call fails, which is not made again */
export function removeLedger(
  shared: LogSurroundings,
  { name, queue }: { readonly name: string; readonly queue: StoreQueue },
  onRemoved: (ledger: StoredLedger | undefined) => void,
  failed: (error: unknown) => void,
): void {
  const { store } = shared;
  const tried = new Set<string | undefined>();
  const load = (): void =>
    queue.add({ method: 'loadLedger', begin: () => store.loadLedger(name), done: remove, failed });
  function remove(present: StoredLedger | undefined): void {
    const previous = checkedLedger(present)?.revision;
    if (tried.has(previous)) throw new Error(REFUSED);
    tried.add(previous);
    // The store would take a first save that is still under way, unless some ledger stays.
    const ledger = queue.hasOverdue ? { ...EMPTY_LEDGER, revision: shared.nextId() } : undefined;
    if (previous === undefined && ledger === undefined) return onRemoved(ledger);
    const change = { previous, ledger, texts: [], removed: neededIn(present).ranges, expiring: [] };
    const done = (isSaved: boolean): void => (checkedAnswer(isSaved) ? onRemoved(ledger) : load());
    queue.add({ method: 'saveLedger', begin: () => store.saveLedger(name, change), done, failed });
  }
  load();
}
