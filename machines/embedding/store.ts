/** Where a hub keeps what must outlive a connection: messages that wait, and each user's state. @module */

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
  for (const [user, { state, messages }] of contents) {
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
      if (mailbox.size >= limit) return Promise.resolve(false);
      if (!mailbox.has(message.id)) mailboxes.set(user, mailbox.set(message.id, message));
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
    contents: () => [...new Set([...states.keys(), ...mailboxes.keys()])].map((user) => [user, read(user)]),
  };
}
