/** The users that a hub has in memory: those with a connection or with pending work. Each has a queue of tasks,
 *  which gives her stored data one order. Not here: who hears what (audience.ts). @module */
import type { Lifecycle } from './lifecycle.ts';
import type { HubErrorCode } from './protocol.ts';
import type { HubStoredMessage } from './store.ts';
import { TaskQueue } from './work.ts';

/** The limits that no option changes. */
export const limits = {
  /** Characters of a name of a user or a room, of a status as JSON, and of a client's frame. */
  nameLength: 256,
  statusLength: 1_000,
  frameLength: 100_000,
  /** For each user. */
  connections: 32,
  rooms: 1_000,
  /** Commands of one client that may be unanswered. */
  window: 64,
  /** Milliseconds for which the hub waits until a client confirms the end of its connection. */
  drainTimeout: 5_000,
  /** Milliseconds for which a standby holds a socket, and after which a socket without a hello is asked for one. */
  standbyTime: 5_000,
  helloTime: 100,
  /** Milliseconds for which a user with a socket may have more messages of rooms than `queueLimit`. */
  burstTime: 5_000,
  /** Characters that a client may leave unread beside its messages, and how many of them stop volatile messages. */
  unreadLength: 8_000_000,
  volatileLength: 1_000_000,
  /** Characters of the replies that are kept for a user until her clients have them. */
  repliesLength: 1_000_000,
} as const;

export const DEFAULT_STORE_TIMEOUT_MS = 30_000;

/** The `limit` of a message that the store must take. It fits the integers of any database. */
export const NO_LIMIT = 2 ** 31 - 1;

/** A message in the queue of a connection. `isPrivate`: the user's other connections don't have it. */
export interface Queued extends HubStoredMessage {
  readonly isPrivate?: boolean;
  /** It is stored in the log of its room, and not in the user's mailbox. */
  readonly isLogged?: boolean;
  /** So many get it that their clients may acknowledge it later, together with others. */
  readonly isBulk?: boolean;
}

/** A socket, as far as a connection needs it. */
export interface Channel {
  write(text: string): void;
  /** Writes a volatile message, unless the client is behind. */
  offer(text: string): void;
  /** Closes the socket without telling its connection. */
  close(): void;
}

export interface UserConnection {
  readonly id: string;
  readonly user: User;
  /** The id of the newest client that has it, and the number of that client's newest socket. */
  client: string;
  attempt: number;
  channel: Channel | undefined;
  readonly lifecycle: Lifecycle<Queued>;
  /** Since when its queue is over the limit, and when the rate limit allows it a whole burst again. */
  fullSince?: number | undefined;
  paidUntil?: number;
  volatile?: TaskQueue;
}

export const isLive = ({ lifecycle }: UserConnection): boolean => !lifecycle.stateOf('session').hasTag('ended');

/** How far a client's commands were carried out, so that one that is sent again is only answered again. */
export interface Progress {
  readonly client: string;
  handled: number;
  /** The refusals that the client may not have heard yet. */
  refused: (readonly [seq: number, code: HubErrorCode])[];
  /** The same for replies and the data of errors, as JSON. */
  replies?: (readonly [seq: number, json: string])[];
  /** The first request whose answer the client has not confirmed. */
  oldest?: number;
}

/** What the store keeps of a user beside her messages. */
export interface UserState {
  /** The status that she chose; null: hidden. */
  status?: unknown;
  /** Of her most recent clients, oldest first. */
  progress: Progress[];
  /** The rooms that the program has taken her out of, and that she has not joined since. */
  removedFrom?: readonly string[];
  /** The rooms that her clients have entered by themselves, at a hub without `allow` (admission.ts). */
  requested?: readonly string[];
  /** The persistent rooms of which she has missed messages, until a client knows that. */
  missed?: readonly string[];
}

/** What the store has yet to take of a user (storage/writes.ts). */
export interface Unsaved {
  /** Messages by id. */
  readonly removed: Set<string>;
  rooms?: Set<string>;
  isStateChanged: boolean;
  /** A task of the user will write it, or else a timer will after a failure. */
  isQueued: boolean;
  timer?: unknown;
  failures: number;
}

export class User {
  readonly name: string;
  /** Undefined until it is loaded. */
  state: UserState | undefined;
  /** Whether the store may have a state that says something. */
  isStored = true;
  unsaved: Unsaved | undefined;
  /** The status that others were last told, as JSON. */
  shown = 'null';
  connections: readonly UserConnection[] = [];
  /** Who was told that status, where the program names contacts. */
  watchers: Set<string> | undefined;
  /** How many requests of her clients are open. They may wait for the tasks of any user, never the other way round. */
  requests = 0;
  /** Since when her mailbox is over the limit. */
  fullSince: number | undefined;
  /** Where the logs have the unacknowledged messages that her connections were given, by id. */
  entries: Map<string, { readonly room: string; readonly number: number }> | undefined;
  /** Calls of the store, and the changes that must keep their order with them. */
  readonly storage = new TaskQueue();

  constructor(name: string) {
    this.name = name;
  }

  /** Whether she has a session that has not ended. */
  get isConnected(): boolean {
    return this.connections.some(isLive);
  }

  get isHidden(): boolean {
    return this.state?.status === null;
  }
}

type Load = (user: User) => Promise<{ readonly state?: string | undefined; readonly messages: readonly Queued[] }>;

export class Users {
  readonly byName = new Map<string, User>();
  readonly #load: Load;

  constructor(load: Load) {
    this.#load = load;
  }

  /** Finds or adds a user. */
  named(name: string): User {
    let user = this.byName.get(name);
    if (user === undefined) this.byName.set(name, (user = new User(name)));
    return user;
  }

  /** Forgets a user who has no connection and no work. */
  release(user: User): void {
    const isIdle = user.connections.length + user.requests + user.storage.size === 0 && user.unsaved === undefined;
    if (isIdle && this.byName.get(user.name) === user) this.byName.delete(user.name);
  }

  /** Runs a task in the user's turn: after her earlier ones. */
  run<Result>(name: string, task: (user: User) => Result | Promise<Result>): Promise<Result> {
    const user = this.named(name);
    return user.storage.add(
      () => task(user),
      () => this.release(user),
    );
  }

  /** Runs a task in the turn of several users at once. */
  runAll(names: Iterable<string>, task: (users: readonly User[]) => Promise<void>): Promise<void> {
    const users = Array.from(names, (name) => this.named(name));
    return TaskQueue.addToAll(
      users.map(({ storage }) => storage),
      () => task(users),
      () => users.forEach((user) => this.release(user)),
    );
  }

  /** Reads a user's stored state, and her messages as they are with all unsaved changes. Only in her turn. */
  async read(user: User): Promise<{ readonly stored: UserState; readonly messages: readonly Queued[] }> {
    const { state, messages } = await this.#load(user);
    user.isStored = state !== undefined;
    return {
      stored: state === undefined ? { progress: [] } : (JSON.parse(state) as UserState),
      messages: messages.filter(({ id }) => user.unsaved?.removed.has(id) !== true),
    };
  }

  /** The same, and gives the user her state unless she has it: the one in memory is the newer.
   *  @returns her messages */
  async load(user: User): Promise<readonly Queued[]> {
    const { stored, messages } = await this.read(user);
    user.state ??= stored;
    return messages;
  }

  /** The user's state, from the store if need be. Only in her turn. */
  async stateOf(user: User): Promise<UserState> {
    return (user.state ??= (await this.read(user)).stored);
  }

  /** The promises of all pending tasks. */
  pending(): Promise<unknown>[] {
    return [...this.byName.values()].flatMap(({ storage }) => storage.finished ?? []);
  }
}
