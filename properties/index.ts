/** `waystate/properties`: what must hold, as a library. Theorems over random histories of a core, the exhaustive checks of the
 *  machines, and traces of what fails. Not here: the commands (`npm run properties` and its like). @module waystate/properties */
export { check } from './theorem.ts';
export type { CheckOptions, Failure, Theorem, Verdict } from './theorem.ts';
export { archiveTheorems, theorems } from './theorems.ts';
export { dialogueOf, histories } from './arbitrary/history.ts';
export type { Act, Actor, Deed, History, HistoryOptions } from './arbitrary/history.ts';
export type { Archived, MessageFate, Published, Reading, Run, SentMessage, Session, Shown } from './world/run.ts';
export type { CoreMaker, Wanted } from './world/world.ts';
export { checks } from './checks.ts';
export type { Check, CheckScope } from './checker/check.ts';
export { explore } from './checker/explore.ts';
export type { Exploration, ExploreOptions, Move, System } from './checker/explore.ts';
export { replayers } from './replay.ts';
export type { Replayer } from './replay.ts';
export { checkServer, serverTheorems, serverTheoremsWith } from './server/check.ts';
export type { ServerCheckOptions, ServerReportOptions } from './server/check.ts';
export type { ServerPart, ServerReport } from './server/report.ts';
export { webSocketServer } from './server/web-socket.ts';
export type { WebSocketServerOptions } from './server/web-socket.ts';
export { checkAccountsStore } from './store/accounts-contract.ts';
export { checkStore } from './store/check.ts';
export type { StoreCheckOptions, StoreCheckFailure, StoreVerdict } from './store/check.ts';
export type { Awaitable, ServerOffers, TestedClient, TestedServer } from './server/tested-server.ts';
export { checkChat } from './chat/check.ts';
export type { ChatCheckOptions, ChatVerdict } from './chat/check.ts';
export type {
  ChatClient, ChatClock, ChatHost, ChatNetwork, ChatOverlap, ChatProcess, ChatScreen, ChatStatus, TestedChat,
} from './chat/adapter.ts';
export { checkHubStore } from './chat/store-contract.ts';
export type { HubStoreFailure } from './chat/store-contract.ts';
export type { ChatFailure } from './chat/failure.ts';
export type { ChatTheoremName } from './chat/theorems.ts';
