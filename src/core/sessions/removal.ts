/** The removal of an account, whoever asks for it: its user, the operator, or the program around the core. What others
 *  keep of it ends first and what the store keeps of it last, so that a removal that was cut short can be asked for
 *  again. Spec: XEP-0077 §3.2. Not here: the requests for it (features/register.ts, server.ts), what becomes of its
 *  rooms (rooms/forget.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { acquire, release } from '../accounts/account.ts';
import { removeEntries } from '../accounts/group-entries.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { leaveGroups, regroupAll, regroupLater } from '../presence/groups.ts';
import { leaveContacts } from '../presence/subscriptions.ts';
import { forgetPerson } from '../pubsub/nodes.ts';
import type { Account, Resource } from '../state/resources.ts';
import { ask } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { endSessions, partFrom, removed, reportRemoval } from './expel.ts';
import { parseJid } from '../stanzas/jid.ts';
import { fenceAtOthers, liftFence } from '../accounts/removal-fence.ts';
import { recordRemoval } from '../accounts/predecessors.ts';

/** Removes an account. When that is done, and whoever has asked for it is answered, it is to be expelled (expel.ts).
 *  @param requester the session that asks for it, if one does: it goes on until it is answered
 *  @returns false when there is no such account, or it is being removed already */
export function* removeAccount(kernel: Kernel, jid: BareJid, requester?: Resource): Task<boolean> {
  let account: Account | undefined;
  try {
    account = yield* acquire(kernel, jid);
    if (account.isLeaving) return false;
    account.isLeaving = account.exists === true;
    if (account.isLeaving) yield* remove(kernel, account, requester);
    else reportRemoval(kernel, { account: jid, outcome: 'unknown' });
    return account.isLeaving;
  } catch (failure) {
    if (account !== undefined) {
      account.isLeaving = false;
      account.roster = undefined;
      regroupAll(kernel);
      kernel.home?.sendToOthers({ type: 'account.unfence', account: jid });
    }
    reportRemoval(kernel, { account: jid, outcome: 'failed' });
    throw failure;
  } finally {
    if (account !== undefined) release(kernel, account);
  }
}

function* remove(kernel: Kernel, account: Account, requester: Resource | undefined): Task {
  // Nobody acts for the account any more.
  endSessions(kernel, account.jid, removed, requester?.stream);
  leaveGroups(kernel, account.jid);
  yield* fenceAtOthers(kernel, account.jid);
  yield* revokeRights(kernel, account);
  if (kernel.config.storesGroups === true) yield* removeEntries(kernel.config.domain, account.jid);
  account.predecessors = undefined;
  if (kernel.config.recordsRemovals === true) yield* recordRemoval(kernel, account.jid, Math.floor(kernel.at));
  // A home that has opened meanwhile had no fence, and may have granted a right.
  while (yield* fenceAtOthers(kernel, account.jid)) yield* revokeRights(kernel, account);
  yield* ask({ op: 'account.remove', account: account.jid });
  leaveNodes(kernel, account.jid);
}

function* revokeRights(kernel: Kernel, account: Account): Task {
  yield* leaveContacts(kernel, account);
  yield* leaveServices(kernel, account.jid);
  if (kernel.home !== undefined) yield* kernel.home.askOthers({ type: 'account.forget', account: account.jid });
}

/** Removes an account from the services of this home. Each home has rooms; any other service is at one home only. */
function* leaveServices({ services, home }: Kernel, account: BareJid): Task {
  for (const service of services.values()) {
    const jid = parseJid(service.domain);
    if (service.forget !== undefined && (jid === undefined || home?.has(jid) !== false)) yield* service.forget(account);
  }
}

/** Removes an account from the loaded PEP nodes of others; the store does the same for the stored ones. */
function leaveNodes(kernel: Kernel, account: BareJid): void {
  for (const { nodes } of kernel.accounts.values())
    for (const node of nodes?.nodes.values() ?? []) forgetPerson(node, account);
}

/** Forgets an account that another home is about to remove, so that a later write of a node doesn't store its name
 *  again. */
export function* forgetNeighbour(kernel: Kernel, account: BareJid): Task {
  leaveGroups(kernel, account);
  leaveNodes(kernel, account);
  yield* leaveServices(kernel, account);
}

/** Forgets an account once more after another home has removed it, since nodes and groups may have been loaded
 *  meanwhile. */
export function forgetRemovedNeighbour(kernel: Kernel, account: BareJid): void {
  liftFence(kernel, account);
  leaveNodes(kernel, account);
  regroupLater(kernel);
  partFrom(kernel, account);
}
