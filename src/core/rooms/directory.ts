/** The rooms of a service: those in memory and those in the store, and how a room is loaded and saved.
 *  Spec: XEP-0045 §4.2, §6.3. Not here: what is stored of a room (record.ts), waiting stanzas (inbox.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { invariant } from '../invariant.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { RoomListing, RoomRecord } from '../store/store.ts';
import { ask } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { fillHistory } from './use-cases/archive.ts';
import { openIfDue } from './state/lifecycle.ts';
import { listingOf, recordOf, restoreRoom } from './state/record.ts';
import type { Room, Surroundings } from './state/room.ts';
import { Tombstones } from './tombstones.ts';

/** Called when the store has a change, or has failed to take it. */
type Saved = (isDurable: boolean) => void;

/** The rooms of one domain; in a cluster, those that this home owns. */
export class RoomDirectory {
  readonly tombstones: Tombstones;
  readonly #kernel: Kernel;
  readonly #domain: string;
  readonly #surroundings: Surroundings;
  readonly #loaded = new Map<BareJid, Room>();
  /** The rooms in the store; undefined until its list has been read. */
  #stored: Map<BareJid, RoomListing> | undefined;
  /** For each room that is being written, the changes that wait for the next write. */
  readonly #writing = new Map<Room, Saved[]>();
  /** The rooms whose latest change the store has not confirmed, each with a token for that change. */
  readonly #unconfirmed = new Map<BareJid, object>();

  constructor(kernel: Kernel, domain: string, surroundings: Surroundings) {
    this.#kernel = kernel;
    this.#domain = domain;
    this.#surroundings = surroundings;
    this.tombstones = new Tombstones(kernel, surroundings.limits);
  }

  /** The rooms in memory. */
  get loaded(): ReadonlyMap<BareJid, Room> {
    return this.#loaded;
  }

  /** Whether the store's list of rooms has been read. */
  get isListed(): boolean {
    return this.#stored !== undefined;
  }

  isStored(room: BareJid): boolean {
    return this.#stored?.has(room) === true;
  }

  /** How many changes of a room wait for the next write. */
  unsavedChanges(room: Room): number {
    return this.#writing.get(room)?.length ?? 0;
  }

  /** The rooms, in memory or not.
   *  @param withLocked whether to include the rooms that are not configured yet */
  listings(withLocked = false): readonly RoomListing[] {
    for (const room of this.#loaded.values()) openIfDue(room, this.#kernel.at);
    const loaded = [...this.#loaded.values()].filter((room) => withLocked || !room.isLocked).map(listingOf);
    return [...loaded, ...[...(this.#stored?.values() ?? [])].filter(({ room }) => !this.#loaded.has(room))];
  }

  /** Reads the store's list of rooms, unless that has been done. */
  *readList(): Task {
    if (this.#stored !== undefined) return;
    const listings = yield* ask({ op: 'room.list', domain: this.#domain });
    const owned = listings.filter(({ room }) => this.#kernel.home?.owns(room) !== false);
    // Another task may have read the list meanwhile.
    if (this.isListed) return;
    this.#stored = new Map(owned.filter((each) => each.destroyed === undefined).map((each) => [each.room, each]));
    this.tombstones.load(owned);
  }

  /** Loads a room from the store. A room that the store turns out not to have is taken off the list. */
  *load(room: BareJid): Task {
    const kept = yield* ask({ op: 'room.read', room });
    if (kept === null) this.#stored?.delete(room);
    else yield* this.restore(kept);
  }

  /** Makes a room of its record, unless it is in memory already. Its history is read first, or whoever entered first
   *  would get none. */
  *restore(kept: RoomRecord): Task {
    if (this.#loaded.has(kept.room)) return;
    const room = restoreRoom(kept, this.#surroundings);
    if (room === undefined) return void this.#stored?.delete(kept.room);
    yield* fillHistory(room);
    // Somebody else may have loaded it meanwhile, and even destroyed it.
    if (!this.#loaded.has(kept.room) && this.isStored(kept.room)) this.#loaded.set(kept.room, room);
  }

  /** Records the state of a room, in memory and in the store.
   *  @param done called when the store has answered; a failure doesn't undo the change
   *  @returns false when the store needs no change; then `done` is not called */
  save(room: Room, done: Saved = () => {}): boolean {
    const { bare } = room.jid;
    invariant(this.#kernel.home?.owns(bare) !== false, 'a room is kept by its own home alone');
    if (room.isDestroyed) this.#loaded.delete(bare);
    else this.#loaded.set(bare, room);
    const { unkept } = room;
    if (unkept === undefined) return false;
    room.unkept = undefined;
    const change = {};
    this.#unconfirmed.set(bare, change);
    const saved: Saved = (isDurable) => {
      if (isDurable) this.#confirm(bare, change);
      done(isDurable);
    };
    if (unkept === 'write') this.#write(room, saved);
    else this.#remove(room, saved);
    return true;
  }

  /** Ends when the store has every change so far, also those that it has refused before.
   *  @throws StoreFailure */
  *flush(): Task {
    for (const [bare, change] of [...this.#unconfirmed]) {
      if (!this.#unconfirmed.has(bare)) continue;
      const room = this.#loaded.get(bare);
      if (room?.state.value === 'persistent')
        yield* ask({ op: 'room.write', record: recordOf(room), listing: listingOf(room) });
      else if (!this.tombstones.has(bare)) yield* ask({ op: 'room.remove', room: bare });
      this.#confirm(bare, change);
    }
  }

  #confirm(room: BareJid, change: object): void {
    if (this.#unconfirmed.get(room) === change) this.#unconfirmed.delete(room);
  }

  /** Removes a room with its archive. One that an owner has destroyed leaves a tombstone. */
  #remove({ jid: { bare }, destruction }: Room, done: Saved): void {
    this.#stored?.delete(bare);
    let unanswered = destruction === undefined ? 1 : 2;
    let areDurable = true;
    const answered = (isDurable: boolean): void => {
      areDurable &&= isDurable;
      unanswered -= 1;
      if (unanswered === 0) done(areDurable);
    };
    this.#kernel.ask(
      { op: 'room.remove', room: bare },
      () => answered(true),
      () => answered(false),
    );
    if (destruction === undefined) return;
    const { by, ...destroyed } = destruction;
    this.tombstones.add(bare, by, destroyed, answered);
  }

  /** All changes during one write share the next write, so that frequent changes can't flood the store. */
  #write(room: Room, done: Saved): void {
    const later = this.#writing.get(room);
    if (later !== undefined) return void later.push(done);
    this.#writing.set(room, []);
    const listing = listingOf(room);
    this.#stored?.set(room.jid.bare, listing);
    this.tombstones.replace(room.jid.bare);
    const finish = (isDurable: boolean): void => {
      const waiting = this.#writing.get(room) ?? [];
      this.#writing.delete(room);
      const doneLater = (isLaterDurable: boolean): void => waiting.forEach((each) => each(isLaterDurable));
      // A room that is no longer persistent has been removed from the store meanwhile.
      if (waiting.length > 0 && room.state.value === 'persistent') this.#write(room, doneLater);
      else doneLater(true);
      done(isDurable);
    };
    this.#kernel.ask(
      { op: 'room.write', record: recordOf(room), listing },
      () => finish(true),
      () => finish(false),
    );
  }
}
