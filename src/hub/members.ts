/** Who is a member of which room, by name: a member need not be in memory as a user. Not here: how one joins and
 *  leaves (rooms.ts). @module */

/** What is known of one member in one room. */
export interface Membership {
  /** A client has asked for it, so `allow` has decided. */
  isRequested: boolean;
  /** Her state says already that she has missed messages of the room. */
  hasMissed?: boolean;
}

const NOBODY: ReadonlySet<string> = new Set();
const NOWHERE: ReadonlyMap<string, Membership> = new Map();

export class Members {
  readonly #byRoom = new Map<string, Set<string>>();
  readonly #byUser = new Map<string, Map<string, Membership>>();

  of(room: string): ReadonlySet<string> {
    return this.#byRoom.get(room) ?? NOBODY;
  }

  roomsOf(user: string): ReadonlyMap<string, Membership> {
    return this.#byUser.get(user) ?? NOWHERE;
  }

  has(user: string, room: string): boolean {
    return this.roomsOf(user).has(room);
  }

  add(user: string, room: string, isRequested: boolean): Membership {
    const membership = { isRequested };
    this.#byRoom.getOrInsertComputed(room, () => new Set()).add(user);
    this.#byUser.getOrInsertComputed(user, () => new Map()).set(room, membership);
    return membership;
  }

  /** @returns whether she was a member */
  delete(user: string, room: string): boolean {
    const [users, rooms] = [this.#byRoom.get(room), this.#byUser.get(user)];
    if (users?.delete(user) !== true) return false;
    rooms?.delete(room);
    if (users.size === 0) this.#byRoom.delete(room);
    if (rooms?.size === 0) this.#byUser.delete(user);
    return true;
  }
}
