/** The way of a message through a hub: into the store, to the connections that the server's delivery decision chooses,
 *  and out of the store when one of them has acknowledged it. Spec: DESIGN D2, D3, D7. @module */
import { viewOf } from '../view.ts';
import { whetherToFull } from '../whether.ts';
import { which } from '../which.ts';
import type { Audience } from './audience.ts';
import { HubError } from './hub-api.ts';
import type { HubAddress, HubMessage } from './protocol.ts';
import type { HubStore, HubStoredMessage } from './store.ts';
import type { Queued, User, UserConnection, Users } from './users.ts';

/** The connections that get a message, and whether it is for one alone. None: the message waits in the store. */
function recipientsOf(user: User, addressed: string | undefined): [readonly UserConnection[], isPrivate: boolean] {
  const routes = user.connections.map((connection) => {
    const route = connection.lifecycle.stateOf('route');
    const { isDraining, hasOptedOut, isAvailable } = viewOf(route, connection.lifecycle.stateOf('presence'));
    return { isDraining, hasOptedOut, isAvailable, priority: 0, isDetached: route === 'detached', connection };
  });
  const match = routes.find(({ connection }) => connection.id === addressed);
  const decision = whetherToFull('chat', match, routes);
  if (decision.reach === 'route') return [[decision.route.connection], true];
  return [decision.reach === 'eligible' ? which('chat', decision.routes).map((route) => route.connection) : [], false];
}

/** Writes what waits in the queue of a connection, if it has a socket. */
export function flush({ lifecycle, channel }: UserConnection): void {
  if (channel === undefined) return;
  const write = ({ json }: Queued): void => channel.write(json);
  while (lifecycle.writeNext(write));
}

export class Mail {
  readonly #users: Users;
  readonly #audience: Audience;
  readonly #store: HubStore;
  readonly #queueLimit: number;
  readonly #report: (error: unknown) => void;

  constructor(users: Users, audience: Audience, store: HubStore, queueLimit: number, report: (error: unknown) => void) {
    this.#users = users;
    this.#audience = audience;
    this.#store = store;
    this.#queueLimit = queueLimit;
    this.#report = report;
  }

  /** Resolves when the store has the message for each recipient. */
  async send(message: HubMessage<unknown> & { readonly to: HubAddress }): Promise<void> {
    const { id, to } = message;
    const stored = { id, json: JSON.stringify(message) };
    if ('user' in to) {
      if (await this.#users.run(to.user, 'storage', (user) => this.#accept(user, stored, to.connection))) return;
      throw new HubError('full', `The recipient has ${this.#queueLimit} messages that wait`);
    }
    const toMember = async (member: User): Promise<void> => {
      // One member who doesn't read must not stop the room, nor miss messages without knowing it.
      if (member.rooms.has(to.room) && !(await this.#accept(member, stored))) this.#audience.leave(member, to.room);
    };
    const members = [...(this.#audience.rooms.get(to.room) ?? [])];
    await Promise.all(members.map(({ name }) => this.#users.run(name, 'storage', toMember)));
  }

  async #accept(user: User, message: HubStoredMessage, addressed?: string): Promise<boolean> {
    if (!(await this.#store.add(user.name, message, this.#queueLimit))) return false;
    this.deliver(user, message, addressed);
    return true;
  }

  /** Gives a stored message to the user's connections. */
  deliver(user: User, message: HubStoredMessage, addressed?: string): void {
    const [recipients, isPrivate] = recipientsOf(user, addressed);
    for (const connection of recipients) {
      const { lifecycle } = connection;
      lifecycle.enqueue(isPrivate ? { ...message, isPrivate } : message);
      // The queue can outgrow the store's limit only by messages that another connection has acknowledged.
      if (lifecycle.queue.length > this.#queueLimit) lifecycle.advance('session', { type: 'session.abandoned' });
      else flush(connection);
    }
  }

  /** Queues for a new or restored connection the stored messages that it is due and doesn't have. */
  catchUp(connection: UserConnection, messages: readonly HubStoredMessage[]): void {
    const queued = new Set(connection.lifecycle.queue.map(({ id }) => id));
    for (const { id, json } of messages) {
      if (queued.has(id)) continue;
      const { to } = JSON.parse(json) as { readonly to: { readonly connection?: string } };
      const [recipients, isPrivate] = recipientsOf(connection.user, to.connection);
      if (recipients.includes(connection)) connection.lifecycle.enqueue({ id, json, isPrivate });
    }
  }

  /** Empties the queue of a route that has ended. The store has all of it, and the user's other connections have all
   *  but what was for this one alone. */
  redistribute({ user, lifecycle }: UserConnection): void {
    for (const { id, json, isPrivate } of lifecycle.release()) {
      const isQueued = (other: UserConnection): boolean => other.lifecycle.queue.some((each) => each.id === id);
      if (isPrivate === true && !user.connections.some(isQueued)) this.deliver(user, { id, json });
    }
  }

  /** Takes a client's count. @returns whether the count can be right */
  acknowledge({ user, lifecycle }: UserConnection, count: number): boolean {
    const ids = lifecycle.acknowledge(count)?.map(({ id }) => id);
    if (ids === undefined) return false;
    if (ids.length > 0)
      this.#users.run(user.name, 'storage', () => this.#store.remove(user.name, ids)).catch(this.#report);
    return true;
  }
}
