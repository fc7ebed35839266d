/** The order of one stream: what comes over it is processed one by one, and what a stanza needs of
 *  the store holds up the next ones of this stream, and of no other. Spec: RFC 6120 §10.1. @module */
import type { Element } from 'ltx';
import { archivesAccounts } from '../config/config.ts';
import { arriveOrNot } from '../messages/coming.ts';
import { hasOtherWithCarbons } from '../messages/carbons.ts';
import { isForArchive, isForStore, isHandedOver } from '../messages/reach.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { OrderedQueue, hasRoomForWrite } from '../support/ordered-queue.ts';
import { isWrite } from '../routing/iq.ts';
import { answerInTime, mayOvertake } from './acknowledgements.ts';
import { receive } from './receive.ts';
import { takeNextStep } from './sasl2.ts';
import type { Queued, Stream } from '../state/resources.ts';

const inputs = new OrderedQueue<Kernel, Stream, Queued>({
  mayBegin: mayProceed,
  begin(kernel, stream, input) {
    receive(kernel, stream, input);
    // Only an input that has waited in the queue can have been awaited.
    if (stream.isProceeding) settle(kernel, stream);
  },
  setPaused({ effects, reading }, { id }, isPaused) {
    effects.push(...(isPaused ? reading.pause(id, 'backlog') : reading.resume(id, 'backlog')));
  },
});

/** Processes an input of a stream, or keeps it until the ones before it are done with. */
export function enqueue(kernel: Kernel, stream: Stream, input: Queued): void {
  stream.isSilent = false;
  // Nobody waits for the outcome of a negotiation whose transport is dead.
  const isMoot = input.type === 'stream.lost' && !stream.isBound;
  if (isMoot) {
    stream.queue = [];
    return receive(kernel, stream, input);
  }
  if (mayOvertake(stream, input)) return receive(kernel, stream, input);
  const isWaiting = inputs.add(kernel, stream, input);
  if (isWaiting && input.type === 'stream.element') answerInTime(kernel, stream, input.element);
}

/** An input may be processed when nothing is before it; a message for the store, or what a client publishes, also behind others
 *  of these, so that they are made durable together. The store keeps their order, and nothing else of the stream goes on before all
 *  of them are durable. */
function mayProceed(kernel: Kernel, stream: Stream, input: Queued): boolean {
  if (!stream.isBusy) return true;
  if (!hasRoomForWrite(kernel, stream) || input.type !== 'stream.element') return false;
  if (mayOvertakeCopy(kernel, stream, input.element)) return false;
  return (stream.isHandingOver && isHandedOver(kernel, input.element)) || isForStore(kernel, input.element) || (stream.resource !== undefined && isWrite(kernel, stream.resource, input.element));
}

/** The stanza at hand is done with: go on with those that wait. */
export function whenIdle(kernel: Kernel, stream: Stream): void {
  if (takeNextStep(kernel, stream)) return;
  stream.isBusy = false;
  stream.isStoring = false;
  stream.isShowing = false;
  settle(kernel, stream);
  // The runtime may have read more of a stream that was paused, and brings that only after this step.
  const { isPaused } = stream;
  inputs.drain(kernel, stream);
  if (stream.successors === undefined || isPaused || stream.isBusy || stream.queue.length > 0) return;
  for (const goOn of stream.successors) goOn();
}

/** What waits for the presence that the stream brings may be able to go on. */
function settle(kernel: Kernel, { resource }: Stream): void {
  if (resource !== undefined) arriveOrNot(kernel, resource);
}

/** A message that is not archived is copied to its sender's other clients at once, and an archived one before it only
 *  when the archive has answered (RFC 6120 §10.1, XEP-0280 §6). */
function mayOvertakeCopy(kernel: Kernel, { resource, isHandingOver }: Stream, element: Element): boolean {
  if (element.name !== 'message' || isHandingOver || resource === undefined) return false;
  if (!archivesAccounts(kernel.config)) return false;
  return hasOtherWithCarbons(resource.account, resource) && !isForArchive(kernel, element);
}
