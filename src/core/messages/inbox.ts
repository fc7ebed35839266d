/** Runs the machine of each message in an inbox, and carries out its effects. Spec: DESIGN D10, D11. Not here: the
 *  invariants (state/inbox.ts), the receipts of copies (receipts.ts). @module */
import { stepInbox } from '../../../machines/inbox.ts';
import type { InboxEvent } from '../../../machines/inbox.ts';
import { letGo } from '../accounts/account.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { memoized } from '../kernel/memoized-step.ts';
import type { Copy, Entry } from '../state/resources.ts';
import { decideAgain } from './deliver.ts';
import { hold, releaseNext, resume } from './held.ts';
import { offer } from './offer.ts';
import { setAside } from './offline.ts';
import { noteLeft } from './unreceived.ts';

const stepEntry = memoized(stepInbox);

/** Advances a message by one event and carries out what follows.
 *  @param copy the one that the event is about */
export function advanceInbox(kernel: Kernel, entry: Entry, event: InboxEvent, copy?: Copy): void {
  const { account } = entry;
  const step = kernel.transit(
    'inbox',
    (entry.name ??= `${account.jid} ${entry.position}`),
    stepEntry,
    entry.state,
    event,
  );
  const isAwaited = !account.backlog.isEmpty && entry.isAboutToBeAside;
  account.inbox.apply(entry, event, step, copy);
  for (const { type } of step.effects) {
    if (type === 'requeue') requeue(kernel, entry);
    else if (type === 'decideAgain') decideAgain(kernel, entry, entry);
    else if (type === 'offer') offer(kernel, entry);
    else if (type === 'setAside') setAside(kernel, entry);
  }
  if (isAwaited && !account.inbox.awaitsAside(entry.senders)) releaseNext(kernel, entry);
  if (step.state.status !== 'done') return;
  noteLeft(kernel, account.jid, entry.archived);
  letGo(kernel, account);
}

function requeue(kernel: Kernel, entry: Entry): void {
  const { account, position, senders, to, xml } = entry;
  const decide = (): void => void (entry.hasLeft || advanceInbox(kernel, entry, { type: 'turn.begun' }));
  if (!account.backlog.has(entry))
    hold(kernel, account, { position, length: xml.length, senders, to, entry, decide, isRepeated: true });
  resume(kernel, account);
}
