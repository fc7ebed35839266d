/** Holds back what must wait for an account, by position: stanzas for a session whose stored messages
 *  are going out or whose socket is full, and messages that would go there. Nothing of one sender overtakes a message
 *  of the same sender, wherever the two go in the end. Spec: RFC 6120 §10.1, THEOREMS T4. Not here: the queues
 *  (backlog.ts), the turns (turns.ts). @module */
import type { Parcel } from './entry.ts';
import type { Account, Entry, HeldMessage, HeldStanza, Host, Session } from './host.ts';

/** Puts a stanza on a route; while the route is held back, in its turn. Nothing is put on a route that has closed.
 *  A held stanza with a receipt is not sent to a route that drains by its turn. */
export function put(host: Host, resource: Session, parcel: Parcel): void {
  const { account, isHeldBack, cursor } = resource;
  const own = parcel.entry?.position;
  const mustWait = isHeldBack || account.inbox.isBehind([resource], own);
  // What is owed to a route that drains, such as a room's last word, waits for nothing.
  if (!mustWait || (resource.isDraining && parcel.receipt === undefined)) return host.ports.write(resource, parcel);
  const [position, precedesStored] = [own ?? account.inbox.nextPosition(), !cursor.lacksStored];
  hold(host, account, {
    type: 'stanza',
    position,
    length: host.ports.sizeOf(parcel),
    resource,
    parcel,
    precedesStored,
  });
}

/** Holds something back until its turn has come. */
export function hold(host: Host, account: Account, held: HeldMessage | HeldStanza): void {
  const [{ inbox }, { inboxes, ports }] = [account, host];
  inbox.hold(held);
  count(host, held, 1);
  // What it waits for may be released in the pass at hand, which doesn't know of it.
  if (inboxes.isReleasing) return inbox.waiting.isFirst(held) ? undefined : schedule(host, account);
  if (held.type === 'repeated') return;
  // The other resources are not to blame for what one session has left behind.
  const length = inbox.waiting.length - Math.min(inbox.waiting.repeatedLength, ports.limits.repeated);
  if (length > ports.limits.held) giveUp(host, account, length);
  if (inboxes.heldLength > ports.limits.allHeld || inbox.awaitsSlice) ports.throttle?.(true);
}

/** Takes something out of the backlog for its turn. */
export function unhold(host: Host, { inbox }: Account, held: HeldMessage | HeldStanza): void {
  inbox.release(held);
  count(host, held, -1);
}

function count({ inboxes }: Host, { length }: HeldMessage | HeldStanza, sign: 1 | -1): void {
  inboxes.heldCount += sign;
  inboxes.heldLength += sign * length;
}

/** Ends the stream of the resource that has had a page for the longest time and has not taken it; when much
 *  waits for the store, of the one that came first. */
function giveUp(host: Host, account: Account, length: number): void {
  if (account.inbox.stopAwaiting()) return schedule(host, account);
  const waiting = [...account.resources.values()].filter(
    ({ isHeldBack, awaited, isDraining }) => (isHeldBack || awaited !== undefined) && !isDraining,
  );
  const culprit =
    waiting.find(({ delivery }) => delivery.hasTag('awaitsClient'))
    ?? (length > 2 * host.ports.limits.held ? waiting[0] : undefined);
  if (culprit !== undefined) host.ports.dismiss(culprit);
}

/** Has the inbox go through the backlog of an account before this step ends. */
export function schedule({ inboxes }: Host, account: Account): void {
  inboxes.of(account).hasTurn = true;
}

/** The backlog of a slow reader is long, so it is gone through only if a message has waited for just this one. */
export function scheduleNext(host: Host, { account, senders, position }: Entry): void {
  for (const sender of senders) {
    const next = account.inbox.waiting.first(sender);
    if (next !== undefined && next.type !== 'archiving' && next.position > position) schedule(host, account);
  }
}

/** Writes what is held for a resource and is older than the stored messages that it is about to read. */
export function releaseBeforeStored(host: Host, resource: Session): void {
  const { account } = resource;
  for (;;) {
    const held = account.inbox.waiting.first(resource);
    if (held?.type !== 'stanza' || held.precedesStored !== true) return;
    unhold(host, account, held);
    writeHeld(host, held);
  }
}

/** The turn of a stanza has come. */
export function writeHeld(host: Host, { resource, parcel }: HeldStanza): void {
  if (resource.isDraining && (parcel.receipt !== undefined || resource.isHeldBack)) parcel.receipt?.(false);
  else host.ports.write(resource, parcel);
}

/** Takes some of the stanzas that are held for a session out of the backlog. */
export function takeHeld<P extends Parcel>(
  host: Host,
  resource: Session,
  isTaken: (parcel: P) => boolean,
): readonly P[] {
  const taken = resource.account.inbox.releaseStanzas(resource, isTaken as (parcel: Parcel) => boolean);
  for (const held of taken) count(host, held, -1);
  return taken.map(({ parcel }) => parcel as P);
}
