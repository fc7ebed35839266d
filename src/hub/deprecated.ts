/** The hub's exports as `waystate/machines` and `waystate` have had them. New ones join only index.ts. An editor sees a
 *  tag only on the name itself. @module */
export {
  /** @deprecated Import it from `waystate/hub`. */
  HubError,
  /** @deprecated Import it from `waystate/hub`. */
  createHub,
  /** @deprecated Import it from `waystate/hub`. */
  createMemoryHubStore,
} from './index.ts';
export type {
  /** @deprecated Import it from `waystate/hub`. */
  Hub,
  /** @deprecated Import it from `waystate/hub`. */
  HubAddress,
  /** @deprecated Import it from `waystate/hub`. */
  HubChange,
  /** @deprecated Import it from `waystate/hub`. */
  HubClaim,
  /** @deprecated Import it from `waystate/hub`. */
  HubClock,
  /** @deprecated Import it from `waystate/hub`. */
  HubErrorCode,
  /** @deprecated Import it from `waystate/hub`. */
  HubHandlers,
  /** @deprecated Import it from `waystate/hub`. */
  HubInput,
  /** @deprecated Import it from `waystate/hub`. */
  HubJson,
  /** @deprecated Import it from `waystate/hub`. */
  HubLink,
  /** @deprecated Import it from `waystate/hub`. */
  HubLogCheckpoint,
  /** @deprecated Import it from `waystate/hub`. */
  HubLogEntry,
  /** @deprecated Import it from `waystate/hub`. */
  HubLogHead,
  /** @deprecated Import it from `waystate/hub`. */
  HubLogRange,
  /** @deprecated Import it from `waystate/hub`. */
  HubMessage,
  /** @deprecated Import it from `waystate/hub`. */
  HubOptions,
  /** @deprecated Import it from `waystate/hub`. */
  HubOwnership,
  /** @deprecated Import it from `waystate/hub`. */
  HubReply,
  /** @deprecated Import it from `waystate/hub`. */
  HubRequest,
  /** @deprecated Import it from `waystate/hub`. */
  HubRole,
  /** @deprecated Import it from `waystate/hub`. */
  HubRoomLogs,
  /** @deprecated Import it from `waystate/hub`. */
  HubSender,
  /** @deprecated Import it from `waystate/hub`. */
  HubServerEvent,
  /** @deprecated Import it from `waystate/hub`. */
  HubSnapshot,
  /** @deprecated Import it from `waystate/hub`. */
  HubSocket,
  /** @deprecated Import it from `waystate/hub`. */
  HubStore,
  /** @deprecated Import it from `waystate/hub`. */
  HubStoredMessage,
  /** @deprecated Import it from `waystate/hub`. */
  HubStoredUser,
  /** @deprecated Import it from `waystate/hub`. */
  HubUnsaved,
  /** @deprecated Import it from `waystate/hub`. */
  MemoryHubStore,
} from './index.ts';
