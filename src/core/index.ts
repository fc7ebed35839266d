/** `waystate/core`: a whole server without I/O. `step(input, at)` gives the effects of one input, in order; what carries
 *  them out is yours, or `waystate/server`. It imports nothing of Node's; runs in a browser. @module waystate/core */
/// <reference path="../ltx.d.ts" preserve="true" />
export { createCore } from './server.ts';
export type { Census, Core } from './server.ts';
export type { Observer, Fate, Transition, Decision, Removal, RouteView, Place } from './kernel/observer.ts';
export type { AuditEntry, FollowUp, FollowUpEvent, MessageName, Refusal } from './kernel/observer.ts';
export type { DenyingItem, FateReason } from './kernel/reason.ts';
export type { Wait, WaitingMessage } from './kernel/wait.ts';
export type { LastFailure, LinkStatus } from './modules/federation/link-status.ts';
export type { SessionStatus } from './watching/sessions.ts';
export { defaultConfig, defaultFederation, defaultPubsubLimits, defaultResumption, defaultRoomLimits } from './config/config.ts';
export type { AccountLimits, ArchiveConfig, CallsConfig, ComponentConfig, ContactAddresses, CoreConfig, Delays, FederationConfig, FilesConfig, PrivacyLimits, PubsubConfig, PubsubLimits, ResumptionLimits, RoomLimits, RoomsConfig } from './config/config.ts';
export type { PrivilegeAccess, Privileges } from './config/config.ts';
export type { InvitationsConfig, ReloadableConfig } from './config/config.ts';
export type { Call, CallResult } from './application/call.ts';
export type { ChatEvent, ChatEventData, ChatEventType } from './application/chat-event.ts';
export type { Attachment, ChatContent, ChatEdit } from './application/chat-event.ts';
export type { MessageEventData, RoomEventData, SessionEventData } from './application/chat-event.ts';
export type { OfferedOperation } from './application/operation.ts';
export type { CallAnswer, EnteringMessage, LinkFailureReport } from './kernel/observer.ts';
export type { RoomDefaults } from './config/services.ts';
export type { LinkCause } from './kernel/link-cause.ts';
export type { DisplayNames, Groups, GroupsEdit } from './state/groups.ts';
export type { Channel, ConnectFailure, Input, LoginToken, Order, PeerKind, StreamHeader, StreamId } from './input.ts';
export type { SubscriptionRequest } from './kernel/feature.ts';
export type { AnyOrder, CertificateFault, ConnectCause, UpgradeStep } from './input.ts';
export type { Effect, ServerHeader, UserAgent } from './effect.ts';
export type { Denial, Party, ResourceInSight, Sight } from './watching/sight.ts';
export type { Standing } from './watching/standing.ts';
export { isAccountDisabled } from './accounts/disabled.ts';
export { InvariantViolation } from './support/invariant.ts';

// Extensions.
export { standardFeatures } from './modules/features/all.ts';
export { passwordChange, register } from './modules/features/register.ts';
export type { RegistrationLimit } from './modules/features/register.ts';
export type { Source } from './kernel/authority.ts';
export type { Command, CommandCall, CommandForm, CommandResult, Discovery, EnteringStanza, Feature, Host, InfoForm, IqAnswer, IqHandler, IqRequest, Meeting, PassedPresence, PrivateDocument, Question, ReachedMessage, StanzaVerdict } from './kernel/feature.ts';
export type { AsyncIqHandler, Extension } from './kernel/async-extension.ts';
export type { AsyncCommand, AsyncExtension, AsyncService } from './kernel/async-extension.ts';
export type { AsyncFeature } from './kernel/feature.ts';
export type { AccountView, AcknowledgementsView, ResourceView, StreamView } from './state/resource-view.ts';
export type { Identity } from './stanzas/info.ts';
export type { Service } from './kernel/service.ts';
export { StanzaError } from './stanzas/error.ts';
export type { ErrorType, SpecificCondition } from './stanzas/error.ts';
export type { FormField, Submitted } from './stanzas/forms.ts';
export { StoreFailure, ask, derive } from './store/task.ts';
export type { Derivation, Task } from './store/task.ts';

// Addresses and XML, as the core takes and gives them. An element has to be of this class, not of another copy of ltx.
export { Element, parse } from 'ltx';
export { parseBare, parseJid } from './stanzas/jid.ts';
export type { Jid } from './stanzas/jid.ts';
export { StreamReader } from './xml/reader.ts';
export type { ReaderEvent, ReaderLimits } from './xml/reader.ts';
export { serialize } from './xml/writer.ts';

// What the core asks of a store.
export type {
  AffiliationRecord, Aside, Credentials, OfflineMessage, OfflinePage, RoomListing, RoomRecord, RosterRecord, RosterSnapshot, ScramKeys,
  Store, StoreOperation, StoreOperations, StoreReply, StoreRequest, SubjectRecord,
} from './store/store.ts';

export type {
  ArchivedMessage, ArchiveEntry, ArchiveOperation, ArchiveOperations, ArchiveOutcome, ArchivePage, ArchiveQuery, ArchivingOperations, ArchivingRequest, ArchivingStore,
} from './store/archive-operations.ts';

export type {
  ItemPage, ItemRecord, LastItem, NodeAffiliation, NodeOperations, NodeRecord, NodeStore, ReaderStanding,
} from './store/node-operations.ts';
export { credentialsFrom, keysIn } from './store/keys.ts';
export type { KeyGroup, KeySet, KeyShape, ScramFamily, SurveyOperations } from './store/keys.ts';
export { wrapStore } from './store/wrap.ts';
export type { StoreMiddleware } from './store/wrap.ts';
export type { AllOperations, AnyRequest, FullStore } from './store/operations.ts';

// Traces: what happened, step by step, in a file.
export { TraceError, TRACE_VERSION, decodeTrace, encodeLine, encodeTrace } from './traces/trace.ts';
export type { Trace, TraceHeader, TraceKind, TraceQueue, TraceStep } from './traces/trace.ts';
export type { Story, StoryClient, StoryMachines, StoryStep } from './traces/story.ts';
export { recorded } from './traces/recording.ts';
export type { StepListener } from './traces/recording.ts';
export type { Redaction } from './watching/redaction.ts';
export { sessionHeader } from './traces/session-trace.ts';
export type { SessionMaking } from './traces/session-trace.ts';
