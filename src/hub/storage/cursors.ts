/** The cursors of one room's log, and their form in a store. The members' cursors are one text. That of a user who has
 *  left is a record of its own, so that checkpoints don't repeat it. After a crash a user has the union of both.
 *  Not here: when they are saved (logs.ts). @module */
import { limits } from '../users.ts';
import type { HubLogCheckpoint, HubLogHead, HubLogRange } from './capabilities.ts';
import { above, differenceOf, extended, numbersOf, unionOf, without } from './ranges.ts';
import type { Ranges } from './ranges.ts';

/** The text of a checkpoint. The entries after `last` are unread by all `recipients`, so an append for the same
 *  recipients needs no checkpoint. */
interface SavedCursors {
  readonly last: number;
  readonly recipients: readonly string[];
  readonly unread: readonly (readonly [user: string, ranges: Ranges])[];
}

/** The text of a leaver's record. To a store it is a log without entries, whose name is too long for a room. */
export interface SavedLeaver {
  readonly room: string;
  readonly user: string;
  readonly ranges: Ranges;
}

export const isLeaver = ({ room }: HubLogHead): boolean => room.length > limits.nameLength;

export class Cursors {
  /** The number of the newest entry. */
  last = 0;
  /** All cursors; none is empty. */
  readonly unread = new Map<string, Ranges>();
  /** The users whose cursors are in the room's text. */
  readonly listed = new Set<string>();
  readonly #room: string;
  /** The names of the records that the store may have, by user, and the users whose records are out of date. */
  readonly #records = new Map<string, string>();
  readonly #dirty = new Set<string>();
  /** How many cursors have each entry, and the entries that none has and that the store may still have. */
  readonly #readers = new Map<number, number>();
  #obsolete: HubLogRange[] = [];

  constructor(room: string) {
    this.#room = room;
  }

  of(user: string): Ranges {
    return this.unread.get(user) ?? [];
  }

  adoptLeaver(name: string, { user, ranges }: SavedLeaver): void {
    this.#records.set(user, name);
    this.unread.set(user, ranges);
  }

  /** Takes the room's text, after all its leavers. */
  adopt({ cursors, last }: HubLogHead): void {
    const saved = JSON.parse(cursors) as SavedCursors;
    const add = (user: string, ranges: Ranges): void => {
      this.unread.set(user, unionOf([...this.of(user), ...ranges]));
      this.listed.add(user);
    };
    this.last = Math.max(last, saved.last);
    for (const [user, ranges] of saved.unread) add(user, ranges);
    if (last > saved.last) for (const user of saved.recipients) add(user, [[saved.last + 1, last]]);
    const all = [...this.unread.values()].flat();
    for (const number of numbersOf(all)) this.#readers.set(number, (this.#readers.get(number) ?? 0) + 1);
    this.#obsolete = [...differenceOf([above(0)], [...all, above(this.last)])];
  }

  /** Adds the next entry to some cursors. */
  append(users: readonly string[]): void {
    const added = [++this.last, this.last] as const;
    this.#readers.set(this.last, users.length);
    for (const user of users) {
      this.unread.set(user, extended(this.of(user), added));
      this.listed.add(user);
    }
  }

  /** Takes an entry out of a cursor that has it. */
  remove(user: string, number: number): void {
    const rest = without(this.of(user), number);
    if (rest.length > 0) this.unread.set(user, rest);
    else for (const users of [this.unread, this.listed]) users.delete(user);
    if (this.#records.has(user)) this.#dirty.add(user);
    const readers = (this.#readers.get(number) ?? 0) - 1;
    if (readers > 0) return void this.#readers.set(number, readers);
    this.#readers.delete(number);
    this.#obsolete.push([number, number]);
  }

  /** The checkpoint of an append. It deletes only what a failed append has left: a record may have any other entry. */
  checkpointFor(recipients: readonly string[]): HubLogCheckpoint {
    return { cursors: this.#textOf([...this.listed], recipients), obsolete: [above(this.last)] };
  }

  /** Writes the cursors as they are now; not during an append or another save. The records go first, so that the store
   *  always has each cursor, and each entry that a cursor names.
   *  @param leavers the listed users who are no members */
  async save(
    leavers: ReadonlySet<string>,
    nextId: () => string,
    write: (name: string, checkpoint: HubLogCheckpoint) => Promise<void>,
  ): Promise<void> {
    const members = [...this.listed].filter((user) => !leavers.has(user));
    const deleted = this.#obsolete.length;
    const checkpoint =
      this.unread.size > 0
        ? { cursors: this.#textOf(members, []), obsolete: unionOf([...this.#obsolete, above(this.last)]) }
        : { cursors: undefined, obsolete: [above(0)] };
    const writes = [...new Set([...leavers, ...this.#dirty])].map(async (user) => {
      const name = this.#records.get(user) ?? nextId().padEnd(limits.nameLength + 1, '-');
      const saved: SavedLeaver = { room: this.#room, user, ranges: this.of(user) };
      const cursors = saved.ranges.length > 0 ? JSON.stringify(saved) : undefined;
      this.#records.set(user, name);
      this.#dirty.delete(user);
      await write(name, { cursors, obsolete: [] }).catch((error: unknown) => {
        this.#dirty.add(user);
        throw error;
      });
      if (cursors === undefined) this.#records.delete(user);
      if (leavers.has(user)) this.listed.delete(user);
    });
    // No write may outlast a save that fails, since it could overtake the next one.
    if (writes.length > 0) await Promise.allSettled(writes).then(() => Promise.all(writes));
    await write(this.#room, checkpoint);
    this.#obsolete.splice(0, deleted);
  }

  #textOf(users: readonly string[], recipients: readonly string[]): string {
    const saved: SavedCursors = { last: this.last, recipients, unread: users.map((user) => [user, this.of(user)]) };
    return JSON.stringify(saved);
  }
}
