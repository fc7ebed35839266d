/** Joining and leaving the rooms of a hub, and what becomes of their members at the end of a connection and at a start.
 *  Not here: who is a member (members.ts), who hears of a change (audience.ts). @module */
import { Admission } from './admission.ts';
import type { Audience } from './audience.ts';
import { HubError } from './hub-api.ts';
import type { HubServerEvent } from './hub-api.ts';
import type { Members, Membership } from './members.ts';
import type { HubClock } from './platform.ts';
import type { HubRoomLogs } from './storage/capabilities.ts';
import type { Logs } from './storage/logs.ts';
import type { Outage } from './storage/outage.ts';
import type { Writes } from './storage/writes.ts';
import type { HubStore } from './store.ts';
import { limits } from './users.ts';
import type { User, Users } from './users.ts';

/** What the rooms use of their hub. */
export interface RoomParts {
  readonly users: Users;
  readonly members: Members;
  readonly audience: Audience;
  readonly writes: Writes;
  readonly logs: Logs;
  readonly outage: Outage;
  readonly store: HubStore & Partial<HubRoomLogs>;
  readonly clock: HubClock;
  readonly resumptionTimeout: number;
  readonly isPersistent: (room: string) => boolean;
  readonly emit: (event: HubServerEvent<unknown>) => void;
  readonly report: (error: unknown) => void;
}

export class Rooms {
  readonly #hub: RoomParts;
  /** Undefined where `allow` decides. */
  readonly #admission: Admission | undefined;
  #isLoaded: boolean;
  #loading: Promise<void> | undefined;
  /** The memberships that the store had at the start. */
  readonly #confirmed = new WeakSet<Membership>();

  constructor(hub: RoomParts, hasAllow: boolean) {
    this.#hub = hub;
    this.#admission = hasAllow ? undefined : new Admission(hub, (user, room) => this.remove(user, room));
    this.#isLoaded = hub.store.members === undefined && hub.store.logHeads === undefined;
  }

  /** Reads the store's members and logs, unless that is done. After a failure the next call tries again. */
  ready(): Promise<void> | undefined {
    if (this.#isLoaded) return undefined;
    const { store, outage, logs } = this.#hub;
    const load = async (): Promise<void> => {
      const [stored = [], heads = []] = await outage.retry('', () =>
        Promise.all([store.members?.(), store.logHeads?.()]),
      );
      logs.adopt(heads);
      this.adopt(stored);
    };
    return (this.#loading ??= Promise.resolve()
      .then(load)
      .finally(() => (this.#loading = undefined)));
  }

  /** Takes the store's members. Those of a room that is not persistent have the time of a resumption to come back. */
  adopt(stored: Iterable<readonly [user: string, room: string]>): void {
    const { users, members, clock, resumptionTimeout, isPersistent } = this.#hub;
    const absent = new Set<string>();
    for (const [user, room] of stored) {
      if (!members.has(user, room) && !isPersistent(room)) absent.add(user);
      this.#confirmed.add(members.roomsOf(user).get(room) ?? members.add(user, room, false));
    }
    this.#isLoaded = true;
    const expire = (): void => {
      for (const name of absent) void users.run(name, (user) => user.isConnected || this.depart(user));
    };
    if (absent.size > 0 && resumptionTimeout < Infinity) clock.setTimeout(expire, resumptionTimeout);
  }

  isStored(membership: Membership): boolean {
    return this.#confirmed.has(membership);
  }

  /** Joining and leaving keep their order with the messages that are being stored for the user.
   *  @param checkRequest for a client's request: throws if it has lost its right while it waited */
  join(name: string, room: string, checkRequest?: () => void): Promise<void> {
    const inTurn = (cleared?: Promise<void>): Promise<void> =>
      this.#hub.users.run(name, async (user) => {
        checkRequest?.();
        if (cleared !== undefined) await cleared;
        await this.#join(user, room, checkRequest !== undefined);
      });
    if (checkRequest === undefined) return this.#admission?.fill(name, room, inTurn) ?? inTurn();
    return this.#admission?.learn(room)?.then(() => inTurn()) ?? inTurn();
  }

  async #join(user: User, room: string, isRequested: boolean): Promise<void> {
    const { members, audience, isPersistent, emit } = this.#hub;
    const [{ name }, admission] = [user, this.#admission];
    const isKept = isPersistent(room);
    if (!isKept && !user.isConnected) throw new HubError('closed', 'A user without a connection cannot join a room');
    if (members.has(name, room)) {
      if (isRequested || admission === undefined) return;
      await admission.mark(user, room, false);
      return admission.noteJoin(name, room, false);
    }
    if (members.roomsOf(name).size >= limits.rooms)
      throw new HubError('full', `A user can be in ${limits.rooms} rooms`);
    if (isRequested) admission?.check(room);
    try {
      await admission?.mark(user, room, isRequested);
      await this.#storeJoin(user, room);
      if (!isKept && !user.isConnected) throw new HubError('closed', 'The connection has ended');
      if (isRequested) admission?.check(room);
    } catch (error) {
      this.#undo(user, room, error);
    }
    members.add(name, room, isRequested);
    admission?.noteJoin(name, room, isRequested);
    audience.announceJoin(user, room);
    emit({ type: 'joined', user: name, room });
  }

  /** @param isRemoval the program has decided it: neither an older snapshot nor a waiting message brings her back
   *  @throws what the store throws. She is out all the same, and the write is tried again. */
  leave(name: string, rooms: readonly string[], isRemoval: boolean): Promise<void> {
    const { users, writes } = this.#hub;
    return users.run(name, async (user) => {
      for (const room of rooms) this.remove(user, room);
      if (isRemoval) {
        const state = await users.stateOf(user);
        state.removedFrom = [...new Set([...(state.removedFrom ?? []), ...rooms])].slice(-limits.rooms);
        writes.noteState(user);
      }
      await writes.commit(user);
    });
  }

  /** Takes a user out of a room at once. */
  remove(user: User, room: string): void {
    const { members, audience, writes, emit } = this.#hub;
    if (!members.delete(user.name, room)) return;
    writes.noteRoom(user, room);
    this.#admission?.noteLeave(user.name, room);
    audience.announceLeave(user, room);
    emit({ type: 'left', user: user.name, room });
  }

  /** The rooms that a user leaves with her last connection. */
  temporaryOf(name: string): string[] {
    return [...this.#hub.members.roomsOf(name).keys()].filter((room) => !this.#hub.isPersistent(room));
  }

  /** The user has no connection any more. */
  depart(user: User): void {
    for (const room of this.temporaryOf(user.name)) this.remove(user, room);
  }

  /** A member has no space for a message. She must neither stop the room, nor miss it without knowing. Only in her
   *  turn. */
  async overflow(user: User, room: string): Promise<void> {
    const { users, members, audience, writes, isPersistent } = this.#hub;
    const membership = members.roomsOf(user.name).get(room);
    if (membership === undefined || !isPersistent(room)) return this.remove(user, room);
    audience.announceGap(user, room);
    if (membership.hasMissed === true) return;
    const state = await users.stateOf(user);
    state.missed = [...new Set([...(state.missed ?? []), room])].filter((each) => members.has(user.name, each));
    membership.hasMissed = true;
    writes.noteState(user);
    await writes.commit(user);
  }

  /** A client has read that its user has missed messages of these rooms. */
  confirmGaps(user: User, rooms: readonly string[]): void {
    const { state } = user;
    if (state?.missed === undefined) return;
    state.missed = state.missed.filter((room) => !rooms.includes(room));
    for (const room of rooms) delete this.#hub.members.roomsOf(user.name).get(room)?.hasMissed;
    this.#hub.writes.noteState(user);
  }

  async #storeJoin(user: User, room: string): Promise<void> {
    const { users, writes, store, outage } = this.#hub;
    const state = await users.stateOf(user);
    await outage.retry(user.name, async () => store.setMember?.(user.name, room, true));
    if (state.removedFrom?.includes(room) !== true) return;
    const removedFrom = state.removedFrom.filter((each) => each !== room);
    await outage.retry(user.name, () => writes.save(user, { ...state, removedFrom }));
    state.removedFrom = removedFrom;
  }

  /** A write that fails may have happened. */
  #undo(user: User, room: string, error: unknown): never {
    this.#hub.writes.noteState(user);
    this.#hub.writes.noteRoom(user, room);
    this.#admission?.noteLeave(user.name, room);
    throw error;
  }
}
