/** The devices of an account that a conversation can wake. @module */
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { notifierOf } from '../features/push/module.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { StoreFailure } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';

/** The names of those with a push service.
 *  @throws StoreFailure */
export function* devicesOf(kernel: Kernel, account: BareJid): Task<readonly string[]> {
  const push = notifierOf(kernel);
  if (push?.mayHave(account) !== true) return [];
  const devices = yield* kernel.until<readonly string[] | undefined>((done) => push.devicesOf(account, done));
  if (devices === undefined) throw new StoreFailure();
  return devices;
}
