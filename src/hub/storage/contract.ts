/** Where a hub keeps what must outlive a connection: messages that wait, each user's state, and her rooms. @module */

/** A message that waits for a user. */
export interface HubStoredMessage {
  /** Unique among the messages of one user. */
  readonly id: string;
  /** The message with its sender and address. A store need not read it. */
  readonly json: string;
}

/** What a store has for one user. */
export interface HubStoredUser {
  /** The text that `save` was last given; undefined if it never was. */
  readonly state?: string | undefined;
  /** In the order in which they were added. */
  readonly messages: readonly HubStoredMessage[];
  /** Only in the contents of a store in memory: her rooms. */
  readonly rooms?: readonly string[];
  /** Only there, and under the empty name: the logs of rooms. Only `createMemoryHubStore` reads them. */
  readonly logs?: readonly unknown[];
}

/** The store of a hub. Each promise resolves when the change is as safe as the store can make it. The hub makes one
 *  call at a time for each user; calls for different users overlap. It repeats a call that rejects, unless with a
 *  `HubError`, and waits for each to settle, so give your database a timeout. */
export interface HubStore {
  /** Appends a message, unless the user has one with its id already.
   *  @returns false, and adds nothing, if `limit` messages already wait for the user */
  add(user: string, message: HubStoredMessage, limit: number): Promise<boolean>;
  /** Removes messages that have arrived. Ids that it doesn't have are ignored. */
  remove(user: string, ids: readonly string[]): Promise<void>;
  /** Replaces the user's state, a short text that holds her status. */
  save(user: string, state: string): Promise<void>;
  /** Reads all that is stored for a user, who may be unknown. */
  load(user: string): Promise<HubStoredUser>;
  /** Deletes the user's state. Without this method, a state that says nothing any more is saved. */
  deleteState?(user: string): Promise<void>;
  /** Makes the user a member of a room, or takes her out; she may be so already. With this method and `members`,
   *  rooms outlast a crash, and may be persistent. */
  setMember?(user: string, room: string, isMember: boolean): Promise<void>;
  /** Reads all members of all rooms. The hub calls it when it starts. */
  members?(): Promise<Iterable<readonly [user: string, room: string]>>;
}
