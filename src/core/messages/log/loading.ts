/** Brings an account's log into memory for a login. Until then the store gives out its positions, so no message may
 *  pass while the ledger is on its way. Spec: DESIGN D33. Not here: when it leaves (accounts/account.ts). @module */
import type { LoadedLedger } from '../../../../machines/inbox/needs.ts';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { release } from '../../accounts/account.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { Account } from '../../state/resources.ts';
import type { Task } from '../../store/task.ts';

const EMPTY: LoadedLedger = { head: 0, open: [], aside: [], had: [], events: [], invitations: [] };

/** @param account the caller has acquired it
 *  @throws StoreFailure */
export function* loadLog(kernel: Kernel, account: Account): Task {
  if (account.log !== undefined) return;
  yield* kernel.until((done, failed) => {
    const arrivals = (account.arrivals ??= []);
    if (arrivals.push((isLoaded) => (isLoaded ? done() : failed())) > 1) return;
    const end = (ledger?: LoadedLedger | null): void => {
      if (ledger !== undefined) account.log = kernel.inboxes.createLog(account, ledger ?? EMPTY);
      account.arrivals = undefined;
      account.users += 1;
      for (const goOn of arrivals) goOn(ledger !== undefined);
      release(kernel, account);
    };
    kernel.ask({ op: 'inbox.load', account: account.jid }, end, end);
  });
}

/** The wait of a message that can't be given a position yet: its ledger is being loaded, or a step is running. */
export function untilOpen(kernel: Kernel, jid: BareJid): Task | undefined {
  const account = kernel.accounts.get(jid);
  if (account?.arrivals === undefined && (account?.log === undefined || kernel.steps.account === undefined)) return;
  return kernel.until((done) => (account.arrivals === undefined ? done() : void account.arrivals.push(() => done())));
}
