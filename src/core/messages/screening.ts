/** Messages for an absent account whose privacy lists must be loaded before they can be stored. They wait for one load
 *  together, and go on in their order. Spec: RFC 6120 §10.1, XEP-0016 §2.2. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { acquire, release } from '../accounts/account.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Task } from '../store/task.ts';

/** Decides about a message once the account's privacy lists are at hand. */
export function* whenScreenable(kernel: Kernel, jid: BareJid, decide: () => Task | undefined): Task {
  // With a load for each message, a later load would find the work done and overtake an earlier one.
  yield* kernel.until((done, failed) => {
    const waiting = kernel.screening.get(jid) ?? [];
    if (waiting.push((isLoaded) => (isLoaded ? done() : failed())) > 1) return;
    const goOn = (isLoaded: boolean): void => {
      kernel.screening.delete(jid);
      for (const each of waiting) each(isLoaded);
    };
    kernel.screening.set(jid, waiting);
    kernel.run(
      acquire(kernel, jid),
      (account) => {
        goOn(true);
        release(kernel, account);
      },
      () => goOn(false),
    );
  });
  const account = yield* acquire(kernel, jid);
  try {
    yield* decide() ?? [];
  } finally {
    release(kernel, account);
  }
}
