/** Adds to an account's backlog, and enforces its limits. Stanzas are held while their session reads stored messages or
 *  has a full socket. A message is also held behind earlier ones from its sender, even if they go to different
 *  sessions. Spec: RFC 6120 §10.1, THEOREMS T4. Not here: the queues (backlog.ts), the turns (turns.ts). @module */
import type { Parcel } from '../entry.ts';
import type { Account, Copy, Entry, HeldMessage, HeldStanza, Host, Session } from '../host.ts';

/** Writes a stanza to a session, or holds it while the session is held back or has earlier stanzas waiting. */
export function put(host: Host, session: Session, parcel: Parcel): void {
  const { account, isHeldBack, cursor } = session;
  const own = parcel.entry?.position;
  const mustWait = isHeldBack || account.inbox.isBehind([session], own);
  // A draining session must get stanzas such as a room's goodbye before its route closes, so they are not held.
  if (!mustWait || (session.isDraining && parcel.receipt === undefined)) return host.ports.write(session, parcel);
  const position = own ?? account.inbox.nextPosition();
  // A message that was held before must not get its former place ahead of what has been stored since.
  if (cursor.lacksStored)
    cursor.heldAhead = account.inbox.waiting.lastBefore(session, cursor.heldAhead + 1)?.position ?? 0;
  else cursor.heldAhead = Math.max(cursor.heldAhead, position);
  hold(host, account, { type: 'stanza', position, length: host.ports.sizeOf(parcel), session, parcel });
}

/** Adds a message or stanza to the backlog, and enforces the limits. */
export function hold(host: Host, account: Account, held: HeldMessage | HeldStanza): void {
  const [{ inbox }, { inboxes, ports }] = [account, host];
  inbox.hold(held);
  count(host, held, 1);
  // The running pass skips new items. Schedule another, in case this pass releases the item ahead.
  if (inboxes.isReleasing) return inbox.waiting.isFirst(held) ? undefined : schedule(host, account);
  if (held.type === 'repeated') return;
  // Messages that an ended session has lost don't count, or their return would end the remaining sessions.
  const length = inbox.waiting.length - Math.min(inbox.waiting.repeatedLength, ports.limits.repeated);
  if (length > ports.limits.held) enforceBacklogLimit(host, account, length);
  if (inboxes.heldLength > ports.limits.allHeld || inbox.awaitsSlice) ports.throttle(true);
}

/** Removes an item from the backlog for its turn. */
export function unhold(host: Host, { inbox }: Account, held: HeldMessage | HeldStanza): void {
  inbox.release(held);
  count(host, held, -1);
}

function count({ inboxes }: Host, { length }: HeldMessage | HeldStanza, sign: 1 | -1): void {
  inboxes.heldCount += sign;
  inboxes.heldLength += sign * length;
}

/** Shrinks a backlog that is over its limit. First it stops waiting for ended sessions. Failing that, it ends the
 *  oldest session whose client doesn't read, or at twice the limit the oldest one that waits for the store. */
function enforceBacklogLimit(host: Host, account: Account, length: number): void {
  if (account.inbox.stopAwaiting()) return schedule(host, account);
  const waiting = [...account.resources.values()].filter(
    ({ isHeldBack, awaited, isDraining }) => (isHeldBack || awaited !== undefined) && !isDraining,
  );
  const culprit =
    waiting.find(({ delivery }) => delivery.hasTag('awaitsClient'))
    ?? (length > 2 * host.ports.limits.held ? waiting[0] : undefined);
  if (culprit !== undefined) host.ports.dismiss(culprit);
}

/** Schedules a pass over an account's backlog before this step ends. */
export function schedule({ inboxes }: Host, account: Account): void {
  inboxes.dueIn(account).hasTurn = true;
}

/** Schedules a pass only if a later message from the same sender is next in line, since a backlog can be long. */
export function scheduleNext(host: Host, { account, senders, position }: Entry): void {
  for (const sender of senders) {
    const next = account.inbox.waiting.first(sender);
    if (next !== undefined && next.type !== 'archiving' && next.position > position) schedule(host, account);
  }
}

/** Writes the held stanzas that are older than the stored messages which the session is about to read.
 *  @param sequence the number of the next of those, if it is known */
export function releaseBeforeStored(host: Host, session: Session, sequence = session.cursor.seen + 1): void {
  const { account, cursor } = session;
  if (sequence <= cursor.rewoundFrom) return;
  for (;;) {
    const held = account.inbox.waiting.first(session);
    if (held?.type !== 'stanza' || held.position > cursor.heldAhead) return;
    unhold(host, account, held);
    writeHeld(host, held);
  }
}

/** Places a message that goes to the store among the held stanzas of each session. Later ones follow it. Earlier ones
 *  of a session that has opted out precede it, even if they must then pass other stored messages (RFC 6120 §10.1). */
export function placeAmongHeld({ account: { inbox, resources }, position }: Entry, had: readonly string[] = []): void {
  for (const session of resources.values()) {
    const { cursor, hasOptedOut, resourcepart } = session;
    if (had.includes(resourcepart)) continue;
    if (cursor.heldAhead < position && !hasOptedOut) continue;
    const before = inbox.waiting.lastBefore(session, position)?.position ?? 0;
    cursor.heldAhead = hasOptedOut ? Math.max(cursor.heldAhead, before) : before;
  }
}

/** Writes a held stanza in its turn. If the session has begun to drain meanwhile, a message is reported as lost
 *  instead, so that it can go elsewhere. */
export function writeHeld(host: Host, { session, parcel }: HeldStanza): void {
  if (session.isDraining && (parcel.receipt !== undefined || session.isHeldBack)) parcel.receipt?.(false);
  else host.ports.write(session, parcel);
  const { entry } = parcel as Partial<Copy>;
  if (entry !== undefined && session.account.inbox.hasOrphans) schedulePostponed(host, entry);
}

/** Has the oldest message of a sender set aside before this step ends, if that has only waited for earlier ones. */
export function schedulePostponed({ inboxes }: Host, { account, senders: [sender = ''] }: Entry): void {
  const [oldest] = account.inbox.awaitedFrom(sender);
  if (oldest?.isPostponed === true) (inboxes.dueIn(account).toSetAside ??= new Set()).add(sender);
}

/** The same for each sender of an account. */
export function scheduleAllPostponed(host: Host, { inbox }: Account): void {
  for (const [entry] of inbox.orphans) if (entry.isPostponed) schedulePostponed(host, entry);
}

/** Takes some of the stanzas that are held for a session out of the backlog. */
export function takeHeld<P extends Parcel>(
  host: Host,
  session: Session,
  isTaken: (parcel: P) => boolean,
): readonly P[] {
  const taken = session.account.inbox.releaseStanzas(session, isTaken as (parcel: Parcel) => boolean);
  for (const held of taken) count(host, held, -1);
  return taken.map(({ parcel }) => parcel as P);
}
