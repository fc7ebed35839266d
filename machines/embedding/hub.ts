/** A hub: reliable delivery, presence and rooms for a server without XMPP, on the machines and the delivery decision
 *  of the XMPP server. This file checks options and requests, and joins the parts. Not here: I/O. @module */
import { Audience } from './audience.ts';
import { Connections, endConnection } from './connections.ts';
import type { SavedUser } from './connections.ts';
import { HubError } from './hub-api.ts';
import type { Hub, HubOptions, HubSnapshot } from './hub-api.ts';
import { Mail } from './mail.ts';
import { randomPrefix, report as reportTo, systemClock } from './platform.ts';
import type { ClientFrame, Command, HubAddress, HubSender } from './protocol.ts';
import { Sockets } from './sockets.ts';
import type { Peer } from './sockets.ts';
import { createMemoryHubStore } from './store.ts';
import { limits, Users } from './users.ts';
import type { Progress, User, UserConnection } from './users.ts';

function checkedName(name: unknown): string {
  if (typeof name === 'string' && name.length > 0 && name.length <= limits.nameLength) return name;
  throw new HubError('invalid', `A name must be a string of 1 to ${limits.nameLength} characters`);
}

function checkedAddress(to: unknown): HubAddress {
  const { user, connection, room } = (to ?? {}) as Readonly<Record<string, unknown>>;
  if (user === undefined && room !== undefined) return { room: checkedName(room) };
  if (user === undefined || room !== undefined) throw new HubError('invalid', 'An address names a user or a room');
  return { user: checkedName(user), ...(connection !== undefined && { connection: checkedName(connection) }) };
}

/** A copy that holds what JSON can carry, so that the caller's later changes don't reach it. */
function checkedJson<Value>(value: Value): Value {
  try {
    return JSON.parse(JSON.stringify(value)) as Value;
  } catch (cause) {
    throw new HubError('invalid', 'A message or a status must be JSON', { cause });
  }
}

/** A client's command with the fields of its type and no others. */
function checkedCommand(command: Command<unknown, unknown>): Command<unknown, unknown> {
  const { type } = command;
  if (type === 'close') return { type };
  if (type === 'join' || type === 'leave') return { type, room: checkedName(command.room) };
  if (type === 'status' && command.status !== undefined) return { type, status: command.status };
  if (type !== 'send' || command.message === undefined) throw new HubError('invalid', 'The request is malformed');
  return { type, to: command.to === 'server' ? command.to : checkedAddress(command.to), message: command.message };
}

function checkOption(name: string, isValid: boolean, wanted: string): void {
  if (!isValid) throw new RangeError(`The option ${name} of createHub must be ${wanted}`);
}

/** The progress of a client. A user's state keeps that of her live clients, and as many of the latest others. */
function progressOf({ user, client }: UserConnection): Progress {
  const all = user.state?.progress ?? [];
  const known = all.find((each) => each.client === client);
  if (known !== undefined) return known;
  const isGone = (each: Progress): boolean => user.connections.every((other) => other.client !== each.client);
  if (all.length >= 2 * limits.connections && all.some(isGone)) all.splice(all.findIndex(isGone), 1);
  const progress = { client, handled: 0, refused: [] };
  all.push(progress);
  return progress;
}

const asHubError = (cause: unknown): HubError =>
  cause instanceof HubError ? cause : new HubError('failed', 'The store has failed', { cause });

/** Creates a hub. Its clients are made by `createHubClient` of `waystate/client`.
 *
 *  The hub calls sockets, `allow`, `onMessage` and the store only between its own steps, so they may call it back.
 *  @throws RangeError if an option is out of range, or `restore` is not a snapshot
 *  @example
 *  const hub = createHub<string, 'online' | 'away'>({ defaultStatus: 'online' });
 *  // Romeo is offline: the message waits in the store, and survives a restart in the snapshot.
 *  await hub.send({ user: 'romeo' }, 'Wherefore art thou?');
 *  const next = createHub<string, 'online' | 'away'>({ restore: await hub.stop() });
 *  next.statusOf('romeo'); // null */
export function createHub<Message = unknown, Status = string>(
  options: HubOptions<Message, Status> = {},
): Hub<Message, Status> {
  const { resumptionTimeout = 30_000, heartbeat = 10_000, queueLimit = 1_000, clock = systemClock } = options;
  const { restore, contacts, allow, onMessage, onError, inspect } = options;
  const isTime = (value: unknown): boolean => typeof value === 'number' && value >= 0;
  checkOption('resumptionTimeout', isTime(resumptionTimeout), '0 or more milliseconds');
  checkOption('heartbeat', isTime(heartbeat) && heartbeat > 0, 'more than 0 milliseconds');
  checkOption('queueLimit', Number.isSafeInteger(queueLimit) && queueLimit > 0, 'a positive integer');
  checkOption(
    'restore',
    restore === undefined || (restore?.version === 1 && Array.isArray(restore.users)),
    'a snapshot',
  );
  checkOption('store', options.store === undefined || !restore?.store?.length, 'left out: the snapshot has a store');

  const report = (error: unknown): void => reportTo(error, onError);
  const memory = createMemoryHubStore(restore?.store);
  const store = options.store ?? memory;
  const prefix = randomPrefix();
  let lastId = 0;
  const nextId = (): string => `${prefix}.${++lastId}`;
  let phase: 'running' | 'stopping' | 'stopped' = 'running';

  const users = new Users(store);
  const audience = new Audience(contactsOf, checkedJson(options.defaultStatus ?? null));
  const mail = new Mail(users, audience, store, queueLimit, report);
  const sockets = new Sockets(clock, heartbeat, report);
  const delays = { resumptionTimeout, drainTimeout: limits.drainTimeout };
  const settings = { clock, delays, isAcknowledged: true, inspect };
  const terms = { heartbeat, queueLimit, window: limits.window, maxLength: limits.frameLength };
  const connections = new Connections({ users, audience, mail, store, settings, terms, nextId, report });
  connections.restore(checkedJson(restore?.users ?? []) as readonly SavedUser[]);

  function contactsOf(user: User): Iterable<User> {
    if (contacts === undefined) return users.byName.values();
    try {
      return new Set([user, ...[...contacts(user.name)].flatMap((name) => users.byName.get(name) ?? [])]);
    } catch (error) {
      report(error);
      return [user];
    }
  }

  function setStatus(name: string, status: unknown): Promise<void> {
    if (JSON.stringify(status).length > limits.statusLength) {
      throw new HubError('invalid', `A status can have ${limits.statusLength} characters as JSON`);
    }
    return users.run(name, 'storage', async (user) => {
      const state = user.state ?? (await users.load(user)).state;
      await store.save(name, JSON.stringify({ ...state, status }));
      const wasHidden = user.isHidden;
      state.status = status;
      audience.applyStatus(user);
      if (user.isHidden !== wasHidden) audience.announceVisibility(user);
    });
  }

  /** Joining and leaving keep their order with the messages that are being stored for the user. */
  const move = (type: 'join' | 'leave', name: string, room: string): Promise<void> =>
    users.run(name, 'storage', (user) => audience[type](user, room));

  async function carryOut(
    connection: UserConnection,
    seq: number,
    command: Command<unknown, unknown>,
  ): Promise<unknown> {
    const { user, client } = connection;
    if (command.type === 'close')
      return user.connections.filter((each) => each.client === client).forEach(endConnection);
    const from: HubSender = { user: user.name, connection: connection.id };
    if (allow !== undefined && !(await allow(command, from))) throw new HubError('forbidden', 'Not allowed');
    if (command.type === 'status') return setStatus(user.name, command.status);
    if (command.type !== 'send') return move(command.type, user.name, command.room);
    const { to } = command;
    const message = { type: 'message', id: `${user.name}/${client}/${seq}`, from, message: command.message } as const;
    if (to === 'server') {
      if (onMessage === undefined) throw new HubError('forbidden', 'The server takes no messages');
      return onMessage({ ...message, to, message: command.message as Message });
    }
    if ('room' in to && !user.rooms.has(to.room)) throw new HubError('forbidden', 'Only members write to a room');
    return mail.send({ ...message, to });
  }

  /** Carries a command out unless that has been done, and answers it either way. */
  async function answer(peer: Peer, connection: UserConnection, seq: number, command: Command<unknown, unknown>) {
    const progress = progressOf(connection);
    if (seq > progress.handled || command.type === 'close') {
      try {
        await carryOut(connection, seq, checkedCommand(command));
      } catch (error) {
        const { code } = asHubError(error);
        if (code === 'failed') report(error);
        progress.refused = [...progress.refused.filter(([earlier]) => earlier > seq - limits.window), [seq, code]];
      }
      progress.handled = Math.max(progress.handled, seq);
    }
    const error = progress.refused.find(([refused]) => refused === seq)?.[1];
    if (command.type !== 'close') peer.write(JSON.stringify({ type: 'done', seq, error }));
  }

  function handle(peer: Peer, frame: ClientFrame<unknown, unknown>): void {
    const { connection } = peer;
    const isFlooded = (users.byName.get(peer.user)?.commands.size ?? 0) >= limits.window * limits.connections;
    const fail = (error: unknown): void => {
      report(error);
      peer.drop();
    };
    if (phase !== 'running' || isFlooded) peer.drop();
    else if (frame.type === 'hello') {
      if (peer.state !== 'new') return peer.drop();
      peer.state = 'greeted';
      const greet = (user: User): Promise<void> => connections.greet(user, peer, frame);
      users.run(peer.user, 'commands', () => users.run(peer.user, 'storage', greet)).catch(fail);
    } else if (connection === undefined) peer.drop();
    else if (frame.type === 'ack' || frame.type === 'end') {
      if (!mail.acknowledge(connection, frame.received)) return peer.drop();
      if (frame.type === 'ack' || connection.lifecycle.stateOf('route') !== 'draining') return;
      const { state } = connection.user;
      if (state !== undefined) state.progress = state.progress.filter(({ client }) => client !== connection.client);
      connection.lifecycle.advance('route', { type: 'answer.settled' });
    } else if ('seq' in frame && connection.lifecycle.stateOf('route') === 'open') {
      users.run(peer.user, 'commands', () => answer(peer, connection, frame.seq, frame)).catch(fail);
    }
  }

  /** Runs a request of the program. It begins at once, so requests keep the order of the calls. */
  async function request(work: () => Promise<void>): Promise<void> {
    if (phase === 'stopped') throw new HubError('closed', 'The hub has stopped');
    try {
      await work();
    } catch (error) {
      throw asHubError(error);
    }
  }

  async function settled(then?: () => void): Promise<void> {
    for (;;) {
      const pending = [...users.pending(), ...[sockets.outbox.finished ?? []].flat()];
      if (pending.length === 0) return then?.();
      await Promise.all(pending);
    }
  }

  const snapshot = (): HubSnapshot =>
    checkedJson({ version: 1, users: connections.save(), ...(store === memory && { store: memory.contents() }) });
  const connectionsOf = (user: string): readonly UserConnection[] => users.byName.get(user)?.connections ?? [];
  let stopped: Promise<HubSnapshot> | undefined;

  return {
    accept(user, socket) {
      const link = sockets.add(checkedName(user), socket, handle);
      if (phase !== 'running') link.closed();
      return link;
    },
    send: (to, message) =>
      request(() =>
        mail.send({ type: 'message', id: nextId(), to: checkedAddress(to), message: checkedJson(message) }),
      ),
    setStatus: (user, status) => request(() => setStatus(checkedName(user), checkedJson(status))),
    join: (user, room) => request(() => move('join', checkedName(user), checkedName(room))),
    leave: (user, room) => request(() => move('leave', checkedName(user), checkedName(room))),
    end(user, id) {
      if (phase === 'stopped') return;
      for (const connection of connectionsOf(user))
        if (id === undefined || id === connection.id) endConnection(connection);
    },
    statusOf: (user) => JSON.parse(users.byName.get(user)?.shown ?? 'null') as Status | null,
    connectionsOf: (user) => connectionsOf(user).map(({ id }) => id),
    membersOf: (room) => [...(audience.rooms.get(room) ?? [])].map(({ name }) => name),
    settled: () => settled(),
    snapshot,
    stop: () =>
      (stopped ??= new Promise((resolve) => {
        phase = 'stopping';
        sockets.dropAll();
        void settled(() => {
          phase = 'stopped';
          resolve(snapshot());
          for (const user of users.byName.values())
            for (const { lifecycle } of user.connections) lifecycle.cancelTimer();
        });
      })),
  };
}
