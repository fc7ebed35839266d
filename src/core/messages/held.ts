/** Holds back what must wait for an account, by position: stanzas for a session whose stored messages
 *  are going out or whose socket is full, and messages that would go there. Nothing of one sender overtakes a message
 *  of the same sender, wherever the two go in the end. Spec: RFC 6120 §10.1, THEOREMS T4. Not here: the queues
 *  (state/backlog.ts), the turns (inbox.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import { screen, wake, write } from '../kernel/write.ts';
import { admits } from '../privacy/filter.ts';
import type { Parcel } from '../state/parcel.ts';
import type { Account, Entry, HeldMessage, HeldStanza, Resource } from '../state/resources.ts';
import { isCopy } from '../state/resources.ts';

/** How much may be held back for an account of which a resource does not read what is stored for it; twice as
 *  much while it is the store that is awaited. */
const HELD_LENGTH = 4_194_304;
/** How much may be held back for all accounts together before those are slowed down who cause it. */
export const ALL_HELD_LENGTH = 67_108_864;

/** Puts a stanza on a route; while the route is held back, in its turn. Nothing is put on a route that has closed.
 *  A held stanza with a receipt is not sent to a route that drains by its turn. */
export function put(host: InboxHost, resource: Resource, parcel: Parcel): void {
  const { account, isHeldBack, cursor } = resource;
  const own = isCopy(parcel) ? parcel.entry.position : undefined;
  const mustWait = isHeldBack || account.inbox.isBehind([resource], own);
  // What is owed to a route that drains, such as a room's last word, waits for nothing.
  if (!mustWait || (resource.isDraining && parcel.receipt === undefined)) return write(host, resource, parcel);
  const [position, precedesStored] = [own ?? account.inbox.nextPosition(), !cursor.lacksStored];
  hold(host, account, { type: 'stanza', position, length: parcel.xml.length, resource, parcel, precedesStored });
}

/** Who says something: for what is said to all in a room that is the room, too, since all hear it in one order
 *  (XEP-0045 §7.4). Errors have an order of their own, or an answer would wait for another client's full socket. */
export function sendersOf({ attrs: { from = '', type } }: Pick<Element, 'attrs'>): readonly string[] {
  if (type === 'error') return [`error ${from}`];
  return type === 'groupchat' && from.includes('/') ? [from, from.slice(0, from.indexOf('/'))] : [from];
}

/** Holds something back until its turn has come. */
export function hold(host: InboxHost, account: Account, held: HeldMessage | HeldStanza): void {
  const [{ inbox }, { inboxes }] = [account, host];
  inbox.hold(held);
  count(host, held, 1);
  // What it waits for may be released in the pass at hand, which doesn't know of it.
  if (inboxes.phase === 'releasing') return inbox.waiting.isFirst(held) ? undefined : schedule(host, account);
  if (held.type === 'repeated') return;
  // The other resources are not to blame for what one session has left behind.
  const length = inbox.waiting.length - Math.min(inbox.waiting.repeatedLength, 4 * host.resumptionLimits.queue);
  if (length > HELD_LENGTH) giveUp(host, account, length);
  if (inboxes.heldLength > ALL_HELD_LENGTH || inbox.awaitsSlice) host.throttle(true);
}

/** Takes something out of the backlog for its turn. */
export function unhold(host: InboxHost, { inbox }: Account, held: HeldMessage | HeldStanza): void {
  inbox.release(held);
  count(host, held, -1);
}

function count({ inboxes }: InboxHost, { length }: HeldMessage | HeldStanza, sign: 1 | -1): void {
  inboxes.heldCount += sign;
  inboxes.heldLength += sign * length;
}

/** Ends the stream of the resource that has had a page for the longest time and has not taken it; when much
 *  waits for the store, of the one that came first. */
function giveUp(host: InboxHost, account: Account, length: number): void {
  if (account.inbox.stopAwaiting()) return schedule(host, account);
  const waiting = [...account.resources.values()].filter(
    ({ isHeldBack, awaited, isDraining }) => (isHeldBack || awaited !== undefined) && !isDraining,
  );
  const culprit =
    waiting.find(({ delivery: { value } }) => value === 'confirming' || value === 'congested')
    ?? (length > 2 * HELD_LENGTH ? waiting[0] : undefined);
  if (culprit !== undefined)
    host.dismiss(culprit, { condition: 'resource-constraint', text: 'Too much waits to be read' });
}

/** Releases nothing before some work is done: its messages may be older than those that wait, and are not in the
 *  backlog yet. */
export function withoutReleasing({ inboxes }: InboxHost, work: () => void): undefined {
  if (inboxes.phase !== 'idle') return void work();
  inboxes.phase = 'paused';
  try {
    work();
  } finally {
    inboxes.phase = 'idle';
  }
}

/** Has the inbox go through the backlog of an account before this step ends. */
export function schedule({ inboxes }: InboxHost, account: Account): void {
  inboxes.due.add(account);
}

/** The backlog of a slow reader is long, so it is gone through only if a message has waited for just this one. */
export function scheduleNext(host: InboxHost, { account, senders, position }: Entry): void {
  for (const sender of senders) {
    const next = account.inbox.waiting.first(sender);
    if (next !== undefined && next.type !== 'archiving' && next.position > position) schedule(host, account);
  }
}

/** Writes what is held for a resource and is older than the stored messages that it is about to read. */
export function releaseBeforeStored(host: InboxHost, resource: Resource): void {
  const { account } = resource;
  withoutReleasing(host, () => {
    for (;;) {
      const [held] = account.inbox.waiting.stanzasFor(resource);
      if (held?.precedesStored !== true) return;
      unhold(host, account, held);
      writeHeld(host, held);
    }
  });
}

/** The turn of a stanza has come. */
export function writeHeld(host: InboxHost, { resource, parcel }: HeldStanza): void {
  if (resource.isDraining && (parcel.receipt !== undefined || resource.isHeldBack)) parcel.receipt?.(false);
  else write(host, resource, parcel);
}

function take(host: InboxHost, resource: Resource, isTaken: (parcel: Parcel) => boolean): readonly Parcel[] {
  const taken = resource.account.inbox.releaseStanzas(resource, isTaken);
  for (const held of taken) count(host, held, -1);
  return taken.map(({ parcel }) => parcel);
}

/** A resource becomes unavailable: what it was told of others while it was available comes out before it hears
 *  so. Afterwards it would believe in them, and nobody would tell it that they go (RFC 6121 §8.5.2.1.2). */
export function releasePresence(host: InboxHost, resource: Resource): void {
  wake(host, resource);
  for (const parcel of take(host, resource, ({ kind }) => kind.name === 'presence')) write(host, resource, parcel);
}

/** Privacy lists have changed: a stanza that is held back and denied now is not put, and whoever waits for it is told.
 *  Messages are decided about in their turn. That somebody is gone is said all the same, or the client would go on
 *  believing in it. */
export function dropDenied(host: InboxHost, resource: Resource): void {
  const isToBeSaid = ({ xml }: Parcel): boolean => {
    const stanza = parse(xml);
    return (stanza.name === 'presence' && stanza.attrs.type === 'unavailable') || admits(host, resource, stanza);
  };
  withoutReleasing(host, () => {
    screen(host, resource, isToBeSaid);
    for (const { receipt } of take(host, resource, (parcel) => !isToBeSaid(parcel))) receipt?.(false);
  });
}
