/** Gives what waits in the inboxes its turn, by position. The layers below never call this file: they advance a
 *  machine, and schedule the account. Spec: RFC 6120 §10.1, DESIGN D10, D11, D12; decision 0045. Not here: the
 *  invariants (state/inbox.ts), what a turn decides (deliver.ts, offer.ts). @module */
import type { Element } from 'ltx';
import { release } from '../accounts/account.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Account, HeldMessage, HeldStanza, Resource } from '../state/resources.ts';
import type { Task } from '../store/task.ts';
import { decide, decideAgain } from './deliver.ts';
import { canFlush } from './delivery.ts';
import { advanceEntry, noteRefused } from './entries.ts';
import { ALL_HELD_LENGTH, schedule, unhold, writeHeld } from './held.ts';
import { catchUp, noteArrival, offer, offerUnreceived } from './offer.ts';
import { isRefusal, reachOf } from './reach.ts';
import { askSocket } from './receipts.ts';
import { mayBeReturn } from './returned.ts';

/** Errors that have left the inbox to be accepted anew. */
type Returns = { readonly message: Element; readonly to: Jid }[];

/** Does all that is scheduled. The core calls it at the end of each step, and earlier where what follows must not
 *  overtake the messages. Within a turn it does nothing, so turns never nest. */
export function takeTurns(host: InboxHost): void {
  const { inboxes } = host;
  if (inboxes.phase !== 'idle' || inboxes.due.size + inboxes.toAsk.size + inboxes.toCatchUp.size === 0) return;
  for (const resource of inboxes.toCatchUp)
    if (inboxes.toCatchUp.delete(resource) && canFlush(resource)) catchUp(host, resource, true);
  askSockets(host);
  for (const account of inboxes.due) {
    // Within the pass, two errors of one sender would queue behind each other for ever.
    for (const { message, to } of releaseBacklog(host, account)) host.deliver(message, to);
    if (!account.inbox.awaitsSlice && inboxes.heldLength <= ALL_HELD_LENGTH / 2) host.throttle(false);
    askSockets(host);
  }
}

function askSockets(host: InboxHost): void {
  const { toAsk } = host.inboxes;
  for (const resource of toAsk) if (toAsk.delete(resource)) askSocket(host, resource);
}

/** A message is decided about as things stand now, and what must still wait keeps its position. */
function releaseBacklog(host: InboxHost, account: Account): Returns {
  const [{ inbox }, { inboxes }] = [account, host];
  const returns: Returns = [];
  let slice = host.sizes.releaseBatch;
  inboxes.phase = 'releasing';
  try {
    while (inboxes.due.delete(account)) {
      for (const held of inbox.waiting.all()) {
        if (!inbox.waiting.isFirst(held) || isBlocked(held)) continue;
        if (held.type === 'repeated' && (inbox.awaitsSlice || (slice -= 1) < 0)) awaitSlice(host, account);
        else takeTurn(host, account, held, returns);
      }
    }
  } finally {
    inboxes.phase = 'idle';
  }
  return returns;
}

/** A route that drains gives up what is held for it, since those copies are older than the messages that wait. */
const isBlocked = (held: HeldMessage | HeldStanza): boolean =>
  held.type === 'stanza' ? held.resource.isHeldBack && !held.resource.isDraining : held.type === 'archiving';

function takeTurn(host: InboxHost, account: Account, held: HeldMessage | HeldStanza, returns: Returns): void {
  unhold(host, account, held);
  if (held.type === 'stanza') return writeHeld(host, held);
  if (held.type === 'probe') return held.answer();
  const { entry } = held;
  if (held.type === 'queued') {
    const { message, onTurn } = held;
    if (isErrorToKeep(host, message, entry.to)) {
      noteRefused(host, entry);
      returns.push({ message, to: entry.to });
    } else run(host, decide(host, entry, message));
    return onTurn?.();
  }
  for (const { type } of entry.hasLeft ? [] : advanceEntry(host, entry, { type: 'turn.begun' })) {
    if (type === 'decideAgain') run(host, decideAgain(host, entry));
    else if (type === 'offer') offer(host, entry);
  }
}

/** An error whose session has ended while it was held back goes to the archive (returned.ts). */
function isErrorToKeep(host: InboxHost, message: Element, to: Jid): boolean {
  const reach = mayBeReturn(host, message, to) ? reachOf(host, message, to) : undefined;
  return reach !== undefined && isRefusal(reach) && reach.reason.code === 'no-such-session';
}

/** Carries out a delivery for which no stream waits. */
const run = (host: InboxHost, task: Task | undefined): void => task && host.run(task);

/** The next slice is due when the store has answered all before it, so that other users are served in between. A timer
 *  would not do: neither a stop nor a home that moves waits for one. */
function awaitSlice(host: InboxHost, account: Account): void {
  const { inbox } = account;
  if (inbox.awaitsSlice) return;
  inbox.awaitsSlice = true;
  account.users += 1;
  const goOn = (): void => {
    inbox.awaitsSlice = false;
    schedule(host, account);
    takeTurns(host);
    release(host, account);
  };
  host.ask({ op: 'account.read', account: account.jid }, goOn, goOn);
}

/** The sessions of an account have changed, and what nobody has received follows them. */
export function followSessions(host: InboxHost, account: Account): void {
  offerUnreceived(host, account);
  takeTurns(host);
}

/** A resource has become available: it gets what is stored, and then what nobody has received. What it has had before
 *  is its own now (DESIGN D10). */
export function takeOver(host: InboxHost, resource: Resource): void {
  const { account, cursor, resourcepart } = resource;
  noteArrival(resource);
  cursor.noteAvailable();
  if (account.canSetAside) cursor.invalidate();
  for (const entry of account.inbox.entries()) {
    const isSeen = entry.state.value === 'seen' && entry.receivers.includes(resourcepart);
    if (isSeen) advanceEntry(host, entry, { type: 'client.available' });
  }
  catchUp(host, resource, true);
  takeTurns(host);
}
