/** Gives what waits in the inboxes its turn, by position. The layers below never call this file: they advance a
 *  machine, and schedule the account. Spec: RFC 6120 §10.1, DESIGN D10, D11, D12; decision 0045. Not here: the
 *  invariants (inbox.ts), what a turn decides (decide.ts, offer.ts). @module */
import { decide, decideAgain } from './decide.ts';
import { advanceEntry, noteRefused } from './entries.ts';
import { schedule, unhold, writeHeld } from './held.ts';
import type { Account, HeldMessage, HeldStanza, Host } from './host.ts';
import { catchUp, offer } from './offer.ts';
import { removeAcknowledged } from './removals.ts';
import { canFlush } from './stored.ts';

/** Each accepts a message anew that the host has taken out of the inbox. */
type Returns = (() => void)[];

/** Does all that is scheduled. A host calls it at the end of each step, and earlier where what follows must not
 *  overtake the messages. Within a turn it does nothing, so turns never nest. */
export function takeTurns(host: Host): void {
  const { inboxes } = host;
  if (inboxes.toRemove.size > 0) for (const resource of inboxes.toRemove.keys()) removeAcknowledged(host, resource);
  if (inboxes.phase !== 'idle' || inboxes.due.size + inboxes.toAsk.size + inboxes.toCatchUp.size === 0) return;
  for (const resource of inboxes.toCatchUp)
    if (inboxes.toCatchUp.delete(resource) && canFlush(resource)) catchUp(host, resource, true);
  askSockets(host);
  for (const account of inboxes.due) {
    // Within the pass, two errors of one sender would queue behind each other for ever.
    for (const acceptAnew of releaseBacklog(host, account)) acceptAnew();
    if (!account.inbox.awaitsSlice && inboxes.heldLength <= host.ports.limits.allHeld / 2) host.ports.throttle?.(false);
    askSockets(host);
  }
}

function askSockets(host: Host): void {
  const { toAsk } = host.inboxes;
  for (const resource of toAsk) if (toAsk.delete(resource)) host.ports.askSocket?.(resource);
}

/** A message is decided about as things stand now, and what must still wait keeps its position. */
function releaseBacklog(host: Host, account: Account): Returns {
  const [{ inbox }, { inboxes }] = [account, host];
  const returns: Returns = [];
  let slice = host.ports.limits.slice;
  const visit = (held: HeldMessage | HeldStanza): void => {
    if (isBlocked(held)) return;
    if (held.type === 'repeated' && (slice -= 1) < 0) awaitSlice(host, account);
    else takeTurn(host, account, held, returns);
  };
  inboxes.phase = 'releasing';
  try {
    while (inboxes.due.delete(account)) inbox.waiting.pass(visit, () => inbox.awaitsSlice);
  } finally {
    inboxes.phase = 'idle';
  }
  return returns;
}

/** A route that drains gives up what is held for it, since those copies are older than the messages that wait. */
const isBlocked = (held: HeldMessage | HeldStanza): boolean =>
  held.type === 'stanza' && held.resource.isHeldBack && !held.resource.isDraining;

function takeTurn(host: Host, account: Account, held: HeldMessage | HeldStanza, returns: Returns): void {
  unhold(host, account, held);
  if (held.type === 'stanza') return writeHeld(host, held);
  if (held.type === 'probe') return held.answer();
  const { entry } = held;
  if (held.type === 'queued') {
    const { message, onTurn } = held;
    const acceptAnew = host.ports.takeBack?.(entry, message);
    if (acceptAnew === undefined) run(host, decide(host, entry, message));
    else {
      noteRefused(host, entry);
      returns.push(acceptAnew);
    }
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
  takeTurns(host);
}
