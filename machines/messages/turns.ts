/** Gives what waits in the inboxes its turn, by position. The layers below never call this file: they advance a
 *  machine, and schedule the account. Spec: RFC 6120 §10.1, DESIGN D10, D11, D12; decision 0045. Not here: the
 *  invariants (account-inbox.ts), what a turn decides (decide.ts, offer.ts). @module */
import { decide, decideAgain } from './decide.ts';
import { advanceEntry, noteRefused } from './entries.ts';
import { schedule, unhold, writeHeld } from './held.ts';
import type { Account, HeldMessage, HeldStanza, Host } from './host.ts';
import { invariant } from '../engine/invariant.ts';
import { catchUp, offer } from './offer.ts';
import { removeAcknowledged } from './removals.ts';
import { canFlush } from './stored.ts';

/** Does all that is due in an account: at the end of a step, and earlier where the step's next effect must not overtake
 *  the messages. */
export function takeTurns(host: Host, account: Account): void {
  const { inboxes, ports } = host;
  host.steps.assertRunning(account);
  invariant(!inboxes.isReleasing, 'a turn ends before the next one begins');
  for (let due = inboxes.due.get(account); due !== undefined; due = inboxes.due.get(account)) {
    for (const resource of due.toRemove?.keys() ?? []) removeAcknowledged(host, resource);
    inboxes.due.delete(account);
    due.toCatchUp?.forEach((resource) => canFlush(resource) && catchUp(host, resource, true));
    due.toAsk?.forEach((resource) => ports.askSocket?.(resource));
    if (due.hasTurn) releaseBacklog(host, account);
  }
}

/** A message is decided about as things stand now, and what must still wait keeps its position. */
function releaseBacklog(host: Host, account: Account): void {
  const [{ inbox }, { inboxes, ports }] = [account, host];
  const due = inboxes.of(account);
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
  if (!inbox.awaitsSlice && inboxes.heldLength <= ports.limits.allHeld / 2) ports.throttle?.(false);
}

/** A route that drains gives up what is held for it, since those copies are older than the messages that wait. */
const isBlocked = (held: HeldMessage | HeldStanza): boolean =>
  held.type === 'stanza' && held.resource.isHeldBack && !held.resource.isDraining;

function takeTurn(host: Host, account: Account, held: HeldMessage | HeldStanza): void {
  unhold(host, account, held);
  if (held.type === 'stanza') return writeHeld(host, held);
  if (held.type === 'probe') return held.answer();
  const { entry } = held;
  if (held.type === 'queued') {
    const { message, onTurn } = held;
    if (host.ports.takeBack?.(entry, message) === true) noteRefused(host, entry);
    else run(host, decide(host, entry, message));
    return onTurn?.();
  }
  for (const { type } of entry.hasLeft ? [] : advanceEntry(host, entry, { type: 'turn.begun' })) {
    if (type === 'decideAgain') run(host, decideAgain(host, entry));
    else if (type === 'offer') offer(host, entry);
  }
}

/** Carries out a delivery for which no sender waits. */
function run(host: Host, work: unknown): void {
  if (work !== undefined) host.ports.run?.(work);
}

function awaitSlice(host: Host, account: Account): void {
  account.inbox.awaitsSlice = true;
  host.ports.awaitSlice?.(account);
}

/** Goes on with the repeated messages of an account. */
export function nextSlice(host: Host, account: Account): void {
  account.inbox.awaitsSlice = false;
  schedule(host, account);
  takeTurns(host, account);
}
