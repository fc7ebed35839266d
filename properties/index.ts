/** `waystate/properties`: what must hold, as a library. Theorems over random histories of a core, the exhaustive checks of the
 *  machines, and traces of what fails. Not here: the commands (`npm run properties` and its like). @module waystate/properties */
export { check } from './random/theorem.ts';
export type { CheckOptions, Failure, Theorem, Verdict } from './random/theorem.ts';
export { archiveTheorems, theorems } from './random/theorems.ts';
export { dialogueOf, histories } from './random/arbitrary/history.ts';
export type { Act, Actor, Deed, History, HistoryOptions } from './random/arbitrary/history.ts';
export type {
  Archived, MessageFate, Published, Reading, Run, SentMessage, Session, Shown,
} from './random/world/run.ts';
export type { CoreMaker, Wanted } from './random/world/world.ts';
export { checks } from './checker/checks.ts';
export type { Check, CheckScope } from './checker/check.ts';
export { explore } from './checker/explore.ts';
export type { Exploration, ExploreOptions, Move, System } from './checker/explore.ts';
export { replayers } from './commands/replay.ts';
export type { Replayer } from './commands/replay.ts';
export { checkServer, serverTheorems, serverTheoremsWith } from './conformance/server/check.ts';
export type { ServerCheckOptions, ServerReportOptions } from './conformance/server/check.ts';
export type { ServerPart, ServerReport } from './conformance/server/report.ts';
export { webSocketServer } from './conformance/server/web-socket.ts';
export type { WebSocketServerOptions } from './conformance/server/web-socket.ts';
export { checkAccountsStore } from './conformance/store/accounts-contract.ts';
export { checkStore } from './conformance/store/check.ts';
export type { StoreCheckOptions, StoreCheckFailure, StoreVerdict } from './conformance/store/check.ts';
export type { Awaitable, ServerOffers, TestedClient, TestedServer } from './conformance/server/tested-server.ts';
export { checkChat } from './conformance/chat/check.ts';
export type { ChatCheckOptions, ChatVerdict } from './conformance/chat/check.ts';
export type {
  ChatClient, ChatClock, ChatHost, ChatNetwork, ChatOverlap, ChatProcess, ChatScreen, ChatStatus, TestedChat,
} from './conformance/chat/adapter.ts';
export { checkHubStore } from './conformance/chat/store-contract.ts';
export type { HubStoreFailure } from './conformance/chat/store-contract.ts';
export type { ChatFailure } from './conformance/chat/failure.ts';
export type { ChatTheoremName } from './conformance/chat/theorems.ts';
