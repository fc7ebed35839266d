/** The one door through which everything goes that is for a client, whether or not it has a stream at the moment. Where
 *  the client acknowledges what it gets, a stanza is kept until it has, and whoever has sent it is told what came of
 *  it. Spec: XEP-0198 §4, §5. Not here: what is kept (outbox.ts), how it is counted (machines/acknowledged.ts), what a
 *  client says about it (streams/acknowledgements.ts), who comes back (sessions/resumption.ts), what waits for stored
 *  messages (messages/held.ts). @module */
import { stepAcknowledged } from '../../../machines/acknowledged.ts';
import type { AcknowledgedEvent } from '../../../machines/acknowledged.ts';
import type { TimerEvent } from '../../../machines/step.ts';
import { DeferredStanzas } from '../state/client-state.ts';
import type { Kernel } from './kernel.ts';
import type { Outbox, Receipt } from '../state/outbox.ts';
import type { Resource } from '../state/resources.ts';
import { ackXml, requestXml, tooHighXml } from '../stanzas/acknowledgements.ts';
import { pingXml } from '../stanzas/ping.ts';
import { detached, flat } from '../xml/detached.ts';

/** Sends a stanza to a client.
 *  @param receipt told what came of it; nothing more is done about a stanza without one */
export function write(kernel: Kernel, resource: Resource, xml: string, receipt?: Receipt): void {
  if (resource.push?.discards(xml) === true) return receipt?.(false);
  const { deferred } = resource;
  if (deferred !== undefined) {
    if (deferred.defer(xml, receipt, resource.jid, kernel.sizes.deferredLength)) return;
    for (const before of deferred.take(xml)) writeNow(kernel, resource, before.xml, before.receipt);
  }
  writeNow(kernel, resource, xml, receipt);
}

/** Somebody looks at the client again: it gets what has waited. */
export function wake(kernel: Kernel, resource: Resource): void {
  const { deferred } = resource;
  resource.deferred = undefined;
  for (const { xml, receipt } of deferred?.take() ?? []) writeNow(kernel, resource, xml, receipt);
}

/** Nobody will look at the client again: whoever has sent what waits is told. */
export function dropDeferred({ deferred }: Resource): void {
  for (const { receipt } of deferred?.take() ?? []) receipt?.(false);
}

function writeNow(kernel: Kernel, resource: Resource, xml: string, receipt?: Receipt): void {
  const { outbox } = resource;
  if (outbox === undefined || outbox.state.value === 'released') {
    const isSent = resource.isReachable;
    if (isSent) kernel.send(resource.stream, xml);
    return receipt?.(isSent);
  }
  if (outbox.length === 0) outbox.movedAt = kernel.at;
  outbox.length += xml.length;
  if (outbox.isDetached) {
    outbox.waiting.push({ xml: detached(xml), receipt });
    countWaiting(kernel, outbox, outbox.length);
    resource.push?.limitQueue();
  } else {
    outbox.written.push({ xml: flat(xml), receipt });
    kernel.send(resource.stream, xml);
    advanceOutbox(kernel, resource, { type: 'stanza.written' });
  }
  if (kernel.detached.size > 0) makeRoom(kernel);
  if (isTooLong(kernel, outbox))
    kernel.dismiss(resource, { condition: 'resource-constraint', text: 'Too much waits to be acknowledged' });
}

/** Whether more waits than may. Much may be on its way at once, to who has just come; it is too much if none of it
 *  arrives. */
function isTooLong(kernel: Kernel, { length, movedAt, isDetached }: Outbox): boolean {
  const { queue, patience } = kernel.resumptionLimits;
  return length > queue && (isDetached || length > 4 * queue || kernel.at - movedAt > patience);
}

/** What waits for all lost sessions together has a limit, too: the one that was lost first gives way. */
function makeRoom(kernel: Kernel): void {
  const [oldest] = kernel.detached;
  if (oldest !== undefined && kernel.waitingLength > kernel.resumptionLimits.waiting)
    kernel.dismiss(oldest, { condition: 'resource-constraint', text: 'Too much waits for all who are away' });
}

/** Tells whether all that was written so far has been received; at once where nothing is on its way. */
export function whenReceived(resource: Resource, receipt: Receipt): void {
  const last = resource.outbox?.waiting.at(-1) ?? resource.outbox?.written.at(-1);
  if (last === undefined) return receipt(true);
  const { receipt: before } = last;
  last.receipt = (isReceived) => {
    before?.(isReceived);
    receipt(isReceived);
  };
  last.receipt.message = before?.message;
  last.receipt.isCumulative = before === undefined || before.isCumulative === true;
}

/** Tells whether all that was written so far has left the process. The only effect that waits for a socket is a
 *  request to the store, so the core makes a cheap one. */
export function whenSent(kernel: Kernel, { account, stream }: Resource, receipt: Receipt): void {
  kernel.ask(
    { op: 'account.read', account: account.jid },
    () => receipt(true),
    () => receipt(false),
    stream.id,
  );
}

/** Counts what the stream of a client has brought and is done with: nothing before a stanza that is still at work
 *  (XEP-0198 §4). */
export function countHandled(kernel: Kernel, resource: Resource, tasks: number): void {
  const { outbox } = resource;
  if (outbox === undefined) return;
  outbox.finished += 1;
  if (tasks > 0 || outbox.state.value === 'released') return;
  for (; outbox.finished > 0; outbox.finished -= 1) advanceOutbox(kernel, resource, { type: 'stanza.handled' });
}

/** Advances the counts by one event and carries out what follows. */
export function advanceOutbox(kernel: Kernel, resource: Resource, event: AcknowledgedEvent | TimerEvent): void {
  const { outbox } = resource;
  if (outbox === undefined) return;
  const isAnswer = outbox.state.value === 'asking' && event.type === 'ack.received';
  const { state, effects } = kernel.transit('acknowledged', resource.jid, stepAcknowledged, outbox.state, event);
  outbox.state = state;
  for (const effect of effects) {
    switch (effect.type) {
      case 'requestAck':
        outbox.asked = outbox.written.at(-1);
        kernel.send(resource.stream, requestXml);
        break;
      case 'sendAck':
        kernel.send(resource.stream, ackXml(effect.params.h));
        break;
      case 'forget':
        forget(kernel, outbox, effect.params.count);
        break;
      case 'refuseCount': {
        const { h, sent } = effect.params;
        kernel.dismiss(resource, { condition: 'undefined-condition', detail: tooHighXml(h, sent) });
        break;
      }
      case 'resend':
        for (const { xml } of outbox.written) kernel.send(resource.stream, xml);
        break;
      case 'dealOut':
        dealOut(kernel, outbox);
        break;
      case 'startTimer': {
        const fired = { type: effect.params.timer };
        kernel.startTimer(timerOf(resource), effect.params.delay, () => advanceOutbox(kernel, resource, fired));
        break;
      }
      case 'cancelTimer':
        kernel.cancelTimer(timerOf(resource));
        break;
    }
  }
  if (isAnswer) checkShortCount(kernel, resource, outbox);
}

/** A count falls short of the request that it follows. Either the client miscounts, as some do that forget the answers
 *  to their own requests, or it has sent the count unasked and has not read the rest (XEP-0198 §4). Only a question
 *  with an `id` can tell, so it is pinged. */
function checkShortCount(kernel: Kernel, resource: Resource, outbox: Outbox): void {
  const { written, asked, check } = outbox;
  if (asked === undefined || check !== undefined || !resource.isReachable) return;
  const short = written.slice(0, written.indexOf(asked) + 1);
  const last = written.at(-1);
  if (last === undefined || short.every(({ receipt, isRead }) => receipt === undefined || isRead === true)) return;
  outbox.check = { id: resource.nextRequestId(), last };
  writeNow(kernel, resource, pingXml(kernel.config.domain, resource.jid, outbox.check.id));
}

/** A client has answered a request of the server. If that was the ping after a short count, it has read all before. */
export function noteRead({ outbox }: Resource, id: string): void {
  if (outbox?.check?.id !== id) return;
  const { written, check } = outbox;
  outbox.check = undefined;
  for (const parcel of written.slice(0, written.indexOf(check.last) + 1)) parcel.isRead = true;
}

const timerOf = ({ generation }: Resource): string => `ack ${generation}`;

function forget(kernel: Kernel, outbox: Outbox, count: number): void {
  if (count === 0) return;
  outbox.movedAt = kernel.at;
  for (const { xml, receipt } of outbox.written.splice(0, count)) {
    outbox.length -= xml.length;
    receipt?.(true);
  }
}

/** Nobody has received what is left: whoever has sent it decides what becomes of it, in its order. A client that takes
 *  its leave has had what it has read. */
function dealOut(kernel: Kernel, outbox: Outbox): void {
  const left = [...outbox.written, ...outbox.waiting];
  if (outbox.resumption !== undefined) kernel.resumable.delete(outbox.resumption.id);
  outbox.written = [];
  outbox.waiting = [];
  outbox.length = 0;
  countWaiting(kernel, outbox, 0);
  for (const { receipt, isRead } of left) receipt?.(outbox.isClosed && isRead === true);
}

/** The filter has changed while a client is away. What has no number yet is taken out, and its sender told; what has
 *  one is replaced by a message that says nothing, or the counts would be wrong (XEP-0191 §3.3). */
export function screen(kernel: Kernel, resource: Resource, isToBeSaid: (xml: string) => boolean): void {
  const { outbox, deferred } = resource;
  deferred?.screen(isToBeSaid);
  if (outbox?.isDetached !== true) return;
  const denied = [...outbox.written, ...outbox.waiting].filter(({ xml }) => !isToBeSaid(xml));
  outbox.waiting = outbox.waiting.filter((parcel) => !denied.includes(parcel));
  for (const parcel of denied) {
    const { xml, receipt } = parcel;
    parcel.receipt = undefined;
    parcel.xml = `<message from="${kernel.config.domain}"/>`;
    outbox.length += (outbox.written.includes(parcel) ? parcel.xml.length : 0) - xml.length;
    receipt?.(false);
  }
  countWaiting(kernel, outbox, outbox.length);
}

/** Takes stanzas out of what is queued for a detached session, and tells their senders. */
export function discardWaiting(kernel: Kernel, resource: Resource, isDiscarded: (xml: string) => boolean): void {
  const { outbox, deferred } = resource;
  if (outbox === undefined) return;
  deferred?.screen((xml) => !isDiscarded(xml));
  const discarded = outbox.waiting.filter(({ xml }) => isDiscarded(xml));
  outbox.waiting = outbox.waiting.filter(({ xml }) => !isDiscarded(xml));
  for (const { xml } of discarded) outbox.length -= xml.length;
  countWaiting(kernel, outbox, outbox.length);
  for (const { receipt } of discarded) receipt?.(false);
}

/** The stream is lost. What was written is kept for longer than the reads that it came in. */
export function keepForReturn(kernel: Kernel, resource: Resource): void {
  const { outbox } = resource;
  if (outbox === undefined) return;
  for (const parcel of outbox.written) parcel.xml = detached(parcel.xml);
  outbox.detachedAt = kernel.at;
  resource.deferred ??= new DeferredStanzas();
  countWaiting(kernel, outbox, outbox.length);
  advanceOutbox(kernel, resource, { type: 'stream.lost' });
}

/** Another stream has the session: what it has not had comes again, and then what has come meanwhile. */
export function sendAgain(kernel: Kernel, resource: Resource, h: number): void {
  const { outbox } = resource;
  if (outbox === undefined) return;
  countWaiting(kernel, outbox, 0);
  advanceOutbox(kernel, resource, { type: 'stream.resumed', h });
  const { waiting } = outbox;
  outbox.waiting = [];
  for (const { xml, receipt } of waiting) {
    outbox.length -= xml.length;
    writeNow(kernel, resource, xml, receipt);
  }
  // Each stream begins with a client that is looked at (XEP-0352 §5.2).
  wake(kernel, resource);
}

/** So many characters of an outbox count among those that wait for all lost sessions. */
export function countWaiting(kernel: Kernel, outbox: Outbox, length: number): void {
  kernel.waitingLength += length - outbox.counted;
  outbox.counted = length;
}
