/** What the core does when a step of a log has ended. Spec: RFC 6120 §13.12, DESIGN D33. @module */
import { noteLog } from '../../../machines/account/advance.ts';
import type { Inbox } from '../../../machines/inbox/state.ts';
import { letGo } from '../accounts/account.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Account, Resource } from '../state/resources.ts';

/** The characters that may wait for one session, and for all of a core before senders are slowed down. */
const MOST_UNSENT = 4_194_304;
const MOST_UNSENT_IN_ALL = 67_108_864;

export function afterStep(kernel: Kernel, account: Account): void {
  const log = account.log as Inbox;
  if (account.hasReceivedStored) {
    account.hasReceivedStored = false;
    kernel.modules.storedReceived?.(account, false);
  }
  limitUnsent(kernel, account, log);
  const isWanted = log.readers.length === 0 || account.awaitedTexts > 0 || !kernel.shutdown.hasTag('serving');
  if (isWanted && log.ledger.hasTag('changed')) noteLog(kernel, account, { type: 'save.wanted' });
  else if (log.readers.length === 0) kernel.steps.defer(() => letGo(kernel, account));
}

/** Ends a session for which too much waits, and reads later from senders while too much waits for all. A session that
 *  waits for the store, and not for its client, may have twice as much. */
function limitUnsent(kernel: Kernel, account: Account, { readers, texts }: Inbox): void {
  const { inboxes } = kernel;
  const before = account.unsentLength;
  account.unsentLength = 0;
  const awaitsStore = (): boolean => texts.hasTag('asked') || account.resources.values().some(({ awaited }) => awaited);
  for (const { session, unsentSize } of readers) {
    account.unsentLength += unsentSize;
    if (!session.isDraining && unsentSize > MOST_UNSENT && (unsentSize > 2 * MOST_UNSENT || !awaitsStore()))
      kernel.dismiss(session as Resource, { condition: 'resource-constraint', text: 'Too much waits to be read' });
  }
  inboxes.unsentLength += account.unsentLength - before;
  if (account.unsentLength > before && inboxes.unsentLength > MOST_UNSENT_IN_ALL) kernel.throttle(true);
  else if (account.unsentLength < before && inboxes.unsentLength <= MOST_UNSENT_IN_ALL / 2) kernel.throttle(false);
}
