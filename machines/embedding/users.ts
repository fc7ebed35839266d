/** The users that a hub has in memory: those with a connection or with pending work. Each has two queues of tasks,
 *  which give her requests and her stored data one order each. Not here: who hears what (audience.ts). @module */
import type { Lifecycle } from './lifecycle.ts';
import type { HubErrorCode } from './protocol.ts';
import type { HubStore, HubStoredMessage } from './store.ts';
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
} as const;

/** A message in the queue of a connection. `isPrivate`: the user's other connections don't have it. */
export interface Queued extends HubStoredMessage {
  readonly isPrivate?: boolean;
}

/** A socket, as far as a connection needs it. */
export interface Channel {
  write(text: string): void;
  /** Closes the socket without telling its connection. */
  close(): void;
}

export interface UserConnection {
  readonly id: string;
  readonly user: User;
  /** The id of the client, and the number of its newest socket. */
  readonly client: string;
  attempt: number;
  channel: Channel | undefined;
  readonly lifecycle: Lifecycle<Queued>;
}

/** How far a client's commands were carried out, so that one that is sent again is only answered again. */
export interface Progress {
  readonly client: string;
  handled: number;
  /** The refusals that the client may not have heard yet. */
  refused: (readonly [seq: number, code: HubErrorCode])[];
}

/** What the store keeps of a user beside her messages. */
export interface UserState {
  /** The status that she chose; null: hidden. */
  status?: unknown;
  /** Of her most recent clients, oldest first. */
  progress: Progress[];
}

export class User {
  readonly name: string;
  /** Undefined until it is loaded. */
  state: UserState | undefined;
  /** The status that others were last told, as JSON. */
  shown = 'null';
  connections: readonly UserConnection[] = [];
  readonly rooms = new Set<string>();
  /** Her clients' commands. These tasks may wait for `storage` tasks of any user, and never the other way round. */
  readonly commands = new TaskQueue();
  /** Calls of the store, and the changes that must keep their order with them. */
  readonly storage = new TaskQueue();

  constructor(name: string) {
    this.name = name;
  }

  /** Whether she has a session that has not ended. */
  get isConnected(): boolean {
    return this.connections.some(({ lifecycle }) => lifecycle.stateOf('session') !== 'ended');
  }

  get isHidden(): boolean {
    return this.state?.status === null;
  }
}

export class Users {
  readonly byName = new Map<string, User>();
  readonly #store: HubStore;

  constructor(store: HubStore) {
    this.#store = store;
  }

  /** Finds or adds a user. She is forgotten when a task of hers ends and she has no other, and no connection. */
  named(name: string): User {
    let user = this.byName.get(name);
    if (user === undefined) this.byName.set(name, (user = new User(name)));
    return user;
  }

  /** Adds a task to one of a user's queues. */
  run<Result>(name: string, queue: 'commands' | 'storage', task: (user: User) => Result | Promise<Result>) {
    const user = this.named(name);
    return user[queue].add(
      () => task(user),
      () => {
        if (user.connections.length + user.commands.size + user.storage.size === 0) this.byName.delete(name);
      },
    );
  }

  /** Reads a user's state and messages; only inside a `storage` task. Progress in memory is newer than the store's. */
  async load(user: User): Promise<{ readonly state: UserState; readonly messages: readonly HubStoredMessage[] }> {
    const { state, messages } = await this.#store.load(user.name);
    const stored = state === undefined ? { progress: [] } : (JSON.parse(state) as UserState);
    user.state = { ...stored, progress: user.state?.progress ?? stored.progress };
    return { state: user.state, messages };
  }

  /** The promises of all pending tasks. */
  pending(): Promise<unknown>[] {
    return [...this.byName.values()].flatMap((user) =>
      [user.commands.finished ?? [], user.storage.finished ?? []].flat(),
    );
  }
}
