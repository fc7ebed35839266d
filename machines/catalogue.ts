/** Every machine with its name, the range of its specification, and an alphabet: representatives of
 *  each event, one for each way in which a guard can answer. For tests, pages and checkers. @module */
import type { AnyStateMachine, EventFrom } from 'xstate';
import { stepAcknowledged } from './acknowledged.ts';
import { stepBosh } from './bosh.ts';
import { stepComponent } from './component.ts';
import { stepDelivery } from './delivery.ts';
import { stepDirectedPresence } from './directed-presence.ts';
import { stepFarewell } from './farewell.ts';
import { stepHome } from './home.ts';
import { stepInbox } from './inbox.ts';
import { stepIq } from './iq.ts';
import { stepLink } from './link.ts';
import { stepMissed } from './missed.ts';
import { stepNotification } from './notification.ts';
import { stepPeer } from './peer.ts';
import { stepOccupant } from './occupant.ts';
import { stepPresence } from './presence.ts';
import { stepReceiver } from './receiver.ts';
import { stepResidence } from './residence.ts';
import { stepRoom } from './room.ts';
import { stepRoster } from './roster.ts';
import { stepRoute } from './route.ts';
import { stepSession } from './session.ts';
import { stepShutdown } from './shutdown.ts';
import { stepStall } from './stall.ts';
import { stepStream } from './stream.ts';
import { stepSubscription } from './subscription.ts';
import { stepTransport } from './transport.ts';
import { stepVisit } from './visit.ts';
import type { Stepper, TimerEvent } from './step.ts';

/** One machine of the house. */
export interface CatalogueEntry<M extends AnyStateMachine = AnyStateMachine> {
  /** The file's name, and the word for it in pages and traces. */
  readonly name: string;
  /** What the machine is about, in a sentence. */
  readonly about: string;
  readonly spec: string;
  /** The server does not run this machine: it is for programs that embed it. */
  readonly isForEmbedding?: true;
  readonly step: Stepper<M>;
  readonly alphabet: readonly (EventFrom<M> | TimerEvent)[];
}

/** Checks an entry's alphabet against its machine's events. */
function entry<M extends AnyStateMachine>(of: CatalogueEntry<M>): CatalogueEntry {
  return of as unknown as CatalogueEntry;
}

const directions = ['outbound', 'inbound'] as const;
const subscriptionTypes = ['subscribe', 'unsubscribe', 'subscribed', 'unsubscribed'] as const;

/** The catalogue, in the order in which a user meets the machines.
 *  @example
 *  const route = catalogue.find(({ name }) => name === 'route');
 *  route?.spec; // 'RFC 6120 §4.4, DESIGN D1, D5, D6'
 *  Object.keys(route?.step.machine.states ?? {}); // ['open', 'draining', 'detached', 'retired', 'closed'] */
export const catalogue: readonly CatalogueEntry[] = [
  entry({
    name: 'stream', about: 'The stream of one client, from its transport to its end.', spec: 'RFC 6120 §4-§7', step: stepStream,
    alphabet: [
      { type: 'header.received', secure: false }, { type: 'header.received', secure: true },
      { type: 'tls.requested', offered: true }, { type: 'tls.requested', offered: false }, { type: 'tls.established' },
      { type: 'auth.requested', mechanism: 'PLAIN', permitted: true }, { type: 'auth.requested', mechanism: 'PLAIN', permitted: false },
      { type: 'auth.responded' }, { type: 'auth.aborted' },
      { type: 'sasl.challenged', data: '' }, { type: 'sasl.succeeded' }, { type: 'sasl.failed', condition: 'not-authorized' },
      { type: 'sasl2.succeeded' }, { type: 'sasl2.completed' },
      { type: 'bind.requested' }, { type: 'bind.succeeded' }, { type: 'bind.failed', condition: 'resource-constraint' },
      { type: 'stanza.received' }, { type: 'stream.failed', condition: 'not-well-formed' }, { type: 'resource.replaced' },
      { type: 'stream.ended' }, { type: 'stream.lost' }, { type: 'route.closed' },
      { type: 'resume.requested' }, { type: 'resume.succeeded' }, { type: 'resume.failed', condition: 'item-not-found' },
      { type: 'session.taken' }, { type: 'reader.stuck' }, { type: 'stream.suspended' },
      { type: 'xstate.after.unauthenticatedTimeout.stream.negotiating' }, { type: 'xstate.after.closeTimeout.stream.closing' },
    ],
  }),
  entry({
    name: 'session', about: 'The session of one connected resource.', spec: 'RFC 6120 §7, XEP-0198 §5', step: stepSession,
    alphabet: [
      { type: 'stream.ended' }, { type: 'stream.lost' }, { type: 'resource.replaced' }, { type: 'resumption.enabled' }, { type: 'session.claimed' }, { type: 'session.resumed' },
      { type: 'session.abandoned' }, { type: 'acks.enabled' }, { type: 'session.suspended' },
      { type: 'xstate.after.resumptionTimeout.session.detached' },
    ],
  }),
  entry({
    name: 'presence', about: 'The presence of one connected resource.', spec: 'RFC 6121 §4', step: stepPresence,
    alphabet: [
      { type: 'presence.available', priority: 1 }, { type: 'presence.available', priority: -1 }, { type: 'presence.unavailable' },
      { type: 'presence.invisible', probe: true }, { type: 'presence.invisible', probe: false }, { type: 'presence.visible' }, { type: 'session.ended' },
    ],
  }),
  entry({
    name: 'directed-presence', about: 'What one resource has told one entity by directed presence.', spec: 'RFC 6121 §4.6', step: stepDirectedPresence,
    alphabet: [
      { type: 'directed.available' }, { type: 'directed.unavailable' }, { type: 'resource.available' },
      { type: 'resource.unavailable', broadcast: false }, { type: 'resource.unavailable', broadcast: true },
    ],
  }),
  entry({
    name: 'subscription', about: 'The subscription between a user and one contact.', spec: 'RFC 6121 §3, §A', step: stepSubscription,
    alphabet: directions.flatMap((direction) => subscriptionTypes.map((type) => ({ type: `${direction}.${type}` as const }))),
  }),
  entry({
    name: 'roster', about: 'One resource\'s interest in its account\'s roster.', spec: 'RFC 6121 §2', step: stepRoster,
    alphabet: [{ type: 'roster.requested' }, { type: 'roster.changed' }, { type: 'push.settled' }],
  }),
  entry({
    name: 'iq', about: 'One request that the server has made of a client.', spec: 'RFC 6120 §8.2.3', step: stepIq,
    alphabet: [{ type: 'answer.received' }, { type: 'session.ended' }, { type: 'xstate.after.requestTimeout.iq.pending' }],
  }),
  entry({
    name: 'visit', about: 'What one full JID knows of one room, and what the room owes it.',
    spec: 'XEP-0045 §7, XEP-0410 §3.2, DESIGN D1, D5', step: stepVisit,
    alphabet: [
      { type: 'directed.available' }, { type: 'directed.unavailable' }, { type: 'room.entered' },
      { type: 'room.entered', isUntold: true }, { type: 'room.entered', isLate: true }, { type: 'room.refused' },
      { type: 'room.refused', isByRoom: true }, { type: 'room.refused', isInDoubt: true }, { type: 'room.left' },
      { type: 'room.unreachable' }, { type: 'check.due' }, { type: 'check.passed' }, { type: 'check.ambiguous' },
      { type: 'check.absent' }, { type: 'check.failed' }, { type: 'session.replacing' }, { type: 'session.replaced' },
      { type: 'wait.ended' }, { type: 'route.closed' }, { type: 'visit.expired' },
    ],
  }),
  entry({
    name: 'farewell', about: 'Only the goodbye that a room owes, for programs that join machines themselves.', spec: 'XEP-0045 §7, DESIGN D5', step: stepFarewell,
    isForEmbedding: true,
    alphabet: [{ type: 'directed.available' }, { type: 'directed.repeated' }, { type: 'directed.unavailable' }, { type: 'room.entered' }, { type: 'room.refused' }, { type: 'room.left' }, { type: 'session.replaced' }],
  }),
  entry({
    name: 'route', about: 'The life of a route, until whoever it leads to has been told that it left.', spec: 'RFC 6120 §4.4, DESIGN D1, D5, D6', step: stepRoute,
    alphabet: [
      { type: 'answer.owed' }, { type: 'answer.settled' }, { type: 'drain.begun' }, { type: 'route.abandoned' }, { type: 'route.displaced' }, { type: 'route.retired' },
      { type: 'session.detached' }, { type: 'session.attached' }, { type: 'route.replaced' },
      { type: 'xstate.after.drainTimeout.route.draining' },
    ],
  }),
  entry({
    name: 'delivery', about: 'Whether stanzas for one resource are written at once or held back.',
    spec: 'RFC 6120 §10.1, XEP-0160 §2, DESIGN D7, D8, D17, D19', step: stepDelivery,
    alphabet: [
      { type: 'messages.stored' }, { type: 'page.sent' }, { type: 'page.outdated' }, { type: 'page.confirmed' },
      { type: 'reading.ended' }, { type: 'socket.congested' }, { type: 'socket.drained', isBehind: false },
      { type: 'socket.drained', isBehind: true }, { type: 'route.closed' }, { type: 'ack.delayed' },
      { type: 'messages.unreceived' }, { type: 'wait.ended' }, { type: 'xstate.after.offlineWait.delivery.waiting' },
      { type: 'request.received' }, { type: 'limit.reached' }, { type: 'xstate.after.offlineWait.delivery.postponed' },
    ],
  }),
  entry({
    name: 'receiver', about: 'Which of its user\'s earlier messages one session is to get.',
    spec: 'RFC 6121 §8.5, XEP-0013 §2.2, DESIGN D10, D19', step: stepReceiver,
    alphabet: [
      { type: 'session.addressed' }, { type: 'session.chosen' }, { type: 'client.available' },
      { type: 'fetch.requested' },
    ],
  }),
  entry({
    name: 'inbox', about: 'One message that an account is owed, until a client or the store has it.',
    spec: 'RFC 6121 §8.5, XEP-0198 §4, DESIGN D7, D10, D11', step: stepInbox,
    alphabet: [
      { type: 'message.held' }, { type: 'turn.begun' }, { type: 'message.refused' }, { type: 'store.asked' },
      { type: 'store.confirmed' }, { type: 'store.refused' }, { type: 'copy.sent' }, { type: 'copy.received' },
      { type: 'copy.seen' }, { type: 'copy.lost' }, { type: 'sessions.changed' }, { type: 'receipt.restored' },
      { type: 'client.available' }, { type: 'copy.written' },
    ],
  }),
  entry({
    name: 'acknowledged', about: 'What two ends of a stream know of each other\'s stanzas.', spec: 'XEP-0198 §4, §5', step: stepAcknowledged,
    alphabet: [
      { type: 'counting.begun', modulus: 3, window: 2 }, { type: 'stanza.written' }, { type: 'stanza.handled' }, { type: 'ack.requested' }, { type: 'ack.wanted' },
      { type: 'ack.received', h: 0 }, { type: 'ack.received', h: 1 }, { type: 'ack.received', h: 2 }, { type: 'stream.lost' },
      { type: 'stream.resumed', h: 0 }, { type: 'stream.resumed', h: 1 }, { type: 'queue.released' }, { type: 'xstate.after.ackDelay.acknowledged.due' },
      { type: 'stanza.written', hasMore: true }, { type: 'receipt.awaited' },
    ],
  }),
  entry({
    name: 'stall', about: 'Whether a client without acknowledgements has stopped reading.',
    spec: 'RFC 6121 §8.5.2.1.1, DESIGN D11', step: stepStall,
    alphabet: [
      { type: 'socket.blocked' }, { type: 'socket.congested' }, { type: 'socket.unblocked' },
      { type: 'client.arrived' }, { type: 'overdue.cleared' },
    ],
  }),
  entry({
    name: 'notification', about: 'When the device of a session is sent a push notification.',
    spec: 'XEP-0357 §7, XEP-0198 §4, §5', step: stepNotification,
    alphabet: [
      { type: 'message.sent', isUrgent: false }, { type: 'message.sent', isUrgent: true },
      { type: 'message.acknowledged', isLast: false }, { type: 'message.acknowledged', isLast: true },
      { type: 'session.detached' }, { type: 'session.resumed' }, { type: 'queue.overflowed' }, { type: 'push.ended' },
      { type: 'session.terminated' },
      { type: 'xstate.after.pushDelay.notification.pending' },
      { type: 'xstate.after.resumptionTimeout.notification.detached.expected' },
    ],
  }),
  entry({
    name: 'link', about: 'The link from one domain of this server to one of another.', spec: 'RFC 6120 §4-§6, §10.4, XEP-0178, XEP-0220, XEP-0288', step: stepLink,
    alphabet: [
      { type: 'stanza.queued' }, { type: 'verification.queued' }, { type: 'stream.adopted' }, { type: 'stream.suspended' }, { type: 'connection.opened' }, { type: 'connection.refused', condition: 'remote-server-not-found' },
      ...(['tls', 'external', 'dialback', 'nothing'] as const).map((next) => ({ type: 'features.received' as const, next })),
      { type: 'tls.proceeded' }, { type: 'tls.refused' }, { type: 'tls.established' },
      { type: 'sasl.succeeded' }, { type: 'sasl.failed', next: 'dialback' }, { type: 'sasl.failed', next: 'nothing' },
      { type: 'key.accepted' }, { type: 'key.rejected', condition: 'remote-server-timeout' }, { type: 'management.offered' }, { type: 'management.agreed' }, { type: 'link.idle' },
      { type: 'stream.failed' }, { type: 'stream.ended' }, { type: 'stream.lost' },
      { type: 'xstate.after.linkTimeout.link.opening' }, { type: 'xstate.after.closeTimeout.link.closing' }, { type: 'xstate.after.closeTimeout.link.leaving' },
    ],
  }),
  entry({
    name: 'peer', about: 'A stream that another server has opened, until its end.', spec: 'RFC 6120 §4-§6, XEP-0178, XEP-0220', step: stepPeer,
    alphabet: [
      { type: 'header.received' }, { type: 'tls.requested', offered: true }, { type: 'tls.requested', offered: false }, { type: 'tls.established' },
      { type: 'auth.requested', permitted: true }, { type: 'auth.requested', permitted: false },
      { type: 'key.received' }, { type: 'key.accepted' }, { type: 'key.rejected' }, { type: 'stanza.refused' },
      { type: 'stream.failed', condition: 'not-well-formed' }, { type: 'stream.ended' }, { type: 'stream.lost' },
      { type: 'xstate.after.unauthenticatedTimeout.peer.negotiating' }, { type: 'xstate.after.closeTimeout.peer.closing' },
    ],
  }),
  entry({
    name: 'component', about: 'The stream of a component, which serves a domain of its own.', spec: 'XEP-0114 §3', step: stepComponent,
    alphabet: [
      { type: 'header.received' }, { type: 'handshake.received', permitted: true }, { type: 'handshake.received', permitted: false }, { type: 'stanza.refused' },
      { type: 'stream.failed', condition: 'not-well-formed' }, { type: 'stream.ended' }, { type: 'stream.lost' },
      { type: 'xstate.after.unauthenticatedTimeout.component.negotiating' }, { type: 'xstate.after.closeTimeout.component.closing' },
    ],
  }),
  entry({
    name: 'transport', about: 'The connection under a stream, until the peer has read all and the socket is gone.',
    spec: 'RFC 6120 §4.4, §4.6', step: stepTransport,
    alphabet: [
      { type: 'peer.closed' }, { type: 'peer.hungUp' }, { type: 'peer.failed', condition: 'not-well-formed' },
      { type: 'peer.silent' }, { type: 'close.requested' }, { type: 'disconnect.requested' },
      { type: 'output.progressed' }, { type: 'output.flushed' }, { type: 'socket.closed' }, { type: 'input.finished' },
      { type: 'xstate.after.lingerTimeout.transport.ending' },
      { type: 'xstate.after.stallTimeout.transport.ending.closing' },
      { type: 'xstate.after.closeTimeout.transport.ending.closed' },
      { type: 'xstate.after.stallTimeout.transport.ending.leaving' },
      { type: 'xstate.after.closeTimeout.transport.ending.lingering' },
    ],
  }),
  entry({
    name: 'bosh', about: 'One BOSH session: the requests that carry a stream, and what the client has read.',
    spec: 'XEP-0124 §8-§14', step: stepBosh,
    alphabet: [
      { type: 'request.received' }, { type: 'terminate.received' }, { type: 'request.abandoned' }, { type: 'request.repeated' },
      { type: 'output.ready', needsAck: true }, { type: 'output.ready', needsAck: false },
      { type: 'answer.repeated' }, { type: 'terminate.received', keepsHeld: true },
      { type: 'answer.acknowledged' }, { type: 'stream.closed' }, { type: 'session.failed' }, { type: 'listener.closed' },
      { type: 'xstate.after.inactivityTimeout.bosh.open.idle' },
      { type: 'xstate.after.waitTimeout.bosh.open.holding' },
      { type: 'xstate.after.inactivityTimeout.bosh.open.abandoned' },
      { type: 'xstate.after.inactivityTimeout.bosh.open.unacknowledged' },
      { type: 'xstate.after.inactivityTimeout.bosh.open.terminating' },
      { type: 'xstate.after.inactivityTimeout.bosh.open.closing' },
      { type: 'xstate.after.lingerTimeout.bosh.ended' },
    ],
  }),
  entry({
    name: 'room', about: 'The life of a room.', spec: 'XEP-0045 §10', step: stepRoom,
    alphabet: [
      { type: 'configuration.submitted', persistent: false, occupied: true }, { type: 'configuration.submitted', persistent: false, occupied: false },
      { type: 'configuration.submitted', persistent: true, occupied: true }, { type: 'configuration.cancelled' }, { type: 'record.changed' },
      { type: 'room.emptied' }, { type: 'room.destroyed' },
    ],
  }),
  entry({
    name: 'occupant', about: 'One occupant of a room, and the role of its visit.', spec: 'XEP-0045 §5.1, §7', step: stepOccupant,
    alphabet: [
      { type: 'occupant.entered', affiliation: 'owner', moderated: true }, { type: 'occupant.entered', affiliation: 'member', moderated: true },
      { type: 'occupant.entered', affiliation: 'none', moderated: true }, { type: 'occupant.entered', affiliation: 'none', moderated: false },
      { type: 'session.entered' }, { type: 'session.left', last: true }, { type: 'session.left', last: false },
      { type: 'session.failed', last: true }, { type: 'session.failed', last: false }, { type: 'presence.changed' }, { type: 'nick.changed' },
      { type: 'role.changed', role: 'visitor' }, { type: 'role.changed', role: 'participant' }, { type: 'role.changed', role: 'moderator' }, { type: 'occupant.kicked' },
      { type: 'affiliation.changed', from: 'none', to: 'outcast', moderated: false, membersOnly: false },
      { type: 'affiliation.changed', from: 'member', to: 'none', moderated: false, membersOnly: true },
      { type: 'affiliation.changed', from: 'member', to: 'none', moderated: true, membersOnly: false },
      { type: 'affiliation.changed', from: 'none', to: 'member', moderated: true, membersOnly: false },
      { type: 'affiliation.changed', from: 'member', to: 'admin', moderated: true, membersOnly: false },
      { type: 'affiliation.changed', from: 'owner', to: 'none', moderated: true, membersOnly: false },
      { type: 'affiliation.changed', from: 'owner', to: 'none', moderated: true, membersOnly: true },
      { type: 'affiliation.changed', from: 'owner', to: 'member', moderated: true, membersOnly: true },
      { type: 'configuration.changed', affiliation: 'none', moderated: false, membersOnly: true },
      { type: 'configuration.changed', affiliation: 'none', moderated: false, membersOnly: false },
      { type: 'room.destroyed' }, { type: 'service.stopped' },
    ],
  }),
  entry({
    name: 'residence', about: 'Whether the room of an address is in memory.',
    spec: 'XEP-0045 §4.2', step: stepResidence,
    alphabet: [
      { type: 'store.needed' }, { type: 'store.answered', found: true }, { type: 'store.answered', found: false },
      { type: 'store.failed' }, { type: 'room.used', occupied: true }, { type: 'room.used', occupied: false },
      { type: 'room.destroyed' }, { type: 'room.expired', hold: 'none' }, { type: 'room.expired', hold: 'work' },
      { type: 'room.expired', hold: 'unsaved' }, { type: 'room.expired', hold: 'unstored' },
    ],
  }),
  entry({
    name: 'missed', about: 'Whether an account has missed something in one conversation, and has been notified.',
    spec: 'XEP-0357 §7', step: stepMissed,
    alphabet: [
      { type: 'message.missed' }, { type: 'message.sent' }, { type: 'copy.lost' }, { type: 'message.received' },
      { type: 'notification.sent' }, { type: 'position.read', isLast: true }, { type: 'position.read', isLast: false },
      { type: 'conversation.opened' }, { type: 'conversation.left' }, { type: 'conversation.muted' },
      { type: 'conversation.expired' },
    ],
  }),
  entry({
    name: 'home', about: 'The life of the core that serves one shard of a cluster.', spec: 'DESIGN D13', step: stepHome,
    alphabet: [
      { type: 'work.done' }, { type: 'drain.requested' }, { type: 'move.requested' }, { type: 'close.requested' },
    ],
  }),
  entry({
    name: 'shutdown', about: 'How a core ends its clients\' streams, and then its links.',
    spec: 'RFC 6120 §4.9.3.20, XEP-0198 §5', step: stepShutdown,
    alphabet: [
      { type: 'stop.requested' }, { type: 'restart.requested' }, { type: 'move.requested' },
      { type: 'close.requested' }, { type: 'clients.left' },
    ],
  }),
];
