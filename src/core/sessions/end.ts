/** The end of a session, carried from machine to machine: the session ends the presence, and drains
 *  or closes the route; the route's end lets the stream close. Spec: RFC 6120 §4.4, RFC 6121 §4.5.2,
 *  DESIGN D1, D5. Not here: the order of it, which is the machines'. @module */
import { notificationWires, wires } from '../../../machines/wires.ts';
import { stepRoute } from '../../../machines/route.ts';
import type { RouteEvent } from '../../../machines/route.ts';
import { resumptionTimeout, stepSession } from '../../../machines/session.ts';
import type { SessionEvent } from '../../../machines/session.ts';
import type { TimerEvent } from '../../../machines/step.ts';
import { letGo } from '../accounts/account.ts';
import { resumeRequests, settleRequest, suspendRequests } from '../accounts/contacts.ts';
import { endUnrequestedVisits, forgetLater, speakForRooms } from '../presence/farewells.ts';
import { invariant } from '../invariant.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { arriveOrNot } from '../messages/coming.ts';
import { relieve } from '../messages/congested.ts';
import { advanceDelivery } from '../messages/delivery.ts';
import { releasePresence, withoutReleasing } from '../messages/held.ts';
import { ackXml } from '../stanzas/acknowledgements.ts';
import { advanceOutbox, dropDeferred, keepForReturn, sendAgain, whenReceived } from '../kernel/write.ts';
import { followSessions, takeTurns } from '../messages/inbox.ts';
import { noteDraining } from '../messages/offer.ts';
import { askIfAwaited } from '../messages/receipts.ts';
import type { Resource } from '../state/resources.ts';
import { remember } from './ended.ts';
import { conclude, limitAway, refuseClaim, resumptionTimeOf } from './resumption.ts';
import { reportConnection } from './visits.ts';

/** Advances a session by one event and carries out what follows. */
export function advanceSession(kernel: Kernel, resource: Resource, event: SessionEvent | TimerEvent): void {
  const before = resource.session.value;
  const { state, effects } = kernel.transit('session', resource.jid, stepSession, resource.session, event);
  resource.session = state;
  if (state.value === 'ended' && isTerminated(kernel, resource, event))
    resource.push?.advance({ type: 'session.terminated' });
  const notice = state.value === before ? undefined : notificationWires[state.value];
  if (notice !== undefined) resource.push?.advance(notice);
  for (const effect of effects) {
    // An effect may end the session, for example by overflowing its queue.
    if (resource.session.value !== state.value) return;
    switch (effect.type) {
      case 'startTimer':
        awaitReturn(kernel, resource);
        continue;
      case 'cancelTimer':
        kernel.cancelTimer(returnTimerOf(resource));
        continue;
      case 'releaseQueue':
        releaseOutbox(kernel, resource);
        continue;
      case 'awaitAck':
        awaitAck(kernel, resource);
        continue;
      case 'detachRoute':
        detach(kernel, resource);
        continue;
      case 'drainRoute':
        // A room of this server has had its last word already; it may be held back behind what is stored.
        releasePresence(kernel, resource);
        if (resource.outbox !== undefined) resource.outbox.isClosed = true;
        break;
      case 'takeStream':
        // What the old stream has brought and nobody has begun with is not handled: the client sends it again. Its end is one all the same.
        resource.stream.queue = resource.stream.queue.filter(({ type }) => type !== 'stream.element');
        break;
      case 'endPresence':
        for (const id of [...resource.requests.keys()]) settleRequest(kernel, resource, id, { type: 'session.ended' });
        break;
    }
    kernel.carry(wires.session[effect.type], resource);
  }
  // The rest of `drainRoute` comes last: what has waited for the resource is newer than what `releaseQueue` gives back.
  if (!effects.some(({ type }) => type === 'drainRoute')) return;
  arriveOrNot(kernel, resource);
  takeTurns(kernel);
  makeRoom(kernel);
}

/** Whether it is the server that ends a session, while its client may not notice. */
const isTerminated = ({ shutdown }: Kernel, { claim }: Resource, { type }: SessionEvent | TimerEvent): boolean =>
  !shutdown.matches('serving')
  || (claim === undefined && (type === 'session.abandoned' || type === resumptionTimeout.type));

/** Starts the timer of a detached session, or starts it anew: its client has so many milliseconds to come back. */
export function awaitReturn(kernel: Kernel, resource: Resource, timeMs = resumptionTimeOf(kernel, resource)): void {
  kernel.cancelTimer(returnTimerOf(resource));
  if (resource.outbox !== undefined) resource.outbox.expiresAt = kernel.at + timeMs;
  kernel.startTimer(returnTimerOf(resource), '', () => advanceSession(kernel, resource, resumptionTimeout), timeMs);
}

const returnTimerOf = ({ generation }: Resource): string => `session ${generation}`;

/** What has arrived is awaited as a room's goodbye is, or it would be stored and come twice. */
function awaitAck(kernel: Kernel, resource: Resource): void {
  if (resource.outbox === undefined || resource.outbox.written.length === 0) return;
  advanceRoute(kernel, resource, { type: 'answer.owed' });
  advanceOutbox(kernel, resource, { type: 'ack.wanted' });
  whenReceived(resource, (isReceived) => {
    if (isReceived) advanceRoute(kernel, resource, { type: 'answer.settled' });
  });
}

/** Advances a route by one event and carries out what follows. */
export function advanceRoute(kernel: Kernel, resource: Resource, event: RouteEvent | TimerEvent): void {
  const { state, effects } = kernel.transit('route', resource.jid, stepRoute, resource.route, event);
  // This effect is carried out in the state before, since nothing can be written to a closed route.
  if (effects[0]?.type === 'flushPresence' && resource.isHeldBack) releasePresence(kernel, resource);
  const wasDraining = resource.isDraining;
  resource.route = state;
  if (resource.isDraining && !wasDraining) noteDraining(kernel, resource);
  for (const effect of effects) {
    switch (effect.type) {
      case 'closeRoute':
        closeRoute(kernel, resource);
        break;
      case 'replaceStream':
      case 'replaceSession':
        kernel.carry(wires.route[effect.type], resource);
        break;
      case 'startTimer': {
        const fired = { type: effect.params.timer };
        kernel.draining.add(resource);
        kernel.startTimer(timerOf(resource), effect.params.delay, () => advanceRoute(kernel, resource, fired));
        break;
      }
      case 'cancelTimer':
        kernel.cancelTimer(timerOf(resource));
        break;
      case 'speakForRooms':
        speakForRooms(kernel, resource);
        break;
      case 'deliverQueue':
        kernel.detached.delete(resource);
        reportConnection(kernel, resource, false);
        resumeRequests(kernel, resource);
        sendAgain(kernel, resource, resource.outbox?.returnedWith ?? 0);
        followSessions(kernel, resource.account);
        break;
      case 'redistributeQueue':
        kernel.detached.delete(resource);
        releaseOutbox(kernel, resource);
        conclude(kernel, resource);
        break;
    }
  }
}

/** The client will acknowledge nothing more: what it has not is decided about again, in slices if it is much. */
function releaseOutbox(kernel: Kernel, resource: Resource): void {
  const { outbox, account } = resource;
  if (outbox === undefined) return;
  if (outbox.resumption !== undefined) kernel.resumable.delete(outbox.resumption.id);
  withoutReleasing(kernel, () => advanceOutbox(kernel, resource, { type: 'queue.released' }));
  followSessions(kernel, account);
}

/** The stream is lost, or another one is to have the session. */
function detach(kernel: Kernel, resource: Resource): void {
  kernel.carry(wires.session.detachRoute, resource);
  keepForReturn(kernel, resource);
  // First, since what is written from here on may overflow the queue and end the session.
  kernel.detached.add(resource);
  reportConnection(kernel, resource, true);
  // The socket may have been full since before the client enabled acknowledgements, and will never drain.
  relieve(kernel, resource);
  takeTurns(kernel);
  suspendRequests(kernel, resource);
  limitAway(kernel, resource.account);
  if (resource.claim === undefined) followSessions(kernel, resource.account);
}

/** Only so many routes drain at a time; when there are more, the oldest is told in the rooms' names. */
function makeRoom(kernel: Kernel): void {
  // A stop ends all sessions at once, and no new ones follow, so the limit would only cut goodbyes and receipts short.
  if (!kernel.shutdown.matches('serving')) return;
  const [oldest] = kernel.draining;
  if (oldest !== undefined && kernel.draining.size > kernel.config.drainingLimit) advanceRoute(kernel, oldest, { type: 'route.displaced' });
}

const timerOf = (resource: Resource): string => `route ${resource.generation}`;

function closeRoute(kernel: Kernel, resource: Resource): void {
  const { account, resourcepart } = resource;
  invariant(account.resources.get(resourcepart) === resource, 'a route that closes is in the routing table');
  endUnrequestedVisits(kernel, resource);
  account.resources.delete(resourcepart);
  if (account.resources.size === 0) kernel.reconciler?.unwatch(account.jid);
  kernel.draining.delete(resource);
  kernel.events.reportEnd(resource, { user: account.jid, session: resource.jid });
  if (resource.outbox !== undefined && resource.stream.state.value !== 'closed') {
    // Or the client sends again what was handled (XEP-0198 §4).
    kernel.send(resource.stream, ackXml(resource.outbox.state.context.handled));
    if (resource.stream.state.value === 'suspended') remember(kernel, resource);
  }
  releaseOutbox(kernel, resource);
  askIfAwaited(kernel, resource);
  dropDeferred(resource);
  advanceDelivery(kernel, resource, { type: 'route.closed' });
  arriveOrNot(kernel, resource);
  takeTurns(kernel);
  followSessions(kernel, account);
  forgetLater(kernel, resource.jid);
  letGo(kernel, account);
  kernel.carry(wires.route.closeRoute, resource);
  refuseClaim(kernel, resource);
}
