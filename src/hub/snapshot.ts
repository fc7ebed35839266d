/** How the users of a hub pass through a snapshot. After a crash the store is newer than the snapshot, and has the last
 *  word. Spec: DESIGN D6. Not here: the machines' part (lifecycle.ts). @module */
import { endConnection } from './connections.ts';
import type { Connections, HubParts, Identity } from './connections.ts';
import type { SavedLifecycle } from './lifecycle.ts';
import { merged } from './progress.ts';
import { limits } from './users.ts';
import type { Queued, User, UserState } from './users.ts';

/** A user in a snapshot. */
export interface SavedUser {
  readonly name: string;
  readonly state: UserState | undefined;
  readonly shown: string;
  readonly rooms: readonly string[];
  /** Those of her rooms that a client has asked for. */
  readonly requested?: readonly string[];
  readonly connections: readonly (Identity & { readonly lifecycle: SavedLifecycle<Queued> })[];
}

export function saveUsers({ users, members }: HubParts): SavedUser[] {
  const connected = [...users.byName.values()].filter(({ connections }) => connections.length > 0);
  return connected.map(({ name, state, shown, connections }) => {
    const rooms = [...members.roomsOf(name)];
    return {
      name,
      state,
      shown,
      rooms: rooms.map(([room]) => room),
      requested: rooms.flatMap(([room, { isRequested }]) => (isRequested ? [room] : [])),
      connections: connections.map(({ id, client, attempt, lifecycle }) => ({
        id,
        client,
        attempt,
        lifecycle: lifecycle.save(),
      })),
    };
  });
}

/** How far a snapshot is believed. */
export interface Trust {
  /** Whether a membership is taken from it. */
  readonly has: (room: string) => boolean;
  /** The store has each membership that was confirmed, so one that it lacks has ended since. */
  readonly isStoreNewer?: boolean;
  /** Asks again whether a user may be in a room that a client of hers has joined. */
  readonly mayJoin: ((user: User, room: string) => boolean | Promise<boolean>) | undefined;
}

/** Restores the users at once, each with detached connections.
 *  @returns resolves when all are brought up to date with the store */
export function restoreUsers(hub: HubParts, connections: Connections, saved: readonly SavedUser[], trust: Trust) {
  const { users, members, report } = hub;
  const refreshes: Promise<void>[] = [];
  const restored = saved.flatMap(({ name, state, shown, rooms, requested = [], connections: all }) => {
    const user = Object.assign(users.named(name), { state, shown });
    for (const room of rooms.filter(trust.has)) members.add(name, room, requested.includes(room));
    const fail = (error: unknown): void => {
      report(error);
      for (const connection of user.connections) endConnection(connection);
    };
    refreshes.push(users.run(name, () => refresh(hub, user, trust)).catch(fail));
    return all.map((each) => connections.add(user, each, each.lifecycle));
  });
  for (const { lifecycle } of restored) {
    // A hub without a timeout has saved no timer, and this one may have a timeout.
    if (lifecycle.stateOf('session').hasTag('detached') && !lifecycle.hasTimer) lifecycle.resume();
    lifecycle.advance('session', { type: 'stream.lost' });
  }
  return Promise.all(refreshes);
}

async function refresh(hub: HubParts, user: User, { mayJoin, isStoreNewer = false }: Trust): Promise<void> {
  const { users, members, rooms, writes, audience, mail } = hub;
  await rooms.ready();
  const { stored, messages } = await users.read(user);
  user.state = { ...stored, progress: merged(user.state?.progress ?? [], stored.progress) };
  audience.forgetShown();
  for (const [room, membership] of [...members.roomsOf(user.name)]) {
    const { isRequested } = membership;
    const isRemoved = stored.removedFrom?.includes(room) === true || (isStoreNewer && !rooms.isStored(membership));
    if (isRemoved || (isRequested && mayJoin && !(await answerOf(hub, () => mayJoin(user, room)))))
      rooms.remove(user, room);
    else if (!rooms.isStored(membership)) writes.noteRoom(user, room);
  }
  audience.applyStatus(user);
  for (const connection of user.connections) mail.catchUp(connection, messages);
}

/** The answer of a callback, or false if it throws or takes too long: it may be waiting for this very user. */
function answerOf({ clock, report }: HubParts, ask: () => boolean | Promise<boolean>): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = clock.setTimeout(() => resolve(false), limits.drainTimeout);
    const answer = async (): Promise<void> => resolve(await ask());
    void answer()
      .catch(report)
      .then(() => {
        clock.clearTimeout(timer);
        resolve(false);
      });
  });
}
