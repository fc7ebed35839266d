/** The connections of a hub: how one begins, resumes and ends. Spec: DESIGN D5, D6; XEP-0198 §5. Not here: its machines
 *  (lifecycle.ts), how it passes through a snapshot (snapshot.ts). @module */
import { Lifecycle } from './lifecycle.ts';
import type { LifecycleSettings, SavedLifecycle } from './lifecycle.ts';
import type { Mail } from './mail.ts';
import type { Hello, Welcome } from './protocol.ts';
import type { RoomParts, Rooms } from './rooms.ts';
import type { Peer } from './sockets.ts';
import { isLive, limits } from './users.ts';
import type { Queued, User, UserConnection } from './users.ts';

/** What the connections use of their hub. */
export interface HubParts extends RoomParts {
  readonly rooms: Rooms;
  readonly mail: Mail;
  readonly settings: LifecycleSettings;
  readonly terms: Omit<Welcome, 'type' | 'user' | 'connection'>;
  readonly nextId: () => string;
}

export type Identity = Pick<UserConnection, 'id' | 'client' | 'attempt'>;

export const END_FRAME = '{"type":"end"}';

/** Ends a connection. With a socket, its route drains until the client confirms that it has heard of the end. */
export function endConnection(connection: UserConnection): void {
  if (!isLive(connection)) return;
  if (connection.channel !== undefined) connection.lifecycle.advance('route', { type: 'answer.owed' });
  connection.lifecycle.end();
  connection.channel?.write(END_FRAME);
}

export class Connections {
  readonly #hub: HubParts;

  constructor(hub: HubParts) {
    this.#hub = hub;
  }

  /** Resumes the client's connection on a socket, or begins another. Runs in the user's turn. Of two clients that
   *  continue the same one, the first gets its connection. */
  async greet(user: User, peer: Peer, hello: Hello): Promise<void> {
    const { users, audience, mail, nextId, emit } = this.#hub;
    const { client, attempt, earlier } = hello;
    const own = user.connections.find((each) => each.client === client && isLive(each));
    const known = own ?? user.connections.find((each) => earlier.includes(each.client) && isLive(each));
    const isClosed = (): boolean => peer.state === 'closed';
    if (isClosed() || (own !== undefined && attempt <= own.attempt)) return peer.close();
    const isResumable = known !== undefined && !known.lifecycle.stateOf('session').hasTag('connected');
    if (isResumable && known.id === hello.connection && mail.acknowledge(known, hello.received)) {
      Object.assign(known, { client, attempt });
      known.channel?.close();
      known.lifecycle.resume();
      return this.#attach(known, peer);
    }
    const messages = await users.load(user);
    if (isClosed()) return;
    const isFirst = !user.isConnected;
    // The new connection begins before the old one ends, so that others don't see the user leave.
    const connection = this.add(user, { id: nextId(), client, attempt });
    audience.applyStatus(user);
    if (isFirst && !user.isHidden) audience.announceVisibility(user, 'joined');
    mail.catchUp(connection, messages);
    emit({ type: 'connected', user: user.name, connection: connection.id });
    this.#attach(connection, peer);
    known?.channel?.close();
    known?.lifecycle.advance('session', { type: 'resource.replaced' });
    const live = user.connections.filter(isLive);
    const surplus = live.find(({ channel }) => channel === undefined) ?? live[0];
    if (surplus !== undefined && live.length > limits.connections) endConnection(surplus);
  }

  add(user: User, { id, client, attempt }: Identity, saved?: SavedLifecycle<Queued>): UserConnection {
    const owner = { perform: (effect: string) => this.#perform(connection, effect), expire: call };
    const lifecycle = new Lifecycle(`${user.name} ${id}`, this.#hub.settings, owner, saved);
    const connection: UserConnection = { id, user, client, attempt, channel: undefined, lifecycle };
    user.connections = [...user.connections, connection];
    return connection;
  }

  #attach(connection: UserConnection, peer: Peer): void {
    const { members, mail, audience, terms } = this.#hub;
    const { id, user } = connection;
    const missed = user.state?.missed?.filter((room) => members.has(user.name, room));
    connection.channel = peer;
    peer.connection = connection;
    peer.missed = user.state?.missed;
    peer.write(JSON.stringify({ type: 'welcome', user: user.name, connection: id, ...terms, missed }));
    mail.flush(connection);
    // After the messages, so that a client hears that it has left a room after the room's last message.
    const overview = JSON.stringify(audience.overview(user));
    peer.allowance += overview.length;
    peer.write(overview);
  }

  #perform(connection: UserConnection, effect: string): void {
    const { audience, mail } = this.#hub;
    if (effect === 'broadcastAvailable' || effect === 'broadcastUnavailable') audience.announce(connection.user);
    else if (effect === 'endDirected' && !isLive(connection)) this.#depart(connection);
    else if (effect === 'redistributeQueue') mail.redistribute(connection);
    else if (effect === 'closeRoute') this.#remove(connection);
  }

  #depart(connection: UserConnection): void {
    this.#hub.audience.depart(connection);
    if (!connection.user.isConnected) this.#hub.rooms.depart(connection.user);
  }

  #remove(connection: UserConnection): void {
    const { mail, writes, emit } = this.#hub;
    const { id, user } = connection;
    user.connections = user.connections.filter((each) => each !== connection);
    connection.channel?.close();
    mail.redistribute(connection);
    // The client may come back later with requests whose answers it has missed.
    writes.noteState(user);
    emit({ type: 'disconnected', user: user.name, connection: id });
  }
}

function call(step: () => void): void {
  step();
}
