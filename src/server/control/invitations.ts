/** An operator's operations on invitations, carried out on a store. Not here: the command (../commands/invite.ts), how
 *  invitations are stored (src/core/features/invitations/records.ts). @module */
import { issue, spend } from '../../core/features/invitations/records.ts';
import type { Invitation } from '../../core/features/invitations/records.ts';
import type { Store, StoreRequest } from '../../core/store/store.ts';
import type { Task } from '../../core/store/task.ts';

/** The invitations of a data directory. */
export interface Invitations {
  /** @throws (rejects) with one sentence when the invitation is refused */
  invite(domain: string, invitation: Invitation): Promise<null>;
  /** @returns false when there is no such invitation */
  revoke(domain: string, id: string): Promise<boolean>;
}

/** The invitations of a store. */
export function invitationsOf(store: Store): Invitations {
  async function run<R>(task: Task<R>): Promise<R> {
    let next = task.next();
    while (next.done !== true) next = task.next(await store.perform(next.value as StoreRequest));
    return next.value;
  }
  return {
    async invite(domain, invitation) {
      const refusal = await run(issue(domain, invitation));
      if (refusal !== undefined) throw new Error(refusal.text);
      return null;
    },
    revoke: (domain, id) => run(spend(domain, id)),
  };
}
