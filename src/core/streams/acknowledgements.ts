/** What a client says of stanzas that it has or wants acknowledged. Spec: XEP-0198 §3, §4, §6. Not here: the counts
 *  (outbox.ts), sessions that are asked for before a resource is bound (sessions/resumption.ts). @module */
import type { Element } from 'ltx';
import { isWithin } from '../../../machines/resource/acknowledged.ts';
import { COUNT_PATIENCE_MS } from '../../../machines/resource/counts.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { ackXml, countIn, failedXml } from '../stanzas/acknowledgements.ts';
import { advanceOutbox } from '../kernel/write.ts';
import type { Queued, Resource, Stream } from '../state/resources.ts';
import { beginCounting, enable } from '../sessions/resumption.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';

/** A first-level element of a bound stream that belongs to stream management. */
export function receiveAcknowledgement(kernel: Kernel, stream: Stream, resource: Resource, element: Element): void {
  const { outbox } = resource;
  if (outbox === undefined) {
    if (element.name !== 'enable') return kernel.send(stream, failedXml('unexpected-request'));
    return enable(kernel, resource, element, (enabled) => {
      kernel.send(stream, serialize(enabled));
      beginCounting(kernel, resource);
    });
  }
  switch (element.name) {
    case 'r':
      kernel.cancelTimer(timerOf(stream));
      return advanceOutbox(kernel, resource, { type: 'ack.requested' });
    case 'a': {
      const h = countIn(element);
      if (h === undefined)
        return kernel.dismiss(resource, { condition: 'undefined-condition', text: 'An acknowledgement has a count' });
      const count = outbox.takeCount(h, resource.uncounted);
      resource.uncounted = 0;
      kernel.advance(resource, { type: 'messages.received', upTo: count });
      // The next page of earlier messages waits for the rest, so that is asked for without the usual delay.
      if (resource.isHeldBack && outbox.state.hasTag('due')) advanceOutbox(kernel, resource, { type: 'ack.wanted' });
      return;
    }
    default:
      // Asking for the same again, or for another session, leaves all as it is (XEP-0198 §3).
      kernel.send(stream, failedXml('unexpected-request'));
  }
}

/** The server stops, and what has arrived matters still; stanzas are not handled any more, and the client will send
 *  them again. */
export function receiveLastWord(kernel: Kernel, stream: Stream, element: Element): void {
  if (stream.resource !== undefined && element.attrs.xmlns === NS.streamManagement)
    receiveAcknowledgement(kernel, stream, stream.resource, element);
}

const isAck = (input: Queued): input is Extract<Queued, { type: 'stream.element' }> =>
  input.type === 'stream.element' && input.element.name === 'a' && input.element.attrs.xmlns === NS.streamManagement;

/** Whether an input is an acknowledgement that goes before the stanzas that wait. It is no stanza, so RFC 6120 §10.1
 *  allows that. One with a wrong count waits for its turn, since it ends the stream, and so do those behind it. */
export function mayOvertake({ resource, isBound, queue }: Stream, input: Queued): boolean {
  if (!isBound || resource?.outbox === undefined || !isAck(input)) return false;
  const { outbox, uncounted } = resource;
  const h = countIn(input.element);
  if (h === undefined || queue.some(isAck)) return false;
  return isWithin(outbox.state.context, outbox.correctedCount(h, uncounted));
}

/** A request waits behind a stanza that the store holds up: after a while it is answered with what is done. */
export function answerInTime(kernel: Kernel, stream: Stream, { name, attrs }: Element): void {
  if (name !== 'r' || attrs.xmlns !== NS.streamManagement || stream.resource?.outbox === undefined) return;
  kernel.cancelTimer(timerOf(stream));
  kernel.startTimer(
    timerOf(stream),
    '',
    () => {
      const outbox = stream.isBound ? stream.resource?.outbox : undefined;
      if (outbox !== undefined) kernel.send(stream, ackXml(outbox.state.context.handled));
    },
    COUNT_PATIENCE_MS,
  );
}

/** Nobody waits for the answer any more. */
export const forgetRequest = (kernel: Kernel, stream: Stream): void => kernel.cancelTimer(timerOf(stream));

const timerOf = ({ id }: Stream): string => `answer ${id}`;
