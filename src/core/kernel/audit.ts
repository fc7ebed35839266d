/** Reports what administrators do, and the spam reports of users, to the core's observers. @module */
import type { Jid } from '../stanzas/jid.ts';
import type { Kernel } from './kernel.ts';

/** Reports an action. In a cluster the home of the actor does that, because only it knows the actor's connection.
 *  @param targets the accounts, rooms or addresses that the action concerns */
export function audit(kernel: Kernel, actor: Jid, action: string, targets: readonly string[]): void {
  const { home } = kernel;
  const by = actor.full ?? actor.bare;
  if (home?.has(actor) === false) return home.send(home.shardOf(actor), { type: 'admin.audit', by, action, targets });
  const origin = kernel.accounts.get(actor.bare)?.resources.get(actor.resource ?? '')?.stream.origin;
  kernel.onAudit?.({ by, origin, action, targets });
}
