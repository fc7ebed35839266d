/** The connections of a hub: how one begins, resumes, ends, and passes through a snapshot.
 *  Spec: DESIGN D5, D6; XEP-0198 §5. Not here: its machines (lifecycle.ts). @module */
import type { Audience } from './audience.ts';
import { Lifecycle } from './lifecycle.ts';
import type { LifecycleSettings, SavedLifecycle } from './lifecycle.ts';
import { flush } from './mail.ts';
import type { Mail } from './mail.ts';
import type { Hello, Welcome } from './protocol.ts';
import type { Peer } from './sockets.ts';
import type { HubStore } from './store.ts';
import { limits } from './users.ts';
import type { Queued, User, UserConnection, Users, UserState } from './users.ts';

/** What the connections use of their hub. */
export interface HubParts {
  readonly users: Users;
  readonly audience: Audience;
  readonly mail: Mail;
  readonly store: HubStore;
  readonly settings: LifecycleSettings;
  readonly terms: Omit<Welcome, 'type' | 'user' | 'connection'>;
  readonly nextId: () => string;
  readonly report: (error: unknown) => void;
}

type Identity = Pick<UserConnection, 'id' | 'client' | 'attempt'>;

/** A user in a snapshot. */
export interface SavedUser {
  readonly name: string;
  readonly state: UserState | undefined;
  readonly shown: string;
  readonly rooms: readonly string[];
  readonly connections: readonly (Identity & { readonly lifecycle: SavedLifecycle<Queued> })[];
}

const isLive = ({ lifecycle }: UserConnection): boolean => lifecycle.stateOf('session') !== 'ended';

/** Ends a connection. With a socket, its route drains until the client confirms that it has heard of the end. */
export function endConnection(connection: UserConnection): void {
  if (!isLive(connection)) return;
  if (connection.channel !== undefined) connection.lifecycle.advance('route', { type: 'answer.owed' });
  connection.lifecycle.end();
  connection.channel?.write('{"type":"end"}');
}

export class Connections {
  readonly #hub: HubParts;

  constructor(hub: HubParts) {
    this.#hub = hub;
  }

  /** Resumes the client's connection on a socket, or begins another. Runs as a `storage` task of the user. */
  async greet(user: User, peer: Peer, hello: Hello): Promise<void> {
    const { users, audience, mail, nextId } = this.#hub;
    const { client, attempt } = hello;
    const known = user.connections.find((each) => each.client === client && isLive(each));
    const isClosed = (): boolean => peer.state === 'closed';
    if (isClosed() || (known !== undefined && attempt <= known.attempt)) return peer.close();
    const isResumable = known !== undefined && known.lifecycle.stateOf('session') !== 'connected';
    if (isResumable && known.id === hello.connection && mail.acknowledge(known, hello.received)) {
      known.attempt = attempt;
      known.channel?.close();
      known.lifecycle.resume();
      return this.#attach(known, peer);
    }
    const { messages } = await users.load(user);
    if (isClosed()) return;
    // The new connection begins before the old one ends, so that others don't see the user leave.
    const connection = this.#add(user, { id: nextId(), client, attempt });
    audience.applyStatus(user);
    mail.catchUp(connection, messages);
    this.#attach(connection, peer);
    known?.channel?.close();
    known?.lifecycle.advance('session', { type: 'resource.replaced' });
    const live = user.connections.filter(isLive);
    const surplus = live.find(({ channel }) => channel === undefined) ?? live[0];
    if (surplus !== undefined && live.length > limits.connections) endConnection(surplus);
  }

  #attach(connection: UserConnection, peer: Peer): void {
    const { id, user } = connection;
    connection.channel = peer;
    peer.connection = connection;
    peer.write(JSON.stringify({ type: 'welcome', user: user.name, connection: id, ...this.#hub.terms }));
    flush(connection);
    // After the messages, so that a client hears that it has left a room after the room's last message.
    peer.write(JSON.stringify(this.#hub.audience.overview(user)));
  }

  #add(user: User, { id, client, attempt }: Identity, saved?: SavedLifecycle<Queued>): UserConnection {
    const owner = { perform: (effect: string) => this.#perform(connection, effect), expire: call };
    const lifecycle = new Lifecycle(`${user.name} ${id}`, this.#hub.settings, owner, saved);
    const connection: UserConnection = { id, user, client, attempt, channel: undefined, lifecycle };
    user.connections = [...user.connections, connection];
    return connection;
  }

  #perform(connection: UserConnection, effect: string): void {
    const { audience, mail } = this.#hub;
    if (effect === 'broadcastAvailable' || effect === 'broadcastUnavailable') audience.announce(connection.user);
    else if (effect === 'endDirected' && !isLive(connection)) audience.depart(connection);
    else if (effect === 'redistributeQueue') mail.redistribute(connection);
    else if (effect === 'closeRoute') this.#remove(connection);
  }

  #remove(connection: UserConnection): void {
    const { users, mail, store, report } = this.#hub;
    const { user } = connection;
    user.connections = user.connections.filter((each) => each !== connection);
    connection.channel?.close();
    mail.redistribute(connection);
    // The client may come back later with commands whose answers it has missed.
    const save = (): unknown => user.state && store.save(user.name, JSON.stringify(user.state));
    users.run(user.name, 'commands', () => users.run(user.name, 'storage', save)).catch(report);
  }

  save(): SavedUser[] {
    const connected = [...this.#hub.users.byName.values()].filter(({ connections }) => connections.length > 0);
    return connected.map(({ name, state, shown, rooms, connections }) => ({
      name,
      state,
      shown,
      rooms: [...rooms],
      connections: connections.map(({ id, client, attempt, lifecycle }) => ({
        id,
        client,
        attempt,
        lifecycle: lifecycle.save(),
      })),
    }));
  }

  restore(saved: readonly SavedUser[]): void {
    const { users, audience, mail, report } = this.#hub;
    const restored = saved.flatMap(({ name, state, shown, rooms, connections }) => {
      const user = Object.assign(users.named(name), { state, shown });
      for (const room of rooms) audience.enter(user, room);
      // After a crash the store is newer than the snapshot.
      const refresh = async (): Promise<void> => {
        const { messages } = await users.load(user);
        audience.applyStatus(user);
        for (const connection of user.connections) mail.catchUp(connection, messages);
      };
      users.run(name, 'storage', refresh).catch((error: unknown) => {
        report(error);
        for (const connection of user.connections) endConnection(connection);
      });
      return connections.map((each) => this.#add(user, each, each.lifecycle));
    });
    for (const { lifecycle } of restored) {
      // A hub without a timeout has saved no timer, and this one may have a timeout.
      if (lifecycle.stateOf('session') === 'detached' && !lifecycle.hasTimer) lifecycle.resume();
      lifecycle.advance('session', { type: 'stream.lost' });
    }
  }
}

function call(step: () => void): void {
  step();
}
