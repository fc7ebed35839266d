/** Messages for an absent account whose privacy lists must be loaded before they can be stored. They wait for one load
 *  together, and go on in their order. Spec: RFC 6120 §10.1, XEP-0016 §2.2. @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { acquire, release } from '../accounts/account.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Account } from '../state/resources.ts';
import { unlessFailed } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { bounceUnstored } from './fate.ts';

/** Decides about a message once the account's privacy lists are at hand, and bounces it if they can't be loaded. */
export function* whenScreenable(kernel: Kernel, message: Element, to: Jid, decide: () => Task | undefined): Task {
  const account = yield* unlessFailed(acquireInOrder(kernel, to.bare));
  if (account === undefined) return bounceUnstored(kernel, message, to);
  try {
    yield* decide() ?? [];
  } finally {
    release(kernel, account);
  }
}

function* acquireInOrder(kernel: Kernel, jid: BareJid): Task<Account> {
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
  return yield* acquire(kernel, jid);
}
