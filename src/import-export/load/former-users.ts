/** Keeps the names of users whom the export knows, and who get no account. The old server has removed them, so nobody
 *  may register one and pass for the author of their messages. Spec: DESIGN D32. Not here: names in rosters, rooms and
 *  nodes, which a registration finds by itself (src/core/accounts/mentions.ts). @module */
import { readRemovals, storeRemoval } from '../../core/accounts/predecessors.ts';
import { runTask } from '../../core/store/run-task.ts';
import type { Store } from '../../core/store/store.ts';
import type { Collector } from '../collect/collector.ts';
import type { Plan } from './plan.ts';

export async function recordFormerUsers({ users, options }: Collector, plan: Plan, store: Store): Promise<void> {
  // A directory's user may have no data, and so no account yet.
  if (!plan.listsAccounts) return;
  for (const user of new Set([...users, ...plan.accounts.keys()])) {
    if (plan.families.has(user) || (await runTask(store, readRemovals(user))).length > 0) continue;
    await runTask(store, storeRemoval(user, options.now));
  }
}
