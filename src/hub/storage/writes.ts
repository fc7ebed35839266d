/** The changes that a hub has made in memory, and that its store has yet to take. They are written in the user's turn,
 *  and tried again until the store works. Not here: writes whose failure refuses a request (mail.ts, rooms.ts).
 *  @module */
import type { Members } from '../members.ts';
import type { HubClock } from '../platform.ts';
import type { Unsaved, User, Users, UserState } from '../users.ts';
import type { HubStore } from './contract.ts';
import type { Outage } from './outage.ts';

const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 30_000;

export class Writes {
  readonly #users: Users;
  readonly #members: Members;
  readonly #store: HubStore;
  readonly #clock: HubClock;
  readonly #report: (error: unknown) => void;
  readonly #outage: Outage;

  constructor(
    users: Users,
    members: Members,
    store: HubStore,
    outage: Outage,
    clock: HubClock,
    report: (error: unknown) => void,
  ) {
    this.#users = users;
    this.#members = members;
    this.#store = store;
    this.#outage = outage;
    this.#clock = clock;
    this.#report = report;
  }

  /** Messages have arrived, or were refused. */
  remove(user: User, messages: readonly { readonly id: string }[]): void {
    const unsaved = this.#schedule(user);
    for (const { id } of messages) unsaved.removed.add(id);
  }

  /** The user may have joined or left a room. */
  noteRoom(user: User, room: string): void {
    if (this.#store.setMember !== undefined) (this.#schedule(user).rooms ??= new Set()).add(room);
  }

  noteState(user: User): void {
    this.#schedule(user).isStateChanged = true;
  }

  /** Writes a state, or deletes it if it says nothing, so that a guest leaves no trace. Only in the user's turn. */
  async save(user: User, state: UserState): Promise<void> {
    const { status, progress: all, removedFrom = [], missed = [], requested = [] } = state;
    const store = this.#store;
    // A client that has confirmed all its answers sends none of those requests again.
    const progress = all.filter(({ handled, oldest = 1 }) => handled >= oldest);
    const lists = Object.entries({ removedFrom, missed, requested }).filter(([, rooms]) => rooms.length > 0);
    const isEmpty = status === undefined && progress.length + lists.length === 0;
    if (isEmpty && !user.isStored) return;
    user.isStored = true;
    if (isEmpty && store.deleteState !== undefined) await store.deleteState(user.name);
    else await store.save(user.name, JSON.stringify({ status, progress, ...Object.fromEntries(lists) }));
    user.isStored = !isEmpty;
  }

  /** Writes all that waits; only in the user's turn.
   *  @throws what the store has thrown first. The other writes are tried all the same. */
  async flush(user: User): Promise<void> {
    const { unsaved } = user;
    if (unsaved === undefined) return;
    const errors: unknown[] = [];
    const fail = (error: unknown): void => void errors.push(error);
    if (unsaved.removed.size > 0) await this.#removeAll(user, unsaved).catch(fail);
    for (const room of [...(unsaved.rooms ?? [])]) await this.#setMember(user, room).catch(fail);
    if (unsaved.isStateChanged) await this.#saveState(user, unsaved).catch(fail);
    if (errors.length > 0) {
      this.#retry(user, unsaved);
      throw errors[0];
    }
    if (unsaved.timer !== undefined) this.#clock.clearTimeout(unsaved.timer);
    unsaved.timer = undefined;
    unsaved.failures = 0;
    const { removed, rooms, isStateChanged } = unsaved;
    if (removed.size + (rooms?.size ?? 0) === 0 && !isStateChanged) user.unsaved = undefined;
    else this.#schedule(user);
  }

  /** The same for a caller who waits for the result, also through an outage. */
  commit(user: User): Promise<void> {
    return this.#outage.retry(user.name, () => this.flush(user));
  }

  async #removeAll({ name }: User, { removed }: Unsaved): Promise<void> {
    const ids = [...removed];
    await this.#store.remove(name, ids);
    for (const id of ids) removed.delete(id);
  }

  /** A change during the write keeps the room on the list. */
  async #setMember({ name, unsaved }: User, room: string): Promise<void> {
    const isMember = this.#members.has(name, room);
    await this.#store.setMember?.(name, room, isMember);
    if (isMember === this.#members.has(name, room)) unsaved?.rooms?.delete(room);
  }

  async #saveState(user: User, unsaved: Unsaved): Promise<void> {
    unsaved.isStateChanged = false;
    try {
      if (user.state !== undefined) await this.save(user, user.state);
    } catch (error) {
      unsaved.isStateChanged = true;
      throw error;
    }
  }

  /** Has the user's changes written in her next turn, unless a retry is due. */
  #schedule(user: User): Unsaved {
    const unsaved = (user.unsaved ??= { removed: new Set(), isStateChanged: false, isQueued: false, failures: 0 });
    if (unsaved.isQueued || unsaved.timer !== undefined) return unsaved;
    unsaved.isQueued = true;
    const flush = (): unknown => {
      unsaved.isQueued = false;
      return unsaved.timer === undefined && this.flush(user);
    };
    this.#users.run(user.name, flush).catch(this.#report);
    return unsaved;
  }

  #retry(user: User, unsaved: Unsaved): void {
    if (unsaved.timer !== undefined) return;
    const pauseMs = Math.min(FIRST_PAUSE_MS * 2 ** unsaved.failures++, LONGEST_PAUSE_MS);
    unsaved.timer = this.#clock.setTimeout(() => {
      unsaved.timer = undefined;
      this.#schedule(user);
    }, pauseMs);
  }
}
