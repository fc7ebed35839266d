/** Re-exported. @module */
export type { RoomSettings } from '../server/control/room-settings.ts';
