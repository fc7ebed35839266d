/** `waystate/core`: a whole server without I/O. `step(input, at)` gives the effects of one input, in order; what carries
 *  them out is yours, or `waystate/server`. It imports nothing of Node's; runs in a browser. @module waystate/core */
export { createCore } from './server.ts';
export type { Core } from './server.ts';
export type { Observer, Fate } from './kernel/observer.ts';
export { defaultConfig, defaultFederation } from './config/config.ts';
export type { CoreConfig, FederationConfig } from './config/config.ts';
export type { ChatEvent } from './application/chat-event.ts';
export type { AnyOrder, Channel, Input, StreamId } from './input.ts';
export type { Effect, ServerHeader } from './effect.ts';
export { isAccountDisabled } from './accounts/disabled.ts';
export { InvariantViolation } from './support/invariant.ts';

// Extensions.
export { standardFeatures } from './modules/features/all.ts';
export { passwordChange, register } from './modules/features/register.ts';
export type { RegistrationLimit } from './modules/features/register.ts';
export type {
  Command, CommandResult, EnteringStanza, Feature, Host, IqAnswer, IqHandler, IqRequest, StanzaVerdict,
} from './kernel/feature.ts';
export type { AsyncExtension, CoreExtension } from './kernel/async-extension.ts';
export type { ResourceView } from './state/resource-view.ts';
export type { Service } from './kernel/service.ts';
export { StanzaError } from './stanzas/error.ts';
export type { ErrorType, SpecificCondition } from './stanzas/error.ts';
export { StoreFailure, ask, derive } from './store/task.ts';
export type { Task } from './store/task.ts';

// Addresses and XML, as the core takes and gives them. An element has to be of this class, not of another copy of ltx.
export { Element, parse } from 'ltx';
export { parseBare, parseJid } from './stanzas/jid.ts';
export type { Jid } from './stanzas/jid.ts';
export { StreamReader } from './xml/reader.ts';
export type { ReaderEvent, ReaderLimits } from './xml/reader.ts';
export { serialize } from './xml/writer.ts';

// What the core asks of a store.
export type { Credentials, Store, StoreOperation, StoreOperations, StoreReply, StoreRequest } from './store/store.ts';
export { credentialsFrom, keysIn } from './store/keys.ts';
export type { KeySet } from './store/keys.ts';
export { wrapStore } from './store/wrap.ts';
export type { StoreMiddleware } from './store/wrap.ts';

// Traces: what happened, step by step, in a file.
export { TraceError, decodeTrace, encodeTrace } from './traces/trace.ts';
export type { Trace, TraceHeader, TraceStep } from './traces/trace.ts';
export { recorded } from './traces/recording.ts';
export type { StepListener } from './traces/recording.ts';
export type { Redaction } from './watching/redaction.ts';
export { sessionHeader } from './traces/session-trace.ts';
export type { SessionMaking } from './traces/session-trace.ts';
