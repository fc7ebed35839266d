/** `waystate/machines`: each lifecycle as a statechart of XState and as a step function, the two tables of delivery, and the
 *  catalogue of them all. Needs nothing but XState; runs in a browser. Not here: who carries out the effects
 *  (`waystate/core`). @module waystate/machines */
export * from '../src/account-host/index.ts';
export { initialAccount, stepAccount } from './account/step.ts';
export type {
  AccountEffect, AccountEvent, AccountLedger, AccountSettings, AccountState, AccountStep,
} from './account/api.ts';
export { initialResource, stepResource } from './resource/step.ts';
export { isAvailable, recipientsOf } from './resource/recipients.ts';
export type { ResourceSnapshot } from './resource/actor.ts';
export type { Recipients } from './resource/recipients.ts';
export type { ResourceStep, ResourceTimer } from './resource/api.ts';

export { catalogue } from './catalogue.ts';
export type { CatalogueEntry } from './catalogue.ts';
export { stepOf } from './engine/step.ts';
export type { Step, Stepper } from './engine/step.ts';
export { wires } from './wires.ts';

export { acknowledgedMachine, stepAcknowledged } from './resource/acknowledged.ts';
export { componentMachine, stepComponent } from './streams/component.ts';
export { messageMachine, stepMessage } from './inbox/message.ts';
export { ledgerMachine, stepLedger } from './inbox/ledger.ts';
export { readerMachine, stepReader } from './inbox/reader.ts';
export { stepTexts, textsMachine } from './inbox/texts.ts';
export { deliveryMachine, stepDelivery } from './sessions/delivery.ts';
export { loginMachine, stepLogin } from './sessions/login.ts';
export { directedPresenceMachine, stepDirectedPresence } from './resource/directed-presence.ts';
export { homeMachine, stepHome } from './server/home.ts';
export { iqMachine, stepIq } from './resource/iq.ts';
export { linkMachine, stepLink } from './streams/link.ts';
export { notificationMachine, stepNotification } from './account/notification.ts';
export { occupantMachine, stepOccupant } from './rooms/occupant.ts';
export { peerMachine, stepPeer } from './streams/peer.ts';
export { presenceMachine, stepPresence } from './presence.ts';
export { roomMachine, stepRoom } from './rooms/room.ts';
export { rosterMachine, stepRoster } from './resource/roster.ts';
export { routeMachine, stepRoute } from './route.ts';
export { sessionMachine, stepSession } from './session.ts';
export { stallMachine, stepStall } from './sessions/stall.ts';
export { missedMachine, stepMissed } from './account/missed.ts';
export { removalMachine, stepRemoval } from './account/removal.ts';
export { residenceMachine, stepResidence } from './rooms/residence.ts';
export { stepSubscriber, subscriberMachine } from './rooms/subscriber.ts';
export { shutdownMachine, stepShutdown } from './server/shutdown.ts';
export { stepStream, streamMachine } from './streams/stream.ts';
export { stepSubscription, subscriptionMachine } from './account/subscription.ts';
export type { SubscriptionEvent } from './account/subscription.ts';
export { stepVisit, visitMachine } from './resource/visit.ts';
export { boshMachine, stepBosh } from './streams/bosh.ts';
export { stepTransport, transportMachine } from './streams/transport.ts';

export { whetherToBare, whetherToFull } from './whether.ts';
export type { Eligibility, Reach } from './whether.ts';
export { which } from './which.ts';
export type { PresenceView } from './which.ts';
export type {
  BareJid, FullJid, MessageType, NonEmpty, StanzaErrorCondition, StreamErrorCondition,
} from './vocabulary.ts';
