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
}

/** The store of a hub. Each promise resolves when the change is as safe as the store can make it. The hub makes one
 *  call at a time for each user; calls for different users overlap. */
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

/** A store in memory. */
export interface MemoryHubStore extends HubStore {
  /** All its contents as plain JSON, for `createMemoryHubStore`. */
  contents(): [user: string, stored: HubStoredUser][];
}

/** Creates a store in memory: the default of a hub. It survives a restart only as part of a snapshot.
 *  @param contents what `contents()` of an earlier store returned
 *  @example
 *  const store = createMemoryHubStore();
 *  await store.add('romeo', { id: '1', json: '{}' }, 1); // true
 *  await store.add('romeo', { id: '2', json: '{}' }, 1); // false */
export function createMemoryHubStore(contents: Iterable<readonly [string, HubStoredUser]> = []): MemoryHubStore {
  const states = new Map<string, string>();
  const mailboxes = new Map<string, Map<string, HubStoredMessage>>();
  const roomsOf = new Map<string, Set<string>>();
  for (const [user, { state, messages, rooms = [] }] of contents) {
    if (rooms.length > 0) roomsOf.set(user, new Set(rooms));
    if (state !== undefined) states.set(user, state);
    if (messages.length > 0) mailboxes.set(user, new Map(messages.map((message) => [message.id, message])));
  }
  const read = (user: string): HubStoredUser => ({
    ...(states.has(user) && { state: states.get(user) }),
    messages: [...(mailboxes.get(user)?.values() ?? [])],
  });
  return {
    add(user, message, limit) {
      const mailbox = mailboxes.get(user) ?? new Map<string, HubStoredMessage>();
      if (mailbox.has(message.id)) return Promise.resolve(true);
      if (mailbox.size >= limit) return Promise.resolve(false);
      mailboxes.set(user, mailbox.set(message.id, message));
      return Promise.resolve(true);
    },
    remove(user, ids) {
      const mailbox = mailboxes.get(user);
      for (const id of ids) mailbox?.delete(id);
      if (mailbox?.size === 0) mailboxes.delete(user);
      return Promise.resolve();
    },
    save: (user, state) => Promise.resolve(void states.set(user, state)),
    load: (user) => Promise.resolve(read(user)),
    deleteState: (user) => Promise.resolve(void states.delete(user)),
    setMember(user, room, isMember) {
      const rooms = roomsOf.get(user) ?? new Set<string>();
      rooms[isMember ? 'add' : 'delete'](room);
      if (rooms.size === 0) roomsOf.delete(user);
      else roomsOf.set(user, rooms);
      return Promise.resolve();
    },
    members: () =>
      Promise.resolve([...roomsOf].flatMap(([user, rooms]) => [...rooms].map((room) => [user, room] as const))),
    contents: () =>
      [...new Set([...states.keys(), ...mailboxes.keys(), ...roomsOf.keys()])].map((user) => {
        const rooms = roomsOf.get(user);
        return [user, { ...read(user), ...(rooms && { rooms: [...rooms] }) }];
      }),
  };
}
