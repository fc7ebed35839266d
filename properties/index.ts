/** `waystate/properties`: what must hold, as a library. Theorems over random histories of a core, and the checks of
 *  servers, chats and stores. Not here: the commands (`npm run properties` and its like). @module waystate/properties */
export { check } from './random/theorem.ts';
export type { CheckOptions, Theorem, Verdict } from './random/theorem.ts';
export { theorems } from './random/theorems.ts';
export { histories } from './random/arbitrary/history.ts';
export type { History, HistoryOptions } from './random/arbitrary/history.ts';
export type { Run } from './random/world/run.ts';
export { checkServer, serverTheorems, serverTheoremsWith } from './conformance/server/check.ts';
export type { ServerCheckOptions, ServerReportOptions } from './conformance/server/check.ts';
export type { ServerReport } from './conformance/server/report.ts';
export { webSocketServer } from './conformance/server/web-socket.ts';
export type { WebSocketServerOptions } from './conformance/server/web-socket.ts';
export { checkAccountsStore } from './conformance/store/accounts-contract.ts';
export { checkStore } from './conformance/store/check.ts';
export type { StoreCheckOptions, StoreVerdict } from './conformance/store/check.ts';
export type { Awaitable, TestedClient, TestedServer } from './conformance/server/tested-server.ts';
export { checkChat } from './conformance/chat/check.ts';
export type { ChatCheckOptions, ChatVerdict } from './conformance/chat/check.ts';
export type { ChatClock, ChatHost, ChatScreen, TestedChat } from './conformance/chat/adapter.ts';
export { checkHubStore } from './conformance/chat/store-contract.ts';
export type { HubStoreFailure } from './conformance/chat/store-contract.ts';
