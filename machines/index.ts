/** `waystate/machines`: each lifecycle as a statechart of XState and as a step function, the two tables of delivery, and the
 *  catalogue of them all. Needs nothing but XState; runs in a browser. Not here: who carries out the effects
 *  (`waystate/core`). @module waystate/machines */
export { initialAccount, stepAccount } from './account/step.ts';
export type {
  AccountEffect, AccountEvent, AccountOptions, AccountSession, AccountSettings, AccountState, AccountStep,
  AccountStoredMessage,
} from './account/api.ts';
export { initialResource, stepResource } from './resource/step.ts';
export { hearsPresence, isAvailable, recipientsOf } from './resource/recipients.ts';
export { fromResource, inspectResource } from './resource/actor.ts';
export type { ResourceSnapshot } from './resource/actor.ts';
export type { Recipients } from './resource/recipients.ts';
export type {
  PlainState, ResourceEffect, ResourceEvent, ResourceObserver, ResourceState, ResourceStep, ResourceTimer,
  ResourceTransition, ResourceVisit,
} from './resource/api.ts';

export { catalogue } from './catalogue.ts';
export type { CatalogueEntry } from './catalogue.ts';
export { stepOf } from './step.ts';
export type { CancelTimer, Cite, EffectOf, Section, StartTimer, Step, Stepper, TimerEvent } from './step.ts';
export { createConnection } from './connection.ts';
export type { Connection, ConnectionCalls, ConnectionOptions } from './connection.ts';
export * from './hub/index.ts';
export { routeStaysOpen, routeWaitsForRoom, watch } from './watch.ts';
export type { ActorStep, ActorTheorem, ActorViolation, WatchedActors } from './watch.ts';
export { wires } from './wires.ts';
export type { Wire } from './wires.ts';

export { acknowledgedMachine, isWithin, stepAcknowledged } from './acknowledged.ts';
export type { AcknowledgedContext, AcknowledgedEvent, AnyAcknowledgedEvent } from './acknowledged.ts';
export { componentMachine, stepComponent } from './component.ts';
export type { ComponentEvent } from './component.ts';
export { inboxMachine, stepInbox } from './inbox.ts';
export type { AnyInboxEvent, InboxContext, InboxEvent } from './inbox.ts';
export { deliveryMachine, stepDelivery } from './delivery.ts';
export type { AnyDeliveryEvent, DeliveryContext, DeliveryEvent } from './delivery.ts';
export { receiverMachine, stepReceiver } from './receiver.ts';
export type { ReceiverEvent } from './receiver.ts';
export type { SequenceRange } from './messages/ranges.ts';
export { directedPresenceMachine, stepDirectedPresence } from './directed-presence.ts';
export type { DirectedPresenceEvent } from './directed-presence.ts';
export { farewellMachine, stepFarewell } from './farewell.ts';
export type { FarewellContext, FarewellEvent } from './farewell.ts';
export { homeMachine, stepHome } from './home.ts';
export type { HomeContext, HomeEvent, HomeState } from './home.ts';
export { iqMachine, stepIq } from './iq.ts';
export type { IqEvent } from './iq.ts';
export { linkMachine, stepLink } from './link.ts';
export type { LinkEvent, LinkFailure, Offer } from './link.ts';
export { notificationMachine, stepNotification } from './notification.ts';
export type { NotificationContext, NotificationEvent } from './notification.ts';
export { occupantMachine, stepOccupant } from './occupant.ts';
export type { OccupantEvent } from './occupant.ts';
export { peerMachine, stepPeer } from './peer.ts';
export type { PeerContext, PeerEvent } from './peer.ts';
export { presenceMachine, stepPresence } from './presence.ts';
export type { PresenceContext, PresenceEvent } from './presence.ts';
export { roomMachine, stepRoom } from './room.ts';
export type { RoomEvent } from './room.ts';
export { rosterMachine, stepRoster } from './roster.ts';
export type { RosterContext, RosterEvent } from './roster.ts';
export { routeMachine, stepRoute } from './route.ts';
export type { RouteContext, RouteEvent } from './route.ts';
export { sessionMachine, stepSession } from './session.ts';
export type { SessionContext, SessionEvent } from './session.ts';
export { stallMachine, stepStall } from './stall.ts';
export type { StallEvent } from './stall.ts';
export { missedMachine, stepMissed } from './missed.ts';
export type { MissedEvent } from './missed.ts';
export { residenceMachine, stepResidence } from './residence.ts';
export type { ResidenceEvent } from './residence.ts';
export { shutdownMachine, stepShutdown } from './shutdown.ts';
export type { ShutdownEvent } from './shutdown.ts';
export { stepStream, streamMachine } from './stream.ts';
export type { StreamContext, StreamEvent } from './stream.ts';
export { stepSubscription, subscriptionMachine } from './subscription.ts';
export type { SubscriptionContext, SubscriptionEvent } from './subscription.ts';
export { stepVisit, visitMachine } from './visit.ts';
export type { VisitContext, VisitEvent } from './visit.ts';
export { boshMachine, stepBosh } from './bosh.ts';
export type { BoshEvent } from './bosh.ts';
export { stepTransport, transportMachine } from './transport.ts';
export type { TransportContext, TransportEvent } from './transport.ts';

export { whetherToBare, whetherToFull } from './whether.ts';
export type { Eligibility, Reach } from './whether.ts';
export { which } from './which.ts';
export type { PresenceView } from './which.ts';
export type {
  Affiliation, BareJid, FullJid, MessageType, NonEmpty, Role, SaslFailureCondition, StanzaErrorCondition, StanzaKind,
  StreamErrorCondition, StreamErrorContent, SubscriptionState,
} from './vocabulary.ts';
