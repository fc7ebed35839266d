/** Runs an account's scheduled work, and gives each unblocked item of its backlog a turn, in order of position. The
 *  files that this one calls only schedule further work, so a turn never begins inside another. Spec: RFC 6120 §10.1,
 *  DESIGN D10, D11, D12; decision 0045. Not here: the invariants (account-inbox.ts), what a turn decides (decide.ts,
 *  offer.ts). @module */
import { decide, decideAgain } from '../routing/decide.ts';
import { advanceEntry } from '../routing/entries.ts';
import { schedule, unhold, writeHeld } from './held.ts';
import { setAsideOldest } from './storing.ts';
import type { Account, Copy, HeldMessage, HeldStanza, Host } from '../host.ts';
import { invariant } from '../../engine/invariant.ts';
import { catchUp, offer } from '../routing/offer.ts';
import { removeAcknowledged } from '../offline/removals.ts';
import { takesStored } from '../stored.ts';

/** Runs an account's scheduled work until none is left. Called at the end of a step, and earlier if the step's next
 *  effect must not overtake the messages. */
export function runDueWork(host: Host, account: Account): void {
  const { inboxes, ports } = host;
  host.steps.assertRunning(account);
  invariant(!inboxes.isReleasing, 'a turn ends before the next one begins');
  for (let due = inboxes.due.get(account); due !== undefined; due = inboxes.due.get(account)) {
    for (const session of due.toRemove?.keys() ?? []) removeAcknowledged(host, session);
    inboxes.due.delete(account);
    due.toCatchUp?.forEach((session) => takesStored(session) && catchUp(host, session, true));
    due.toAsk?.forEach((session) => ports.askSocket(session));
    if (due.hasTurn) releaseBacklog(host, account);
    due.toSetAside?.forEach((sender) => setAsideOldest(host, account, sender));
  }
}

/** Passes over the backlog until nothing more can be released. An item that must still wait keeps its position. */
function releaseBacklog(host: Host, account: Account): void {
  const [{ inbox }, { inboxes, ports }] = [account, host];
  const due = inboxes.dueIn(account);
  let slice = ports.limits.slice;
  const visit = (held: HeldMessage | HeldStanza): void => {
    if (isBlocked(held)) return;
    if (held.type === 'repeated' && (slice -= 1) < 0) awaitSlice(host, account);
    else takeTurn(host, account, held);
  };
  inboxes.isReleasing = true;
  try {
    do {
      due.hasTurn = false;
      inbox.waiting.pass(visit, () => inbox.awaitsSlice);
    } while (due.hasTurn);
  } finally {
    inboxes.isReleasing = false;
  }
  if (!inbox.awaitsSlice && inboxes.heldLength <= ports.limits.allHeld / 2) ports.throttle(false);
}

/** Whether a stanza must stay held. Those of a draining session are released, so that their messages are rerouted
 *  before newer ones. */
const isBlocked = (held: HeldMessage | HeldStanza): boolean =>
  held.type === 'stanza' && !held.session.isDraining && (held.session.isHeldBack || followsUndecided(held));

/** Whether a held copy follows a message of its sender that waits for a new decision. That one may still go to the same
 *  session, and would then be late (RFC 6120 §10.1). */
function followsUndecided({ parcel }: HeldStanza): boolean {
  const { entry } = parcel as Partial<Copy>;
  if (entry === undefined) return false;
  return entry.senders.some((sender) => {
    const first = entry.account.inbox.waiting.first(sender);
    return (first?.type === 'queued' || first?.type === 'repeated') && first.position < entry.position;
  });
}

function takeTurn(host: Host, account: Account, held: HeldMessage | HeldStanza): void {
  unhold(host, account, held);
  if (held.type === 'stanza') return writeHeld(host, held);
  if (held.type === 'probe') return held.answer();
  const { entry } = held;
  if (held.type === 'queued') {
    run(host, decide(host, entry));
    return held.onTurn?.();
  }
  for (const { type } of entry.isSettled ? [] : advanceEntry(host, entry, { type: 'turn.begun' })) {
    if (type === 'decideAgain') run(host, decideAgain(host, entry));
    else if (type === 'offer') offer(host, entry);
  }
}

/** Carries out a delivery for which no sender waits. */
function run(host: Host, work: unknown): void {
  if (work !== undefined) host.ports.run(work);
}

function awaitSlice(host: Host, account: Account): void {
  account.inbox.awaitsSlice = true;
  host.ports.awaitSlice(account);
}

/** Continues with an account's redelivered messages, after other users have been served. */
export function nextSlice(host: Host, account: Account): void {
  account.inbox.awaitsSlice = false;
  schedule(host, account);
  runDueWork(host, account);
}
