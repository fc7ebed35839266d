/** The creation of an account, whoever asks for it over a stream: its user, or an administrator. Not here: the
 *  operator's (src/server/control/accounts.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Host } from '../kernel/feature.ts';
import { Kernel } from '../kernel/kernel.ts';
import { regroupAll } from '../presence/groups.ts';
import type { Credentials } from '../store/store.ts';
import { ask } from '../store/task.ts';
import type { Task } from '../store/task.ts';

/** Creates an account, and adds it to its shared groups.
 *  @returns false when there is one already */
export function* createAccount(host: Host, account: BareJid, credentials: Credentials): Task<boolean> {
  const isNew = yield* ask({ op: 'account.create', account, credentials });
  if (isNew && host instanceof Kernel) regroupAll(host);
  return isNew;
}
