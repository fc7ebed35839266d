/** Changes to an account's stored messages that no sender and no client causes. A log in memory must hear of them,
 *  since it gives out the positions, and counts them against its limit. Spec: DESIGN D25, D33. @module */
import type { Element } from 'ltx';
import { noteLog } from '../../../../machines/account/advance.ts';
import { RangeSet } from '../../../../machines/inbox/range-set.ts';
import type { Ranges } from '../../../../machines/inbox/ranges.ts';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { keepNotice } from '../offline.ts';
import type { Kept } from '../offline.ts';
import { parseJid } from '../../stanzas/jid.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { deliverToLog } from './arrival.ts';
import { untilOpen } from './loading.ts';

/** Keeps a room's notice that events were beyond their limit. */
export function* storeNotice(kernel: Kernel, jid: BareJid, notice: Element): Task<Kept> {
  yield* untilOpen(kernel, jid) ?? [];
  const account = kernel.accounts.get(jid);
  if (account?.log === undefined) return yield* keepNotice(kernel, jid, notice);
  yield* deliverToLog(kernel, account, notice, parseJid(jid) as Jid, { isNotice: true, isAwaited: true }) ?? [];
  return 'stored';
}

/** @throws StoreFailure */
export function* removeStored(kernel: Kernel, jid: BareJid, ranges: Ranges): Task {
  yield* ask({ op: 'offline.remove', account: jid, ranges });
  const account = kernel.accounts.get(jid);
  if (account?.log !== undefined) noteLog(kernel, account, { type: 'texts.lost', positions: new RangeSet(ranges) });
}
