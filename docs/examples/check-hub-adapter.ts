/** An adapter with all optional steps of `checkChat`: a slow and failing store, crashes, rolling deploys, copied tabs,
 *  and calls of the program. check-hub.ts has only the steps that every adapter needs. @module */
import type * as clients from 'waystate/client';
import type * as hubs from 'waystate/hub';
import type { Hub, HubOwnership, HubSnapshot, HubStore } from 'waystate/hub';
import type { ChatHost, TestedChat } from 'waystate/properties';

export type Tested = Pick<typeof hubs & typeof clients, 'createHub' | 'createHubClient' | 'createMemoryHubStore'>;

/** What a database does for the processes that share it: one has its lock, until that one lets go or dies. */
function createLock(): HubOwnership {
  let [isHeld, kept]: [boolean, string | undefined] = [false, undefined];
  return {
    acquireOwnership() {
      const claim = isHeld
        ? { isOwner: false as const, holder: 'the old process' }
        : { isOwner: true as const, handover: kept };
      isHeld = true;
      return Promise.resolve(claim);
    },
    releaseOwnership(handover) {
      [isHeld, kept] = [false, handover];
      return Promise.resolve();
    },
  };
}

/** The second argument has the package's functions, or wrong ones: so one sees what the check finds. */
export function adapter(host: ChatHost, { createHub, createHubClient, createMemoryHubStore }: Tested): TestedChat {
  const lock = createLock();
  const disk = Object.assign(createMemoryHubStore(), lock) as unknown as Record<string, (...args: []) => unknown>;
  function start(restore?: unknown): Hub<string, string> {
    const { clock, wait } = host.spawn();
    const delay =
      (name: string) =>
      (...args: []) =>
        wait('store').then(() => disk[name]?.(...args));
    const delayed = Object.getOwnPropertyNames(disk).map((name) => [name, delay(name)]);
    return createHub({
      clock,
      defaultStatus: 'online',
      restore: restore as HubSnapshot | undefined,
      store: Object.fromEntries(delayed) as HubStore,
      async allow(request, { user }) {
        const isAllowed = request.type !== 'join' || host.isAllowed(user, request.room);
        await wait('callback');
        return isAllowed;
      },
      onMessage: () => wait('handler'),
      onError() {},
    });
  }
  let hub = start();
  return {
    advance: host.advance,
    async restart() {
      const snapshot = await hub.stop();
      // The lock ends with the process.
      if (snapshot.unsaved?.handover === true) await lock.releaseOwnership();
      hub = start(snapshot);
    },
    snapshot: () => hub.snapshot(),
    crash: (snapshot) => lock.releaseOwnership().then(() => (hub = start(snapshot))),
    overlap() {
      const [old, next] = [hub, start()];
      return { route: () => (hub = next), retire: (isDead) => (isDead ? lock.releaseOwnership() : old.stop()) };
    },
    waitsForStore: true,
    send: (user, text) => hub.send({ user }, text),
    sendToRoom: (room, text) => hub.send({ room }, text),
    kick: (user, room) => hub.leave(user, room),
    ban: (user) => hub.end(user),
    resendsToRooms: true,
    connect(user, screen, carry, saved) {
      const client = createHubClient<string>({
        clock: host,
        restore: saved as string | undefined,
        retryDelay: () => Infinity,
        connect(link) {
          const server = hub.accept(user, { send: carry(link.receive), close: carry(link.closed) });
          link.opened();
          return { send: carry(server.receive), close: carry(server.closed) };
        },
        onEvent(event) {
          if (event.type === 'message') screen.message(event.message);
          if (event.type === 'presence') screen.presence(event.user, event.status ?? undefined);
          if (event.type === 'left' && event.user === user) screen.left(event.room);
          if (event.type === 'connected' && !event.resumed) screen.reset();
          if (event.type === 'closed') screen.closed();
        },
      });
      return {
        ...client, // join, leave and close
        send: (to, text) => client.send({ user: to }, text),
        sendToRoom: (room, text) => client.send({ room }, text),
        sendToServer: (text) => client.send('server', text),
        setStatus: (status) => client.setStatus(status === 'hidden' ? null : status),
        resume: client.reconnect,
        save: client.stop,
      };
    },
  };
}
