/** `waystate/hub`: delivery, presence and rooms for a server without XMPP. Needs nothing but XState. Its client is
 *  `waystate/client`. @module waystate/hub */
export { createHub } from './hub.ts';
export { HubError } from './hub-api.ts';
export type { Hub, HubHandlers, HubOptions, HubServerEvent, HubSnapshot } from './hub-api.ts';
export type { HubClock } from './platform.ts';
export type { HubErrorCode, HubMessage, HubRequest, HubSocket } from './protocol.ts';
export type { HubOwnership, HubRoomLogs } from './storage/capabilities.ts';
export { createMemoryHubStore } from './store.ts';
export type { HubStore, HubStoredMessage, HubStoredUser, MemoryHubStore } from './store.ts';
