/** The way of a message through a hub: into the store, to the connections that the server's delivery decision chooses,
 *  and out of the store when one of them has acknowledged it. Spec: DESIGN D2, D3, D7. @module */
import { viewOf } from '../../machines/resource/view.ts';
import { whetherToFull } from '../../machines/whether.ts';
import { which } from '../../machines/which.ts';
import { HubError } from './hub-api.ts';
import type { HubAddress, HubMessage } from './protocol.ts';
import type { RoomParts, Rooms } from './rooms.ts';
import { appendRefused } from './storage/logs.ts';
import type { HubStoredMessage } from './store.ts';
import { isLive, limits, NO_LIMIT } from './users.ts';
import type { Queued, User, UserConnection } from './users.ts';

/** Beyond so many recipients, acknowledgements may wait: at once they would cost as much as the message itself. */
const [BULK_RECIPIENTS, BULK_ACK_MS] = [200, 1_000];

/** The connections that get a message, and whether it is for one alone. None: the message waits in the store. */
function recipientsOf(user: User, addressed: string | undefined): [readonly UserConnection[], isPrivate: boolean] {
  const routes = user.connections.map((connection) => {
    const route = connection.lifecycle.stateOf('route');
    const { isDraining, hasOptedOut, isAvailable } = viewOf(
      route.value,
      connection.lifecycle.stateOf('presence').value,
    );
    return { isDraining, hasOptedOut, isAvailable, priority: 0, isDetached: route.hasTag('detached'), connection };
  });
  const match = routes.find(({ connection }) => connection.id === addressed);
  const decision = whetherToFull('chat', match, routes);
  if (decision.reach === 'route') return [[decision.route.connection], true];
  return [decision.reach === 'eligible' ? which('chat', decision.routes).map((route) => route.connection) : [], false];
}

/** What messages use of their hub. */
export interface MailParts extends RoomParts {
  readonly rooms: Rooms;
  readonly queueLimit: number;
}

type Message = HubMessage<unknown> & { readonly to: HubAddress };

export class Mail {
  readonly #hub: MailParts;

  constructor(hub: MailParts) {
    this.#hub = hub;
  }

  /** Resolves when the store has the message, and rejects only if nobody gets it. */
  async send(message: Message): Promise<void> {
    const { users, queueLimit, emit } = this.#hub;
    const { id, to } = message;
    const stored = { id, json: JSON.stringify(message) };
    if (!('user' in to)) await this.#sendToRoom(to.room, stored);
    else if (!(await users.run(to.user, (user) => this.#sendToUser(user, stored, to.connection))))
      throw new HubError('full', `The recipient has ${queueLimit} messages that wait`);
    emit(message);
  }

  /** Writes a message to the sockets that its recipients have at this moment, and keeps nothing. */
  sendVolatile(message: Message): void {
    const { users, members } = this.#hub;
    const { to } = message;
    const text = JSON.stringify({ ...message, type: 'volatile' });
    const addressed = 'user' in to ? to.connection : undefined;
    for (const name of 'user' in to ? [to.user] : members.of(to.room)) {
      for (const connection of users.byName.get(name)?.connections ?? [])
        if (isLive(connection) && (addressed ?? connection.id) === connection.id) connection.channel?.offer(text);
    }
  }

  async #sendToUser(user: User, message: HubStoredMessage, addressed: string | undefined): Promise<boolean> {
    try {
      if (!(await this.#add(user, message, this.#hub.queueLimit))) return false;
    } catch (error) {
      // A write that fails may have happened.
      this.#hub.writes.remove(user, [message]);
      throw error;
    }
    this.deliver(user, message, addressed);
    return true;
  }

  #sendToRoom(room: string, message: HubStoredMessage): Promise<void> {
    const { users, members, logs } = this.#hub;
    return users.runAll(members.of(room), (all) => {
      const present = all.filter(({ name }) => members.has(name, room));
      return this.#sendToMembers(room, message, present, logs.access.mayAppend()).catch((error: unknown) => {
        if (error !== appendRefused) throw error;
        return this.#sendToMembers(room, message, present, false);
      });
    });
  }

  /** Nobody gets the message before the store has it for all members who have space. Only in the turn of them all.
   *  @param isLogged it goes into the room's log, and not into each member's mailbox */
  async #sendToMembers(room: string, message: HubStoredMessage, present: User[], isLogged: boolean): Promise<void> {
    const { rooms, audience, logs, report } = this.#hub;
    const limitOf = this.#limitsIn(room);
    const hasSpace = isLogged
      ? present.map((user) => this.#hasSpaceInLogs(user, limitOf(user)))
      : await this.#addCopies(present, message, limitOf);
    const recipients = present.filter((_, index) => hasSpace[index]);
    const appendOrFind = (): Promise<number | undefined> =>
      recipients.length > 0 ? logs.append(room, message, recipients) : logs.find(room, message.id, present);
    const earlier = isLogged ? await appendOrFind() : undefined;
    const queued = { ...message, isLogged, isBulk: recipients.length > BULK_RECIPIENTS };
    audience.flush(room);
    if (earlier === undefined) for (const user of recipients) this.deliver(user, queued);
    // An earlier hub may have died after it stored the message, and before it noted who misses it.
    const hasIt = ({ name }: User): boolean => earlier !== undefined && logs.isUnread(name, room, earlier);
    const full = present.filter((user, index) => !hasSpace[index] && !hasIt(user));
    await Promise.all(full.map((user) => rooms.overflow(user, room).catch(report)));
  }

  /** A member who is away keeps half of her space for the messages to herself. */
  #limitsIn(room: string): (member: User) => number {
    const { queueLimit, isPersistent } = this.#hub;
    const whileAway = isPersistent(room) ? Math.ceil(queueLimit / 2) : queueLimit;
    return ({ isConnected }) => (isConnected ? queueLimit : whileAway);
  }

  #hasSpaceInLogs(user: User, limit: number): boolean {
    if (this.#hub.logs.countOf(user.name) >= limit) return this.#mayExceed(user);
    user.fullSince = undefined;
    return true;
  }

  /** Puts a message into the mailbox of each member, or of none. @returns for each whether she had space */
  async #addCopies(
    members: readonly User[],
    message: HubStoredMessage,
    limitOf: (member: User) => number,
  ): Promise<boolean[]> {
    const copies = members.map(
      async (user) =>
        (await this.#add(user, message, limitOf(user)))
        || (this.#mayExceed(user) && this.#add(user, message, NO_LIMIT)),
    );
    if ((await Promise.allSettled(copies)).some(({ status }) => status === 'rejected'))
      for (const user of members) this.#hub.writes.remove(user, [message]);
    return Promise.all(copies);
  }

  /** A member with a socket may be over the limit for a moment: her acknowledgements of a burst are on their way. */
  #mayExceed(user: User): boolean {
    return user.connections.some((each) => each.channel !== undefined && isLive(each)) && this.#isBurst(user);
  }

  async #add(user: User, message: HubStoredMessage, limit: number): Promise<boolean> {
    const { store, writes, logs, outage } = this.#hub;
    const add = (): Promise<boolean> => store.add(user.name, message, Math.max(0, limit - logs.countOf(user.name)));
    let isAdded = await outage.retry(user.name, add);
    // The removal of what has arrived may wait behind a whole burst.
    if (!isAdded && (user.unsaved?.removed.size ?? 0) > 0) {
      await writes.commit(user);
      isAdded = await outage.retry(user.name, add);
    }
    if (isAdded && limit !== NO_LIMIT) user.fullSince = undefined;
    return isAdded;
  }

  /** Whether a user or a connection that is at the limit has been so only for a moment. */
  #isBurst(holder: User | UserConnection): boolean {
    const now = this.#hub.clock.now();
    return now - (holder.fullSince ??= now) < limits.burstTime;
  }

  /** Gives a stored message to the user's connections. */
  deliver(user: User, message: Queued, addressed?: string): void {
    const [recipients, isPrivate] = recipientsOf(user, addressed);
    for (const connection of recipients) {
      const { lifecycle, channel } = connection;
      lifecycle.enqueue(isPrivate ? { ...message, isPrivate } : message);
      // The queue outgrows the limit in a burst, and by messages that another connection has acknowledged.
      if (lifecycle.queue.length <= this.#hub.queueLimit) connection.fullSince = undefined;
      else if (channel === undefined || !this.#isBurst(connection))
        lifecycle.advance('session', { type: 'session.abandoned' });
      this.flush(connection);
    }
  }

  /** Writes what waits in the queue of a connection, if it has a socket. A client remembers the ids of a bounded number
   *  of messages, so no more than the limit are unacknowledged. */
  flush({ lifecycle, channel }: UserConnection): void {
    if (channel === undefined) return;
    const write = ({ json, isBulk = false }: Queued): void => {
      // A queue that fills must be acknowledged at once.
      const mayWait = isBulk && lifecycle.queue.length < this.#hub.queueLimit / 10;
      channel.write(mayWait ? `${json.slice(0, -1)},"ackWithin":${BULK_ACK_MS}}` : json);
    };
    while (lifecycle.queue.length - lifecycle.unwritten < this.#hub.queueLimit && lifecycle.writeNext(write));
  }

  /** Queues for a new or restored connection the stored messages that it is due and doesn't have. */
  catchUp(connection: UserConnection, messages: readonly Queued[]): void {
    const queued = new Set(connection.lifecycle.queue.map(({ id }) => id));
    for (const { id, json, isLogged } of messages) {
      if (queued.has(id)) continue;
      const { to } = JSON.parse(json) as { readonly to: { readonly connection?: string } };
      const [recipients, isPrivate] = recipientsOf(connection.user, to.connection);
      if (recipients.includes(connection))
        connection.lifecycle.enqueue({ id, json, isPrivate, ...(isLogged && { isLogged }) });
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
    const arrived = lifecycle.acknowledge(count);
    for (const message of arrived ?? []) {
      if (message.isLogged === true) this.#hub.logs.acknowledge(user, message.id);
      else this.#hub.writes.remove(user, [message]);
    }
    return arrived !== undefined;
  }
}
