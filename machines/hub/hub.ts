/** A hub: reliable delivery, presence and rooms for a server without XMPP, on the machines and the delivery decision
 *  of the XMPP server. This file gives frames and the program's calls to the parts. Not here: I/O. @module */
import { Audience } from './audience.ts';
import { asHubError, Commands } from './commands.ts';
import { Connections, END_FRAME, endConnection } from './connections.ts';
import type { HubParts } from './connections.ts';
import { HubError } from './hub-api.ts';
import type { Hub, HubOptions, HubServerEvent, HubSnapshot } from './hub-api.ts';
import { checkedAddress, checkedJson, checkedName, checkOptions, isTime } from './input.ts';
import { Mail } from './mail.ts';
import { Members } from './members.ts';
import { randomPrefix, report as reportTo, systemClock } from './platform.ts';
import { confirm } from './progress.ts';
import type { ClientFrame, Hello, Receipt } from './protocol.ts';
import { Requests } from './requests.ts';
import { Rooms } from './rooms.ts';
import { restoreUsers, saveUsers } from './snapshot.ts';
import type { SavedUser } from './snapshot.ts';
import { Sockets } from './sockets.ts';
import type { Peer } from './sockets.ts';
import { createMemoryHubStore } from './store.ts';
import type { HubStore } from './store.ts';
import { limits, Users } from './users.ts';
import type { User, UserConnection } from './users.ts';
import { Writes } from './writes.ts';

const copyOf = <Value>(value: Value): Value => JSON.parse(JSON.stringify(value)) as Value;

/** Joins the parts, and guards them against the program's callbacks. */
function partsOf(options: HubOptions<unknown, unknown>, store: HubStore): HubParts & { readonly sockets: Sockets } {
  const { resumptionTimeout = 30_000, heartbeat = 10_000, queueLimit = 1_000, clock = systemClock } = options;
  const { contacts, persistent, onEvent, onError, inspect } = options;
  const report = (error: unknown): void => reportTo(error, onError);
  const guarded =
    <Result>(call: (name: string) => Result, otherwise: Result) =>
    (name: string): Result => {
      try {
        return call(name);
      } catch (error) {
        report(error);
        return otherwise;
      }
    };
  const sockets = new Sockets(clock, heartbeat, report);
  const tell = async (event: HubServerEvent<unknown>): Promise<unknown> => onEvent?.(event);
  const emit = (event: HubServerEvent<unknown>): void =>
    onEvent && sockets.outbox.add(() => void tell(event).catch(report));
  const [users, members] = [new Users(store), new Members()];
  const contactsOf = contacts && guarded((user) => [...contacts(user)], []);
  const audience = new Audience(users, members, contactsOf, checkedJson(options.defaultStatus ?? null));
  const writes = new Writes(users, members, store, clock, report);
  const isPersistent = guarded((room) => Boolean(persistent?.(room)), true);
  const shared = { users, members, audience, writes, store, clock, resumptionTimeout, isPersistent, emit, report };
  const rooms = new Rooms(shared);
  const prefix = randomPrefix();
  let lastId = 0;
  return {
    ...shared,
    rooms,
    sockets,
    mail: new Mail({ ...shared, rooms, queueLimit }),
    settings: {
      clock,
      delays: { resumptionTimeout, drainTimeout: limits.drainTimeout },
      isAcknowledged: true,
      inspect,
    },
    terms: { heartbeat, queueLimit, window: limits.window, maxLength: limits.frameLength },
    nextId: () => `${prefix}.${++lastId}`,
  };
}

/** Creates a hub. Its clients are made by `createHubClient` of `waystate/client`.
 *
 *  The hub calls sockets, `allow`, `onMessage`, `onEvent` and the store only between its own steps, so they may call it
 *  back.
 *  @throws RangeError if an option is out of range, or `restore` is not a snapshot
 *  @example
 *  const hub = createHub<string, 'online' | 'away'>({ defaultStatus: 'online' });
 *  // Romeo is offline: the message waits in the store, and survives a restart in the snapshot.
 *  await hub.send({ user: 'romeo' }, 'Wherefore art thou?');
 *  const next = createHub<string, 'online' | 'away'>({ restore: await hub.stop() });
 *  next.statusOf('romeo'); // null */
export function createHub<Message = unknown, Status = string>(
  typed: HubOptions<Message, Status> = {},
): Hub<Message, Status> {
  const options = typed as HubOptions<unknown, unknown>;
  checkOptions(options);
  const { restore, allow, rateLimit } = options;
  const memory = createMemoryHubStore(restore?.store);
  const store = options.store ?? memory;
  const parts = partsOf(options, store);
  const { users, members, audience, writes, rooms, mail, sockets, clock, nextId, report } = parts;
  const connections = new Connections(parts);
  const commands = new Commands(parts, options);
  const requests = new Requests({
    users,
    writes,
    clock,
    rateLimit,
    carryOut: (frame, attempt) => commands.carryOut(frame, attempt),
    outcomeOf: (error) => commands.outcomeOf(error),
  });
  let phase: 'running' | 'stopping' | 'stopped' = 'running';
  /** The next hub may be given a snapshot that is older than what this one does. */
  let hasSnapshots = restore?.isOfRunningHub === true;
  /** What waits for the start, and so is in no user's queue yet. */
  const waiting = new Set<Promise<unknown>>();

  const mayJoin =
    allow
    && (({ name, connections }: User, room: string) =>
      allow({ type: 'join', room }, { user: name, connection: connections[0]?.id ?? '' }));
  const trust = hasSnapshots
    ? { has: (room: string) => !parts.isPersistent(room), mayJoin }
    : { has: () => true, mayJoin: undefined };
  const refreshed = restoreUsers(parts, connections, copyOf(restore?.users ?? []) as readonly SavedUser[], trust);
  /** Until then an outdated snapshot may show a user who has hidden since. */
  let doubt: Promise<unknown> | undefined = hasSnapshots ? refreshed.then(() => (doubt = undefined)) : undefined;
  if (store === memory)
    rooms.adopt(
      memory.contents().flatMap(([user, stored]) => stored.rooms?.map((room) => [user, room] as const) ?? []),
    );
  else after(rooms.ready(), () => {}).catch(report);

  /** Begins some work when the start is over: at once, unless it isn't. */
  async function after(start: Promise<unknown> | undefined, work: () => unknown): Promise<unknown> {
    if (start === undefined) return work();
    const over: Promise<unknown> = start.then(
      () => waiting.delete(over),
      () => waiting.delete(over),
    );
    waiting.add(over);
    await start;
    return work();
  }

  function greet(peer: Peer, hello: Hello): void {
    peer.greet(hello);
    const start = doubt?.then(() => rooms.ready()) ?? rooms.ready();
    after(start, () => users.run(peer.user, (user) => connections.greet(user, peer, hello))).catch((error: unknown) => {
      report(error);
      peer.drop();
    });
  }

  function takeReceipt(peer: Peer, connection: UserConnection, { received, oldest }: Receipt, isLast: boolean): void {
    const { user, client, lifecycle } = connection;
    if (!mail.acknowledge(connection, received)) return peer.drop();
    mail.flush(connection);
    if (typeof oldest === 'number') confirm(user, client, oldest);
    if (peer.missed?.length) rooms.confirmGaps(user, peer.missed);
    peer.missed = undefined;
    if (!isLast || lifecycle.stateOf('route') !== 'draining') return;
    confirm(user, client, Number.MAX_SAFE_INTEGER);
    lifecycle.advance('route', { type: 'answer.settled' });
  }

  function handle(peer: Peer, frame: ClientFrame<unknown, unknown>): void {
    const { connection } = peer;
    if (phase !== 'running') peer.drop();
    else if (frame.type === 'hello' && peer.state === 'new') greet(peer, frame);
    else if (frame.type === 'hello' || connection === undefined) peer.drop();
    else if (frame.type === 'close') endConnection(connection);
    else if (frame.type === 'volatile')
      requests.takeVolatile(connection, (check) => commands.sendVolatile(frame, { connection, id: nextId(), check }));
    else if (frame.type === 'ack' || frame.type === 'end') takeReceipt(peer, connection, frame, frame.type === 'end');
    else if ('seq' in frame) requests.take(peer, connection, frame);
  }

  /** Runs a request of the program. Requests keep the order of the calls.
   *  @param prepare checks and copies its arguments at once, and returns the work */
  async function request(prepare: () => () => unknown): Promise<void> {
    if (phase === 'stopped') throw new HubError('closed', 'The hub has stopped');
    try {
      await after(rooms.ready(), prepare());
    } catch (error) {
      throw asHubError(error);
    }
  }

  function end(user: string, id?: string): void {
    for (const peer of sockets.newcomersOf(user)) {
      if (id !== undefined && id !== peer.wanted) continue;
      peer.write(END_FRAME);
      peer.close();
    }
    for (const connection of connectionsOf(user))
      if (id === undefined || id === connection.id) endConnection(connection);
  }

  async function forget(user: User): Promise<void> {
    for (const room of [...members.roomsOf(user.name).keys()]) rooms.remove(user, room);
    for (const { lifecycle } of user.connections) lifecycle.release();
    const { messages } = await users.read(user);
    user.state = { progress: [] };
    writes.remove(user, messages);
    writes.noteState(user);
    await writes.flush(user);
  }

  async function settled(then?: () => void): Promise<void> {
    for (;;) {
      const pending = [
        ...waiting,
        ...requests.pending(),
        ...users.pending(),
        ...[sockets.outbox.finished ?? []].flat(),
      ];
      if (pending.length === 0) return then?.();
      await Promise.all(pending);
    }
  }

  async function stop(timeoutMs: number): Promise<HubSnapshot> {
    phase = 'stopping';
    sockets.dropAll();
    await requests.stop(timeoutMs);
    writes.stop();
    return new Promise((resolve) => {
      void settled(() => {
        phase = 'stopped';
        resolve(snapshot());
        rooms.stop();
        for (const user of users.byName.values()) for (const { lifecycle } of user.connections) lifecycle.cancelTimer();
      });
    });
  }

  const snapshot = (): HubSnapshot =>
    copyOf({ version: 1, users: saveUsers(parts), ...(store === memory && { store: memory.contents() }) });
  const connectionsOf = (user: string): readonly UserConnection[] => users.byName.get(user)?.connections ?? [];
  let stopped: Promise<HubSnapshot> | undefined;

  return {
    accept(user, socket) {
      const link = sockets.add(checkedName(user), socket, handle);
      if (phase !== 'running') link.closed();
      return link;
    },
    refuse(socket, reason) {
      const frame = JSON.stringify({ type: 'end', refusal: String(reason) });
      for (const call of [() => socket.send(frame), () => socket.close()])
        sockets.outbox.add(() => void new Promise((resolve) => resolve(call())).catch(report));
    },
    send: (to, content, { volatile = false } = {}) =>
      request(() => {
        const message = {
          type: 'message',
          id: nextId(),
          to: checkedAddress(to),
          message: checkedJson(content),
        } as const;
        return () => (volatile ? mail.sendVolatile(message) : mail.send(message));
      }),
    setStatus: (user, status) =>
      request(() => commands.setStatus.bind(commands, checkedName(user), checkedJson(status))),
    join: (user, room) => request(() => rooms.join.bind(rooms, checkedName(user), checkedName(room), undefined)),
    leave: (user, room) =>
      request(() => {
        requests.revoke(checkedName(user), checkedName(room));
        return () => rooms.leave(user, [room], true);
      }),
    end(user, id) {
      if (phase === 'stopped') return;
      const left = id === undefined ? rooms.temporaryOf(user) : [];
      end(user, id);
      if (left.length > 0) rooms.leave(user, left, hasSnapshots).catch(report);
    },
    removeUser: (user) =>
      request(() => {
        end(checkedName(user));
        return () => users.run(user, forget);
      }),
    refreshContacts(name) {
      const user = users.byName.get(name);
      if (user !== undefined && phase !== 'stopped') audience.refreshContacts(user);
    },
    statusOf: (user) => JSON.parse(users.byName.get(user)?.shown ?? 'null') as Status | null,
    connectionsOf: (user) => connectionsOf(user).map(({ id }) => id),
    membersOf: (room) => [...members.of(room)],
    settled: () => settled(),
    snapshot() {
      hasSnapshots = true;
      return { ...snapshot(), isOfRunningHub: true };
    },
    // `process.on('SIGTERM', hub.stop)` passes a text, which has no timeout.
    stop: (given) => (stopped ??= stop(isTime(given?.timeout) ? given.timeout : limits.drainTimeout)),
  };
}
