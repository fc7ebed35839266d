/** Runs the receiver machine of a session, and says what its state means for earlier messages. Spec: XEP-0013 §2.2,
 *  DESIGN D19. Not here: the states (receiver.ts). @module */
import { stepReceiver } from './receiver.ts';
import type { ReceiverEvent } from './receiver.ts';
import type { StoredMessage } from './cursor.ts';
import { isAvailableForStored } from './entry.ts';
import type { Entry, Host, Session } from './host.ts';
import { includes, NO_RANGES } from './ranges.ts';

/** Advances a session by one event. The caller makes the offer that becomes due, behind the stored messages. */
export function advanceReceiver(host: Host, session: Session, event: ReceiverEvent): void {
  const { account, cursor } = session;
  host.steps.assertRunning(account);
  const { state, effects } = host.transit('receiver', session.jid, stepReceiver, session.receiver, event);
  session.receiver = state;
  for (const { type } of effects) {
    if (type === 'recordPosition') cursor.noteJoined(account.inbox.lastPosition);
    else if (type === 'offerUnreceived') account.inbox.isOfferDue = true;
    else if (type === 'claimKept') {
      cursor.noteAvailable();
      if (account.hasRanges) cursor.rewind();
      if (account.canSetAside) cursor.invalidate();
    }
  }
}

/** The state of a session that was saved without this machine.
 *  @param since its `since`: absent before its first message, and -1 after one for its full JID only */
export function formerStateOf(since: number | undefined, wasAvailable: boolean): Session['receiver']['value'] {
  if (since === undefined || since === -1) return since === undefined ? 'bound' : 'addressed';
  return wasAvailable ? 'available' : 'joined';
}

/** Whether a session has been offered what the inbox has for the user. */
export const hasJoined = ({ receiver }: Session): boolean => receiver.hasTag('joined');

/** Whether a session is spared what other clients without presence have had. A store without ranges would mark such a
 *  message as had together with the next one, and so lose it for the session's later presence. */
export const passesOverKept = (session: Session): boolean =>
  session.account.hasRanges
  && session.account.canSetAside
  && !session.receiver.hasTag('available')
  && !isAvailableForStored(session);

/** Whether a session passes over a message in memory. It goes on behind the last that its name has had, and the store
 *  has the older ones. */
export function passesOver(session: Session, { account, receivers, position }: Entry): boolean {
  if (receivers.length === 0 || !passesOverKept(session)) return false;
  const last = account.inbox.lastSeenBy(session.resourcepart);
  return last === undefined ? session.cursor.lastHad === 0 : position < last;
}

/** Whether stored messages stay where they are, because a client fetches them. One that is away decides only for
 *  itself, or a sleeping phone would keep them from all others. One that is available reads the store for what
 *  {@link isLeftToFetch} lets through. */
export function awaitsFetch(session: Session): boolean {
  if (session.receiver.hasTag('fetching')) return !isAvailableForStored(session);
  for (const each of session.account.resources.values())
    if (each.receiver.hasTag('fetching') && !each.isAway && !each.isDraining) return true;
  return false;
}

/** Whether a session gets a stored message only by asking. Requests before its presence don't show all kept messages,
 *  and its client has no reason to ask again, so it gets the others unasked (DESIGN D10). */
export const isLeftToFetch = ({ receiver, retrieval }: Session, { aside, sequence }: StoredMessage): boolean =>
  receiver.hasTag('fetching') && (aside === undefined || includes(retrieval?.shown ?? NO_RANGES, sequence));
