/** What a store may offer beyond `HubStore`: one owner at a time, and a log for each room. These are interfaces of
 *  their own, so that a store that is declared as `Required<HubStore>` needs neither. @module */
import type { HubStoredMessage } from './contract.ts';

/** The answer to a hub that asks for a store: what the last owner has left, or who has the store now. */
export type HubClaim =
  | { readonly isOwner: true; readonly handover?: string | undefined }
  | { readonly isOwner: false; readonly holder: string };

/** Lets the hubs of several processes take turns with one store. */
export interface HubOwnership {
  /** Makes the caller the owner, unless another one lives. From then on, all calls of earlier owners must fail. A
   *  handover is given out once. The hubs that are given the same object may own the store together.
   *  @param onLost is called when another owner has taken the store. With `isFinal` the hub must not ask again, as
   *  when this object is closed. */
  acquireOwnership(onLost: (isFinal: boolean) => void): Promise<HubClaim>;
  /** Keeps a text for the next owner, and lets go. Without a text it lets go even if it rejects.
   *  @param onLost what the caller gave to `acquireOwnership`, which tells the hubs of one object apart */
  releaseOwnership(handover?: string, onLost?: (isFinal: boolean) => void): Promise<void>;
}

/** The numbers of some entries of a log, both ends included. */
export type HubLogRange = readonly [first: number, last: number];

/** A message in the log of a room. */
export interface HubLogEntry extends HubStoredMessage {
  readonly room: string;
  readonly number: number;
}

/** How far the members of a room have read its log. */
export interface HubLogCheckpoint {
  /** Replaces the room's text of cursors, which a store need not read. Undefined deletes it; all entries are then
   *  obsolete. */
  readonly cursors: string | undefined;
  /** The entries to delete. */
  readonly obsolete: readonly HubLogRange[];
}

/** A log that has cursors. `last` is the highest number of its entries, or 0. */
export interface HubLogHead {
  readonly room: string;
  readonly cursors: string;
  readonly last: number;
}

/** Keeps a room's message once, and not once for each member. Each call is one transaction. */
export interface HubRoomLogs {
  /** Saves the checkpoint, if there is one, and then appends the entry, unless its room has one with its id.
   *  A log begins with a checkpoint.
   *  @returns the number of the entry that has this id */
  appendToLog(entry: HubLogEntry, checkpoint?: HubLogCheckpoint): Promise<number>;
  /** Saves a checkpoint. The hub also keeps the cursor of a user who has left a room this way: as a log without
   *  entries, whose `room` has 257 characters. */
  checkpointLog(room: string, checkpoint: HubLogCheckpoint): Promise<void>;
  /** Reads the heads of all logs. The hub calls it when it starts. */
  logHeads(): Promise<readonly HubLogHead[]>;
  /** Reads what `load` does, and these entries, all in the order in which they were added. */
  loadWithLogs(
    user: string,
    unread: readonly (readonly [room: string, range: HubLogRange])[],
  ): Promise<{ readonly state?: string | undefined; readonly messages: readonly (HubStoredMessage | HubLogEntry)[] }>;
}
