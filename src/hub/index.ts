/** `waystate/hub`: delivery, presence and rooms for a server without XMPP. Needs nothing but XState. Its client is
 *  `waystate/client`. @module waystate/hub */
export { createHub } from './hub.ts';
export { HubError } from './hub-api.ts';
export type { Hub, HubHandlers, HubOptions, HubRole, HubServerEvent, HubSnapshot, HubUnsaved } from './hub-api.ts';
export type { HubClock } from './platform.ts';
export type {
  HubAddress,
  HubChange,
  HubErrorCode,
  HubInput,
  HubJson,
  HubLink,
  HubMessage,
  HubReply,
  HubRequest,
  HubSender,
  HubSocket,
} from './protocol.ts';
export type {
  HubClaim,
  HubLogCheckpoint,
  HubLogEntry,
  HubLogHead,
  HubLogRange,
  HubOwnership,
  HubRoomLogs,
} from './storage/capabilities.ts';
export { createMemoryHubStore } from './store.ts';
export type { HubStore, HubStoredMessage, HubStoredUser, MemoryHubStore } from './store.ts';
