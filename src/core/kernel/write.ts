/** The one door through which everything goes that is for a client, whether or not it has a stream at the moment. Where
 *  the client acknowledges what it gets, a stanza is kept until it has, and whoever has sent it is told what came of
 *  it. Spec: XEP-0198 §4, §5. Not here: what is kept (outbox.ts), how it is counted
 *  (machines/resource/acknowledged.ts), what a client says about it (streams/acknowledgements.ts), who comes back
 *  (sessions/resumption.ts), what waits for stored messages (machines/messages/order/held.ts). @module */
import { stepAcknowledged } from '../../../machines/resource/acknowledged.ts';
import type { AnyAcknowledgedEvent } from '../../../machines/resource/acknowledged.ts';
import type { TimerEvent } from '../../../machines/engine/step.ts';
import { DeferredStanzas } from '../state/client-state.ts';
import type { Outbox } from '../state/outbox.ts';
import type { Resource } from '../state/resources.ts';
import { ackXml, paddingXml, requestXml, tooHighXml } from '../stanzas/acknowledgements.ts';
import { kinds } from '../stanzas/kind.ts';
import { pingXml } from '../stanzas/ping.ts';
import type { Parcel, Receipt } from '../state/parcel.ts';
import { parcelAs } from '../state/parcel.ts';
import { detached, flat } from '../xml/detached.ts';
import type { WriteHost } from './delivery-hosts.ts';

/** The largest shortfall of a count that padding makes up for, in stanzas. */
const MOST_PADDING = 32;

/** Sends a stanza to a client. */
export function write(host: WriteHost, session: Resource, parcel: Parcel): void {
  if (session.push?.discards(parcel) === true) return conclude(parcel, false);
  const { deferred } = session;
  if (deferred !== undefined) {
    if (deferred.defer(parcel, session.jid, host.sizes.deferredLength)) return;
    for (const before of deferred.take(parcel)) writeNow(host, session, before);
  }
  writeNow(host, session, parcel);
}

/** Tells those who wait for a stanza what came of it. */
function conclude({ receipt, waiters }: Parcel, isReceived: boolean): void {
  receipt?.(isReceived);
  if (waiters !== undefined) for (const waiter of waiters) waiter(isReceived);
}

/** Sends the stanzas deferred while the client was inactive (XEP-0352). */
export function wake(host: WriteHost, session: Resource): void {
  const { deferred } = session;
  session.deferred = undefined;
  for (const waited of deferred?.take() ?? []) writeNow(host, session, waited);
}

/** Reports the deferred stanzas as lost, because their session has ended. */
export function dropDeferred({ deferred }: Resource): void {
  for (const parcel of deferred?.take() ?? []) conclude(parcel, false);
}

/** A message for a client that doesn't acknowledge is kept until its transport confirms it. */
function writeToSocket(host: WriteHost, session: Resource, parcel: Parcel): void {
  const { stream, outbox } = session;
  if (parcel.kind.name !== 'message' || outbox !== undefined || stream.isEnded) return host.send(stream, parcel.xml);
  host.send(stream, parcel.xml, host.inboxes.awaitSocket(session, parcel));
}

function writeNow(host: WriteHost, session: Resource, parcel: Parcel): void {
  const { outbox } = session;
  const { xml } = parcel;
  if (outbox === undefined || outbox.state.hasTag('released')) {
    const isSent = session.isReachable;
    if (outbox === undefined) session.uncounted += 1;
    if (isSent) writeToSocket(host, session, parcel);
    return conclude(parcel, isSent);
  }
  if (outbox.length === 0) outbox.movedAt = host.at;
  outbox.length += xml.length;
  if (outbox.isDetached) {
    parcel.xml = detached(xml);
    outbox.waiting.push(parcel);
    countWaiting(host, outbox, outbox.length);
    session.push?.limitQueue();
  } else {
    parcel.xml = flat(xml);
    outbox.written.push(parcel);
    host.send(session.stream, xml);
    if (parcel.kind.name === 'iq') outbox.iqs += 1;
    countWritten(host, session, parcel);
  }
  if (host.waitingLength > host.resumptionLimits.waiting) host.steps.defer(() => makeRoom(host));
  if (isTooLong(host, outbox))
    host.dismiss(session, { condition: 'resource-constraint', text: 'Too much waits to be acknowledged' });
}

/** Counts a stanza, and asks for its receipt if a logout would repeat it. Stored messages are asked for by the page. */
function countWritten(host: WriteHost, session: Resource, { kind, entry }: Parcel): void {
  const hasMore = kind.source === 'store' && host.config.promptAcks === true;
  advanceOutbox(host, session, hasMore ? { type: 'stanza.written', hasMore } : { type: 'stanza.written' });
  if (entry !== undefined && !kind.isChatState && !kind.isBroadcast) requestReceipt(host, session);
}

/** Asks for the acknowledgement of all that was written, since many clients send none when they log out. */
export function requestReceipt(host: WriteHost, session: Resource): void {
  const { promptAcks = false, pipelinesAcks = false } = host.config;
  if (promptAcks) advanceOutbox(host, session, { type: pipelinesAcks ? 'receipt.due' : 'receipt.awaited' });
}

/** Whether more waits than may. Much may be on its way at once, to who has just come; it is too much if none of it
 *  arrives. */
function isTooLong(host: WriteHost, { length, movedAt, isDetached }: Outbox): boolean {
  const { queue, patience } = host.resumptionLimits;
  return length > queue && (isDetached || length > 4 * queue || host.at - movedAt > patience);
}

/** What waits for all lost sessions together has a limit, too: the one that was lost first gives way. */
function makeRoom(host: WriteHost): void {
  const [oldest] = host.detached;
  if (oldest !== undefined && host.waitingLength > host.resumptionLimits.waiting)
    host.dismiss(oldest, { condition: 'resource-constraint', text: 'Too much waits for all who are away' });
}

/** The last stanza that is not acknowledged, of those that fit. */
export const lastUnacknowledged = (
  { outbox }: Resource,
  fits: (parcel: Parcel) => boolean = () => true,
): Parcel | undefined => outbox?.waiting.findLast(fits) ?? outbox?.written.findLast(fits);

/** Tells whether all that was written so far has been received; at once where nothing is on its way. */
export const whenReceived = (session: Resource, receipt: Receipt): void =>
  whenReceivedUpTo(lastUnacknowledged(session), receipt);

/** The same for all up to one stanza of an outbox. */
export function whenReceivedUpTo(last: Parcel | undefined, receipt: Receipt): void {
  if (last === undefined) return receipt(true);
  (last.waiters ??= []).push(receipt);
}

/** Counts what the stream of a client has brought and is done with: nothing before a stanza that is still at work
 *  (XEP-0198 §4). */
export function countHandled(host: WriteHost, session: Resource, tasks: number): void {
  const { outbox } = session;
  if (outbox === undefined) return;
  outbox.finished += 1;
  if (tasks > 0 || outbox.state.hasTag('released')) return;
  for (; outbox.finished > 0; outbox.finished -= 1) advanceOutbox(host, session, { type: 'stanza.handled' });
}

/** Advances the counts by one event and carries out what follows. */
export function advanceOutbox(host: WriteHost, session: Resource, event: AnyAcknowledgedEvent | TimerEvent): void {
  const { outbox } = session;
  if (outbox === undefined) return;
  const answered = outbox.state.hasTag('asking') && event.type === 'ack.received' ? outbox.asked : undefined;
  const { state, effects } = host.transit('acknowledged', session.jid, stepAcknowledged, outbox.state, event);
  outbox.state = state;
  let lastCounted: Parcel | undefined;
  for (const effect of effects) {
    switch (effect.type) {
      case 'requestAck':
        outbox.asked = outbox.written.at(-1);
        if (outbox.asked !== undefined) outbox.asked.isAsked = true;
        host.send(session.stream, requestXml);
        break;
      case 'sendAck':
        host.send(session.stream, ackXml(effect.params.h));
        break;
      case 'forget':
        lastCounted = outbox.written[effect.params.count - 1];
        forget(host, outbox, effect.params.count);
        break;
      case 'refuseCount': {
        const { h, sent } = effect.params;
        host.dismiss(session, { condition: 'undefined-condition', detail: tooHighXml(h, sent) });
        break;
      }
      case 'resend':
        for (const { xml } of outbox.written) host.send(session.stream, xml);
        break;
      case 'dealOut':
        host.cancelTimer(checkTimerOf(session));
        dealOut(host, outbox);
        break;
      case 'startTimer': {
        const fired = { type: effect.params.timer };
        host.startTimer(timerOf(session), effect.params.delay, () => advanceOutbox(host, session, fired));
        break;
      }
      case 'cancelTimer':
        host.cancelTimer(timerOf(session));
        break;
    }
  }
  if (answered === undefined) return;
  if (host.config.promptAcks !== true) return checkShortCount(host, session, outbox, answered);
  const shortfall = outbox.written.indexOf(answered) + 1;
  if (shortfall === 0) return;
  // The count is no right answer to an earlier request, and lacks just what `@xmpp/client` leaves out.
  if (lastCounted?.isAsked !== true && shortfall === outbox.iqs) pad(host, session, outbox, shortfall);
  checkShortCountLater(host, session, outbox);
}

const awaitsReceipt = ({ receipt, waiters, isRead }: Parcel): boolean => !isRead && (receipt ?? waiters) !== undefined;

/** Writes so many stanzas that a count with this shortfall covers all that awaits a receipt. They are results of no
 *  request, which a client counts and never answers (RFC 6120 §8.2.3), so they may cross its logout. Nothing is assumed
 *  about the client: only its count is a receipt.
 *  @returns false if that takes too many, or has been tried */
function pad(host: WriteHost, session: Resource, outbox: Outbox, shortfall: number): boolean {
  const { written, padded } = outbox;
  if (host.config.padsShortCounts !== true || !session.isReachable || session.isDraining) return false;
  const index = written.findLastIndex(awaitsReceipt);
  if (index < 0 || shortfall > MOST_PADDING || written[index] === padded) return false;
  outbox.padded = written[index];
  for (let behind = written.length - 1 - index; behind < shortfall; behind += 1)
    writeNow(host, session, parcelAs(kinds.iq, paddingXml(host.config.domain, session.jid)));
  requestReceipt(host, session);
  return true;
}

/** A prompt request must not bring a prompt ping. That would reach a program which logs out as soon as it has its
 *  message, and `@xmpp/client` throws at a request while it closes. */
function checkShortCountLater(host: WriteHost, session: Resource, outbox: Outbox): void {
  if (host.hasTimer(checkTimerOf(session))) return;
  const { asked } = outbox;
  host.startTimer(checkTimerOf(session), 'ackDelay', () => {
    if (outbox.asked === undefined || outbox.isDetached) return;
    // The count may have answered an earlier request, so the last one gets its time too.
    if (host.config.pipelinesAcks === true && outbox.asked !== asked) checkShortCountLater(host, session, outbox);
    else checkShortCount(host, session, outbox, outbox.asked);
  });
}

/** A count falls short of the request that it follows. Either the client miscounts, as some do that forget the answers
 *  to their own requests, or it has sent the count unasked and has not read the rest (XEP-0198 §4). Only a question
 *  with an `id` can tell, so it is pinged unless padding helps. */
function checkShortCount(host: WriteHost, session: Resource, outbox: Outbox, asked: Parcel): void {
  const { written, check } = outbox;
  if (check !== undefined || !session.isReachable) return;
  const short = written.slice(0, written.indexOf(asked) + 1);
  const last = written.at(-1);
  if (last === undefined || !short.some(awaitsReceipt) || pad(host, session, outbox, short.length)) return;
  outbox.check = { id: session.nextRequestId(), last };
  writeNow(host, session, parcelAs(kinds.iq, pingXml(host.config.domain, session.jid, outbox.check.id)));
}

/** A client has answered a request of the server. If that was the ping after a short count, it has read all before. */
export function noteRead({ outbox }: Resource, id: string): void {
  if (outbox?.check?.id !== id) return;
  const { written, check } = outbox;
  outbox.check = undefined;
  for (const parcel of written.slice(0, written.indexOf(check.last) + 1)) parcel.isRead = true;
}

const timerOf = ({ generation }: Resource): string => `ack ${generation}`;
const checkTimerOf = ({ generation }: Resource): string => `short-count ${generation}`;

function forget(host: WriteHost, outbox: Outbox, count: number): void {
  if (count === 0) return;
  outbox.movedAt = host.at;
  for (const parcel of outbox.written.splice(0, count)) {
    outbox.length -= parcel.xml.length;
    conclude(parcel, true);
  }
}

/** Nobody has received what is left: whoever has sent it decides what becomes of it, in its order. A client that takes
 *  its leave has had what it has read. */
function dealOut(host: WriteHost, outbox: Outbox): void {
  const left = [...outbox.written, ...outbox.waiting];
  outbox.written = [];
  outbox.waiting = [];
  outbox.length = 0;
  countWaiting(host, outbox, 0);
  for (const parcel of left) conclude(parcel, outbox.isClosed && parcel.isRead === true);
}

/** The filter has changed while a client is away. What has no number yet is taken out, and its sender told; what has
 *  one is replaced by a message that says nothing, or the counts would be wrong (XEP-0191 §3.3). */
export function screen(host: WriteHost, session: Resource, passesPrivacyLists: (parcel: Parcel) => boolean): void {
  const { outbox, deferred } = session;
  deferred?.screen(passesPrivacyLists);
  if (outbox?.isDetached !== true) return;
  const denied = new Set([...outbox.written, ...outbox.waiting].filter((parcel) => !passesPrivacyLists(parcel)));
  const blank = `<message from="${host.config.domain}"/>`;
  outbox.waiting = outbox.waiting.filter((parcel) => !denied.has(parcel));
  outbox.written = outbox.written.map((parcel) => (denied.has(parcel) ? parcelAs(kinds.message, blank) : parcel));
  outbox.length = [...outbox.written, ...outbox.waiting].reduce((sum, { xml }) => sum + xml.length, 0);
  countWaiting(host, outbox, outbox.length);
  for (const parcel of denied) conclude(parcel, false);
}

/** Takes stanzas out of what is queued for a detached session, and tells their senders. */
export function discardWaiting(host: WriteHost, session: Resource, isDiscarded: (parcel: Parcel) => boolean): void {
  const { outbox, deferred } = session;
  if (outbox === undefined) return;
  deferred?.screen((parcel) => !isDiscarded(parcel));
  const discarded = outbox.waiting.filter(isDiscarded);
  outbox.waiting = outbox.waiting.filter((parcel) => !isDiscarded(parcel));
  for (const { xml } of discarded) outbox.length -= xml.length;
  countWaiting(host, outbox, outbox.length);
  for (const parcel of discarded) conclude(parcel, false);
}

/** The stream is lost. What was written is kept for longer than the reads that it came in. */
export function detachOutbox(host: WriteHost, session: Resource): void {
  const { outbox } = session;
  if (outbox === undefined) return;
  for (const parcel of outbox.written) parcel.xml = detached(parcel.xml);
  outbox.detachedAt = host.at;
  session.deferred ??= new DeferredStanzas();
  countWaiting(host, outbox, outbox.length);
  advanceOutbox(host, session, { type: 'stream.lost' });
}

/** Another stream has the session: what it has not had comes again, and then what has come meanwhile. */
export function sendAgain(host: WriteHost, session: Resource, h: number): void {
  const { outbox } = session;
  if (outbox === undefined) return;
  countWaiting(host, outbox, 0);
  advanceOutbox(host, session, { type: 'stream.resumed', h });
  const { waiting } = outbox;
  outbox.waiting = [];
  for (const parcel of waiting) {
    outbox.length -= parcel.xml.length;
    writeNow(host, session, parcel);
  }
  if (waiting.some(({ kind }) => kind.source === 'store')) requestReceipt(host, session);
  // Each stream begins with a client that is looked at (XEP-0352 §5.2).
  wake(host, session);
}

/** So many characters of an outbox count among those that wait for all lost sessions. */
export function countWaiting(host: WriteHost, outbox: Outbox, length: number): void {
  host.waitingLength += length - outbox.counted;
  outbox.counted = length;
}
