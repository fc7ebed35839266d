/** A hub: reliable delivery, presence and rooms for a server without XMPP, on the machines and the delivery decision
 *  of the XMPP server. This file checks the program's calls, and gives them to the active hub (active.ts) once there is
 *  one. Not here: I/O. @module */
import type { ActiveHub } from './active.ts';
import type { Hub, HubOptions, HubSnapshot } from './hub-api.ts';
import { checkedAddress, checkedJson, checkedName, checkOptions, isTime } from './input.ts';
import { report } from './platform.ts';
import type { HubLink, HubSocket } from './protocol.ts';
import type { SavedUser } from './snapshot.ts';
import { Ownership } from './storage/ownership.ts';
import { DEFAULT_STORE_TIMEOUT_MS, limits } from './users.ts';

type RequestName = 'send' | 'setStatus' | 'join' | 'leave' | 'removeUser';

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
export function createHub<Message = unknown, Status = string, Calls = object>(
  typed: HubOptions<Message, Status, Calls> = {},
): Hub<Message, Status> {
  const options = typed as HubOptions<unknown, unknown>;
  checkOptions(options);
  checkedJson(options.defaultStatus ?? null);
  const { storeTimeout = DEFAULT_STORE_TIMEOUT_MS, onError } = options;
  const ownership = new Ownership(options);
  let stopped: Promise<HubSnapshot> | undefined;

  /** Calls a socket outside the present step. */
  function later(call: () => void): void {
    Promise.resolve()
      .then(call)
      .catch((error: unknown) => report(error, onError));
  }

  /** Runs a request of the program. Requests keep the order of the calls. */
  const request = <Name extends RequestName>(name: Name, ...args: Parameters<ActiveHub[Name]>): Promise<void> =>
    new Promise((resolve, fail) => {
      const run = (hub: ActiveHub): void => resolve(Reflect.apply(hub[name], hub, args) as Promise<void>);
      ownership.whenActive(storeTimeout, { run, fail });
    });

  /** Keeps a socket and its hello for a moment, in case the hub is about to become active. Otherwise the socket is
   *  closed, and its client may find the active hub with the next one. */
  function hold(user: string, socket: HubSocket): HubLink {
    let hello: string | undefined;
    let isClosed = false;
    let link: HubLink = { receive: (text) => void (hello ??= text), closed: () => void (isClosed = true) };
    ownership.whenActive(limits.standbyTime, {
      run(hub) {
        if (isClosed) return;
        link = hub.accept(user, socket);
        if (hello !== undefined) link.receive(hello);
      },
      fail: () => later(() => socket.close()),
    });
    return { receive: (text) => link.receive(text), closed: () => link.closed() };
  }

  /** The users of the program's snapshot, for which the hub answers until it is active. */
  const restored = (): readonly SavedUser[] => (ownership.restore?.users ?? []) as readonly SavedUser[];
  const restoredAs = (user: string): SavedUser | undefined => restored().find(({ name }) => name === user);

  return {
    accept: (user, socket) => ownership.active?.accept(checkedName(user), socket) ?? hold(checkedName(user), socket),
    refuse(socket, reason) {
      later(() => socket.send(JSON.stringify({ type: 'end', refusal: String(reason) })));
      later(() => socket.close());
    },
    async send(to, message, { volatile = false } = {}) {
      const [address, content] = [checkedAddress(to), checkedJson(message)];
      // Nobody has a socket at a standby.
      if (!volatile || ownership.role !== 'standby') await request('send', address, content, { volatile });
    },
    setStatus: async (user, status) => request('setStatus', checkedName(user), checkedJson(status)),
    join: async (user, room) => request('join', checkedName(user), checkedName(room)),
    leave: async (user, room) => request('leave', checkedName(user), checkedName(room)),
    removeUser: async (user) => request('removeUser', checkedName(user)),
    end: (user, id) => ownership.whenActive(Infinity, { run: (hub) => hub.end(user, id), fail() {} }),
    refreshContacts: (user) => ownership.active?.refreshContacts(user),
    role: () => ownership.role,
    statusOf: (user) =>
      (ownership.active?.statusOf(user) ?? JSON.parse(restoredAs(user)?.shown ?? 'null')) as Status | null,
    connectionsOf: (user) =>
      ownership.active?.connectionsOf(user) ?? restoredAs(user)?.connections.map(({ id }) => id) ?? [],
    membersOf: (room) =>
      ownership.active?.membersOf(room) ?? restored().flatMap(({ name, rooms }) => (rooms.includes(room) ? name : [])),
    async settled() {
      await ownership.attempt;
      await ownership.active?.settled();
    },
    snapshot: () => ownership.snapshot(),
    // `process.on('SIGTERM', hub.stop)` passes a text, which has no timeout.
    stop: (given) => (stopped ??= ownership.stop(isTime(given?.timeout) ? given.timeout : limits.drainTimeout)),
  };
}
