/** Stores one event for the subscribers whose accounts are not in memory, with one request. Each then has the fate that
 *  a message of her own would have. Spec: DESIGN D7, D25. Not here: a subscriber with an inbox (admission.ts).
 *  @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { invariant } from '../support/invariant.ts';
import { BatchedRequests } from '../kernel/batched-requests.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { whenScreenable } from './admission.ts';
import { decisionOf } from './decision.ts';
import { hasBeenStored, refuseUnstored } from './deliver.ts';
import { eventLimitOf, type Kept } from './offline.ts';
import { parseJid, type Jid } from '../stanzas/jid.ts';
import { eventFor, type Publication } from '../stanzas/room-event.ts';
import type { SharedText } from '../store/shared-operations.ts';
import type { StoreRequest } from '../store/store.ts';
import type { Task } from '../store/task.ts';

/** @param deliver gives the event to a subscriber whose privacy lists have been loaded
 *  @returns the function that stores the event for some subscribers */
export function absentStorer(
  kernel: Kernel,
  publication: Publication,
  text: SharedText,
  deliver: (to: Jid) => Task | undefined,
): (accounts: BareJid[]) => Task {
  const settle = (account: BareJid, outcome: Kept): Task | undefined => {
    const [to, event] = [jidOf(account), eventFor(publication, account)];
    if (outcome === 'stored') return hasBeenStored(kernel, event, to);
    if (outcome === 'guarded') return whenScreenable(kernel, event, to, () => deliver(to));
    return refuseUnstored(kernel, event, to, outcome);
  };
  const terms = { ...text, at: kernel.at, limit: eventLimitOf(kernel).limit };
  const batches = new BatchedRequests<BareJid, readonly Kept[], unknown>(kernel, {
    requestOf: (accounts): StoreRequest => ({ op: 'offline.share', ...terms, accounts }),
    settle: (accounts, outcomes) =>
      kernel.all(
        accounts.map((account, index) => settle(account, outcomes?.[index] ?? 'failed')).filter((task) => !!task),
      ),
  });
  return function* (accounts) {
    for (const account of accounts) {
      kernel.observers.onDecision?.(
        decisionOf(kernel, eventFor(publication, account), jidOf(account), { reach: 'store' }),
      );
      kernel.inboxes.kept += 1;
    }
    yield* batches.ask(accounts);
  };
}

function jidOf(account: BareJid): Jid {
  const jid = parseJid(account);
  invariant(jid !== undefined, 'a subscriber has an address');
  return jid;
}
