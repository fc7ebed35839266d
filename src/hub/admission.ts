/** Who enters the rooms of a hub without `allow`. A room is open while clients have joined it by themselves, and closed
 *  once the program has added somebody, until it is empty. Not here: joining itself (rooms.ts). @module */
import { HubError } from './hub-api.ts';
import type { Members } from './members.ts';
import type { Outage } from './storage/outage.ts';
import type { Writes } from './storage/writes.ts';
import type { User, Users } from './users.ts';

/** What the admission uses of its hub. */
export interface AdmissionParts {
  readonly users: Users;
  readonly members: Members;
  readonly writes: Writes;
  readonly outage: Outage;
  readonly report: (error: unknown) => void;
}

export class Admission {
  readonly #hub: AdmissionParts;
  readonly #remove: (user: User, room: string) => void;
  /** By a room's set of members, which ends with its last member. A room of a former hub is read at its first use. */
  readonly #isOpen = new WeakMap<ReadonlySet<string>, boolean>();
  /** The rooms to which the program is adding users. */
  readonly #filling = new Map<string, { count: number; readonly cleared: Promise<void> | undefined }>();

  constructor(hub: AdmissionParts, remove: (user: User, room: string) => void) {
    this.#hub = hub;
    this.#remove = remove;
  }

  /** Finds out whether a room is open, unless that is known. Not in a user's turn, since it waits for others. */
  learn(room: string): Promise<unknown> | undefined {
    const { users, members } = this.#hub;
    const names = members.of(room);
    if (names.size === 0 || this.#isOpen.has(names)) return undefined;
    return this.#read(room, names, (name) => users.run(name, (user) => this.#hasAsked(user, room)));
  }

  /** @throws HubError if a client may not enter the room now */
  check(room: string): void {
    const names = this.#hub.members.of(room);
    if (this.#filling.has(room) || (names.size > 0 && this.#isOpen.get(names) !== true))
      throw new HubError('forbidden', 'Only the program adds members to this room');
  }

  /** Keeps clients out while the program adds a user. Those who have entered by themselves leave first, or one could
   *  wait in a room whose name she has guessed.
   *  @param join is called at once, and awaits `cleared` in the user's turn */
  async fill(name: string, room: string, join: (cleared: Promise<void> | undefined) => Promise<void>): Promise<void> {
    const filling = this.#filling.getOrInsertComputed(room, () => ({ count: 0, cleared: this.#clear(room, name) }));
    filling.count += 1;
    // A join that is refused before it waits leaves nobody to hear of a failure.
    filling.cleared?.catch(() => {});
    try {
      await join(filling.cleared);
    } finally {
      filling.count -= 1;
      if (filling.count === 0) this.#filling.delete(room);
    }
  }

  /** Stores how a user comes into a room, before the store has her as a member. Only a client's request leaves a mark,
   *  so a room of unknown origin is closed. Only in her turn. */
  async mark(user: User, room: string, isRequested: boolean): Promise<void> {
    const { users, writes, outage } = this.#hub;
    const state = await users.stateOf(user);
    const before = state.requested ?? [];
    if (before.includes(room) === isRequested) return;
    const requested = isRequested ? [...before, room] : before.filter((each) => each !== room);
    await outage.retry(user.name, () => writes.save(user, { ...state, requested }));
    state.requested = requested;
  }

  /** A user has become a member, or the program has confirmed her as one. */
  noteJoin(name: string, room: string, isRequested: boolean): void {
    const { members } = this.#hub;
    const membership = members.roomsOf(name).get(room);
    if (membership === undefined) return;
    membership.isRequested = isRequested;
    this.#isOpen.set(members.of(room), isRequested);
  }

  /** Deletes the mark of a user who is not in a room, so that a guest leaves no trace. */
  noteLeave(name: string, room: string): void {
    const { users, members, writes, report } = this.#hub;
    const forget = async (user: User): Promise<void> => {
      const state = await users.stateOf(user);
      if (members.has(name, room) || state.requested?.includes(room) !== true) return;
      state.requested = state.requested.filter((each) => each !== room);
      writes.noteState(user);
    };
    users.run(name, forget).catch(report);
  }

  /** Takes the turns of all members before that of the new one, so that no two joins wait for each other. */
  #clear(room: string, spared: string): Promise<void> | undefined {
    const { users, members, writes } = this.#hub;
    const names = members.of(room);
    if (names.size === 0 || this.#isOpen.get(names) === false) return undefined;
    return users.runAll(names, async (all) => {
      if (!(await this.#read(room, names, (name) => this.#hasAsked(users.named(name), room)))) return;
      const others = all.filter(({ name }) => name !== spared);
      for (const user of others) this.#remove(user, room);
      await Promise.all(others.map((user) => writes.commit(user)));
    });
  }

  async #read(room: string, names: ReadonlySet<string>, hasAsked: (name: string) => Promise<boolean>) {
    for (const name of this.#isOpen.has(names) ? [] : [...names]) {
      if ((await hasAsked(name)) || !this.#hub.members.has(name, room)) continue;
      this.#isOpen.set(names, false);
      break;
    }
    if (!this.#isOpen.has(names)) this.#isOpen.set(names, true);
    return this.#isOpen.get(names);
  }

  async #hasAsked(user: User, room: string): Promise<boolean> {
    const { users, members } = this.#hub;
    if (members.roomsOf(user.name).get(room)?.isRequested === true) return true;
    return (await users.stateOf(user)).requested?.includes(room) === true;
  }
}
