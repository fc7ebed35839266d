/** `waystate/machines`: each lifecycle as a statechart of XState and as a step function, the two tables of delivery, and the
 *  catalogue of them all. Needs nothing but XState; runs in a browser. Not here: who carries out the effects
 *  (`waystate/core`). @module waystate/machines */
export * from '../src/account-host/index.ts';
export { initialAccount, stepAccount } from './account/step.ts';
export type {
  AccountEffect, AccountEvent, AccountOptions, AccountSettings, AccountState, AccountStep,
} from './account/api.ts';
export { initialResource, stepResource } from './resource/step.ts';
export { isAvailable, recipientsOf } from './resource/recipients.ts';
export type { ResourceSnapshot } from './resource/actor.ts';
export type { Recipients } from './resource/recipients.ts';
export type {
  PlainState, ResourceStep, ResourceTimer, ResourceTransition, ResourceVisit,
} from './resource/api.ts';

export { catalogue } from './catalogue.ts';
export type { CatalogueEntry } from './catalogue.ts';
export { stepOf } from './engine/step.ts';
export type { CancelTimer, Cite, EffectOf, Section, StartTimer, Step, Stepper, TimerEvent } from './engine/step.ts';
export { createConnection } from '../src/hub/connection.ts';
export type { Connection, ConnectionCalls, ConnectionOptions } from '../src/hub/connection.ts';
export * from '../src/hub/deprecated.ts';
export { routeStaysOpen, routeWaitsForRoom, watch } from './compat/watch.ts';
export type { ActorStep, ActorTheorem, ActorViolation, WatchedActors } from './compat/watch.ts';
export { wires } from './wires.ts';
export type { Wire } from './wires.ts';

export { acknowledgedMachine, isWithin, stepAcknowledged } from './resource/acknowledged.ts';
export type { AcknowledgedContext, AcknowledgedEvent, AnyAcknowledgedEvent } from './resource/acknowledged.ts';
export { componentMachine, stepComponent } from './streams/component.ts';
export type { ComponentEvent } from './streams/component.ts';
export { inboxMachine, stepInbox } from './messages/inbox.ts';
export type { AnyInboxEvent, InboxContext, InboxEvent } from './messages/inbox.ts';
export { deliveryMachine, stepDelivery } from './messages/delivery.ts';
export type { AnyDeliveryEvent, DeliveryContext, DeliveryEvent } from './messages/delivery.ts';
export { loginMachine, stepLogin } from './messages/login.ts';
export type { LoginEvent } from './messages/login.ts';
export { receiverMachine, stepReceiver } from './messages/receiver.ts';
export type { ReceiverEvent } from './messages/receiver.ts';
export { directedPresenceMachine, stepDirectedPresence } from './resource/directed-presence.ts';
export type { DirectedPresenceEvent } from './resource/directed-presence.ts';
export { farewellMachine, stepFarewell } from './compat/farewell.ts';
export type { FarewellContext, FarewellEvent } from './compat/farewell.ts';
export { homeMachine, stepHome } from './server/home.ts';
export type { HomeContext, HomeEvent, HomeState } from './server/home.ts';
export { iqMachine, stepIq } from './resource/iq.ts';
export type { IqEvent } from './resource/iq.ts';
export { linkMachine, stepLink } from './streams/link.ts';
export type { LinkEvent, LinkFailure, Offer } from './streams/link.ts';
export { notificationMachine, stepNotification } from './account/notification.ts';
export type { NotificationContext, NotificationEvent } from './account/notification.ts';
export { occupantMachine, stepOccupant } from './rooms/occupant.ts';
export type { OccupantEvent } from './rooms/occupant.ts';
export { peerMachine, stepPeer } from './streams/peer.ts';
export type { PeerContext, PeerEvent } from './streams/peer.ts';
export { presenceMachine, stepPresence } from './presence.ts';
export type { PresenceContext, PresenceEvent } from './presence.ts';
export { roomMachine, stepRoom } from './rooms/room.ts';
export type { RoomEvent } from './rooms/room.ts';
export { rosterMachine, stepRoster } from './resource/roster.ts';
export type { RosterContext, RosterEvent } from './resource/roster.ts';
export { routeMachine, stepRoute } from './route.ts';
export type { RouteContext, RouteEvent } from './route.ts';
export { sessionMachine, stepSession } from './session.ts';
export type { SessionContext, SessionEvent } from './session.ts';
export { stallMachine, stepStall } from './messages/stall.ts';
export type { StallEvent } from './messages/stall.ts';
export { missedMachine, stepMissed } from './account/missed.ts';
export type { MissedEvent } from './account/missed.ts';
export { removalMachine, stepRemoval } from './account/removal.ts';
export type { RemovalEvent } from './account/removal.ts';
export { residenceMachine, stepResidence } from './rooms/residence.ts';
export type { ResidenceEvent } from './rooms/residence.ts';
export { stepSubscriber, subscriberMachine } from './rooms/subscriber.ts';
export type { SubscriberEvent } from './rooms/subscriber.ts';
export { shutdownMachine, stepShutdown } from './server/shutdown.ts';
export type { ShutdownEvent } from './server/shutdown.ts';
export { stepStream, streamMachine } from './streams/stream.ts';
export type { StreamContext, StreamEvent } from './streams/stream.ts';
export { stepSubscription, subscriptionMachine } from './account/subscription.ts';
export type { SubscriptionContext, SubscriptionEvent } from './account/subscription.ts';
export { stepVisit, visitMachine } from './resource/visit.ts';
export type { VisitContext, VisitEvent } from './resource/visit.ts';
export { boshMachine, stepBosh } from './streams/bosh.ts';
export type { BoshEvent } from './streams/bosh.ts';
export { stepTransport, transportMachine } from './streams/transport.ts';
export type { TransportContext, TransportEvent } from './streams/transport.ts';

export { whetherToBare, whetherToFull } from './whether.ts';
export type { Eligibility, Reach } from './whether.ts';
export { which } from './which.ts';
export type { PresenceView } from './which.ts';
export type {
  Affiliation, BareJid, FullJid, MessageType, NonEmpty, Role, SaslFailureCondition, StanzaErrorCondition, StanzaKind,
  StreamErrorCondition, StreamErrorContent, SubscriptionState,
} from './vocabulary.ts';
