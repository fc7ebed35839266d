/** Advances the machine of a message. Nothing is decided here: an event that calls for a decision only gives the
 *  message a turn. Spec: RFC 6120 §10.1, DESIGN D10, D11. Not here: the turns (turns.ts), the invariants
 *  (account-inbox.ts). @module */
import type { InboxEvent } from '../inbox.ts';
import { stepInbox } from '../inbox.ts';
import type { InboxStep } from '../entry.ts';
import { hold, placeAmongHeld, schedule, scheduleNext, schedulePostponed } from '../order/held.ts';
import type { Copy, Entry, Host } from '../host.ts';
import { mayComeBack } from '../order/orphaned-entries.ts';
import { memoized } from '../../engine/memoized-step.ts';
import { setAside } from '../stored.ts';

const stepEntry = memoized(stepInbox);

/** Advances a message by one event.
 *  @param copy the one that the event is about
 *  @returns the effects; those of `turn.begun` are left to the caller */
export function advanceEntry(host: Host, entry: Entry, event: InboxEvent, copy?: Copy): InboxStep['effects'] {
  const { account } = entry;
  const { inbox } = account;
  host.steps.assertRunning(account);
  entry.name ??= `${account.jid} ${entry.position}`;
  const step = host.transit('inbox', entry.name, stepEntry, entry.state, event);
  const wasAwaited = inbox.hasOrphans && mayComeBack(entry) && entry.neededBy === 'next-session';
  inbox.apply(entry, event, step, copy);
  for (const { type } of step.effects) {
    if (type === 'requeue') requeue(host, entry);
    else if (type === 'setAside' && !entry.isNeverStored) setAside(host, entry);
  }
  if (event.type === 'store.asked') placeAmongHeld(entry);
  if (wasAwaited) scheduleNext(host, entry);
  const mayRelease = inbox.hasOrphans && (entry.isSettled || entry.neededBy === 'nobody');
  if (wasAwaited || mayRelease || entry.isPostponed) schedulePostponed(host, entry);
  if (entry.isSettled) host.ports.left(entry);
  return step.effects;
}

function requeue(host: Host, entry: Entry): void {
  const { account, position, senders, size } = entry;
  if (!account.inbox.waiting.has(entry))
    hold(host, account, { type: 'repeated', position, length: size, senders, entry });
  schedule(host, account);
}

/** A message that is bounced or dropped leaves the inbox. */
export const noteRefused = (host: Host, entry: Entry): undefined =>
  void advanceEntry(host, entry, { type: 'message.refused' });
