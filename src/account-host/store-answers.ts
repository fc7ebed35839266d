/** Names what is wrong with an answer of the embedder's store. The call has then failed. @module */
import { checkEvent } from '../../machines/account/validation.ts';
import { embedderTable } from '../../machines/resource/rules.ts';
import type { StoredLedger } from './api.ts';
import { markTemporary } from './stores/failures.ts';

export const REFUSED = "The store's `saveLedger` has refused the revision that its `loadLedger` gives.";

export function checkedLedger(ledger: StoredLedger | undefined): StoredLedger | undefined {
  if (ledger === undefined) return ledger;
  if (typeof (ledger as StoredLedger | null)?.revision !== 'string')
    throw new TypeError("The store's `loadLedger` must give a ledger with its `revision`, or undefined.");
  checkEvent({ type: 'ledger.loaded', request: 0, ledger }, embedderTable);
  return ledger;
}

/** No message is at fault for a wrong answer, and the store may have made the change. */
export function checkedAnswer(isSaved: unknown): boolean {
  if (typeof isSaved === 'boolean') return isSaved;
  throw markTemporary(new TypeError("The store's `saveLedger` must answer true or false."));
}

export function checkedSequence(sequence: unknown): number {
  if (typeof sequence === 'number') return sequence;
  const type = typeof sequence;
  throw new TypeError(`The store's \`readTexts\` gave a sequence of the type ${type}. Convert it with Number().`);
}
