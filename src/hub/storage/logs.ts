/** The logs of a hub's rooms, and each member's cursor: the entries that she has yet to acknowledge. Cursors move in
 *  memory, and reach the store in checkpoints, so a crash repeats messages and loses none. Not here: who gets a message
 *  (../mail.ts), what a checkpoint holds (cursors.ts). @module */
import { HubError } from '../hub-api.ts';
import type { Members } from '../members.ts';
import type { HubClock } from '../platform.ts';
import type { Queued, User } from '../users.ts';
import { TaskQueue } from '../work.ts';
import type { HubLogHead, HubRoomLogs } from './capabilities.ts';
import type { HubStore, HubStoredMessage } from './contract.ts';
import { Cursors, isLeaver } from './cursors.ts';
import type { SavedLeaver } from './cursors.ts';
import type { Outage } from './outage.ts';
import { above, differenceOf, includes, numbersOf, sizeOf, unionOf } from './ranges.ts';
import type { Ranges } from './ranges.ts';

/** A checkpoint grows with its room, so a larger room gathers acknowledgements for longer. */
const READERS_PER_MS = 10;
const LONGEST_DELAY_MS = 1_000;
const RETRY_MS = 5_000;

type LoadWithLogs = HubRoomLogs['loadWithLogs'];

interface Log {
  readonly room: string;
  readonly cursors: Cursors;
  /** The numbers of an earlier hub's entries by id, as far as they were read, and the entries that need no reading. */
  earlier?: { readonly numbers: Map<string, number>; known: Ranges };
  /** Those of the stored checkpoint; none if that is in doubt. */
  recipients: readonly string[];
  /** The store's calls for this room. */
  readonly calls: TaskQueue;
  /** `saved`: the store has the cursors, or is being given them. `delayed` and `failed` have a timer. */
  checkpoint: 'saved' | 'delayed' | 'queued' | 'failed';
  timer?: unknown;
}

/** What a hub may do with the logs of its store. Each answer can change while it runs. */
export interface LogAccess {
  readonly mayAppend: () => boolean;
  readonly mayCheckpoint: () => boolean;
  /** `loadWithLogs` may not give the state and the mailbox as `load` does. */
  readonly bypassesLoad: () => boolean;
}

/** Ends an append that has waited until the hub may not append any more. */
export const appendRefused = new HubError('failed', 'Another hub uses the logs');

export class Logs {
  readonly access: LogAccess;
  readonly #store: HubStore & HubRoomLogs;
  readonly #members: Members;
  readonly #nextId: () => string;
  readonly #outage: Outage;
  readonly #clock: HubClock;
  readonly #report: (error: unknown) => void;
  readonly #byRoom = new Map<string, Log>();
  /** The logs in which a user has unread entries, and how many those are. */
  readonly #byUser = new Map<string, { readonly logs: Set<Log>; count: number }>();

  /** @param store is asked for logs only after `adopt` or `append` */
  constructor(
    store: HubStore,
    access: LogAccess,
    members: Members,
    nextId: () => string,
    outage: Outage,
    clock: HubClock,
    report: (error: unknown) => void,
  ) {
    this.#store = store as HubStore & HubRoomLogs;
    this.access = access;
    this.#members = members;
    this.#nextId = nextId;
    this.#outage = outage;
    this.#clock = clock;
    this.#report = report;
  }

  /** Takes the logs that the store has at the start. */
  adopt(heads: readonly HubLogHead[]): void {
    for (const head of heads.filter(isLeaver)) {
      const saved = JSON.parse(head.cursors) as SavedLeaver;
      this.#logOf(saved.room).cursors.adoptLeaver(head.room, saved);
    }
    for (const head of heads.filter((each) => !isLeaver(each))) {
      const log = this.#logOf(head.room);
      log.cursors.adopt(head);
      log.earlier = { numbers: new Map(), known: [above(log.cursors.last)] };
      for (const [user, ranges] of log.cursors.unread) this.#count(log, user, sizeOf(ranges));
      // A crash has come between the deletion of the last leaver and that of the log.
      if (log.cursors.unread.size === 0) this.#noteChange(log);
    }
  }

  /** How many entries wait for a user. */
  countOf(user: string): number {
    return this.#byUser.get(user)?.count ?? 0;
  }

  /** Whether an entry waits for a user. */
  isUnread(user: string, room: string, number: number): boolean {
    return includes(this.#cursorOf(room, user), number);
  }

  /** The number of a message, if an earlier hub has stored it and it waits for one of these members. Only in the turn
   *  of them all. Each entry is read once, so that a room whose members are all full stays cheap. */
  async find(room: string, id: string, members: readonly User[]): Promise<number | undefined> {
    const [earlier, reader] = [this.#byRoom.get(room)?.earlier, members[0]];
    if (earlier === undefined || reader === undefined) return undefined;
    const unread = members.flatMap(({ name }) => this.#cursorOf(room, name));
    const wanted = differenceOf(unread, earlier.known).map((range) => [room, range] as const);
    if (wanted.length > 0) {
      const { messages } = await this.#outage.retry(reader.name, () => this.#store.loadWithLogs(reader.name, wanted));
      for (const message of messages) if ('room' in message) earlier.numbers.set(message.id, message.number);
      earlier.known = unionOf([...earlier.known, ...unread]);
    }
    return earlier.numbers.get(id);
  }

  /** Stores a message for some members of a room; only in the turn of them all.
   *  @returns its number if an earlier hub has stored it, so that it is on its way already
   *  @throws (rejects) `appendRefused`, or what the store throws */
  append(room: string, message: HubStoredMessage, members: readonly User[]): Promise<number | undefined> {
    const log = this.#logOf(room);
    const names = members.map(({ name }) => name);
    return this.#run(log, async () => {
      const place = { room, number: log.cursors.last + 1 };
      const isSame = names.length === log.recipients.length && names.every((name, at) => name === log.recipients[at]);
      const checkpoint = isSame ? undefined : log.cursors.checkpointFor(names);
      const write = (): Promise<number> =>
        this.access.mayAppend()
          ? this.#store.appendToLog({ ...message, ...place }, checkpoint)
          : Promise.reject(appendRefused);
      log.recipients = [];
      const number = await this.#outage.retry(room, write).catch((error: unknown) => {
        // A write that fails may have happened. A checkpoint deletes each entry that no cursor has.
        this.#noteChange(log);
        throw error;
      });
      log.recipients = names;
      if (number !== place.number) return number;
      log.cursors.append(names);
      for (const name of names) this.#count(log, name, 1);
      // A room in which nobody acknowledges has no other cause for a save.
      if (!isSame && this.#leaversOf(log).size > 0) this.#noteChange(log);
      for (const user of members) if (user.connections.length > 0) (user.entries ??= new Map()).set(message.id, place);
      return undefined;
    });
  }

  /** Reads a user's state, and her messages with the entries that wait for her. Only in her turn. */
  async load(user: User): Promise<{ readonly state?: string | undefined; readonly messages: readonly Queued[] }> {
    const { name } = user;
    const unread = this.#logsOf(name).flatMap(({ room }) =>
      this.#cursorOf(room, name).map((range) => [room, range] as const),
    );
    if (unread.length === 0) return this.#outage.retry(name, () => this.#store.load(name));
    const stored = await this.#outage.retry(name, () => this.#loadWithLogs(name, unread));
    const messages = stored.messages.flatMap((message): Queued | [] => {
      if (!('room' in message)) return message;
      const { id, json, room, number } = message;
      // Another connection may have acknowledged the entry during the call.
      if (!this.isUnread(name, room, number)) return [];
      (user.entries ??= new Map()).set(id, { room, number });
      return { id, json, isLogged: true };
    });
    return { state: stored.state, messages };
  }

  /** Moves a user's cursor over an entry, unless another of her connections has done so. */
  acknowledge({ name, entries }: User, id: string): void {
    const place = entries?.get(id);
    if (place === undefined) return;
    entries?.delete(id);
    if (this.isUnread(name, place.room, place.number)) this.#remove(this.#logOf(place.room), name, place.number);
  }

  /** Deletes a user's cursors, and resolves when the store has none of hers. */
  async forget(user: User): Promise<void> {
    user.entries = undefined;
    for (const log of this.#logsOf(user.name))
      for (const number of numbersOf(log.cursors.of(user.name))) this.#remove(log, user.name, number);
    await this.commit();
  }

  /** Saves all cursors that have moved, and waits out an outage for that. */
  async commit(): Promise<void> {
    await Promise.all(this.unsaved().map((room) => this.#outage.retry(room, () => this.#save(this.#logOf(room)))));
  }

  /** The rooms whose cursors the store may not have. */
  unsaved(): string[] {
    return [...this.#byRoom.values()].flatMap(({ room, checkpoint, calls }) =>
      checkpoint !== 'saved' || calls.size > 0 ? room : [],
    );
  }

  /** Begins the checkpoints that are delayed, and returns the promises of all pending calls. */
  flush(): Promise<unknown>[] {
    for (const log of this.#byRoom.values()) if (log.checkpoint === 'delayed') this.#save(log).catch(this.#report);
    return [...this.#byRoom.values()].flatMap(({ calls }) => calls.finished ?? []);
  }

  /** Behind a wrapper, `loadWithLogs` gives only the entries and the order. */
  async #loadWithLogs(...[user, unread]: Parameters<LoadWithLogs>): ReturnType<LoadWithLogs> {
    const unwrapped = await this.#store.loadWithLogs(user, unread);
    if (!this.access.bypassesLoad()) return unwrapped;
    const { state, messages } = await this.#store.load(user);
    const mailbox = new Map(messages.map((message) => [message.id, message]));
    const ordered = unwrapped.messages.flatMap((each) => ('room' in each ? each : (mailbox.get(each.id) ?? [])));
    return { state, messages: [...new Set([...ordered, ...messages])] };
  }

  #logOf(room: string): Log {
    let log = this.#byRoom.get(room);
    if (log === undefined) {
      log = { room, cursors: new Cursors(room), recipients: [], calls: new TaskQueue(), checkpoint: 'saved' };
      this.#byRoom.set(room, log);
    }
    return log;
  }

  #logsOf(user: string): Log[] {
    return [...(this.#byUser.get(user)?.logs ?? [])];
  }

  #cursorOf(room: string, user: string): Ranges {
    return this.#byRoom.get(room)?.cursors.of(user) ?? [];
  }

  #leaversOf({ room, cursors }: Log): Set<string> {
    return new Set([...cursors.listed].filter((user) => !this.#members.has(user, room)));
  }

  #remove(log: Log, user: string, number: number): void {
    log.cursors.remove(user, number);
    this.#count(log, user, -1);
    this.#noteChange(log);
  }

  /** Notes that a cursor has gained or lost entries. */
  #count(log: Log, user: string, change: number): void {
    const reader = this.#byUser.get(user) ?? { logs: new Set(), count: 0 };
    reader.count += change;
    reader.logs[log.cursors.unread.has(user) ? 'add' : 'delete'](log);
    if (reader.count > 0) this.#byUser.set(user, reader);
    else this.#byUser.delete(user);
  }

  #noteChange(log: Log): void {
    if (log.checkpoint !== 'saved') return;
    const delayMs = Math.min(Math.floor(log.cursors.listed.size / READERS_PER_MS), LONGEST_DELAY_MS);
    if (delayMs > 0) this.#saveLater(log, 'delayed', delayMs);
    else this.#save(log).catch(this.#report);
  }

  #saveLater(log: Log, reason: 'delayed' | 'failed', delayMs: number): void {
    log.checkpoint = reason;
    log.timer = this.#clock.setTimeout(() => void this.#save(log).catch(this.#report), delayMs);
  }

  #save(log: Log): Promise<void> {
    log.checkpoint = 'queued';
    return this.#run(log, () => {
      this.#clock.clearTimeout(log.timer);
      log.checkpoint = 'saved';
      log.recipients = [];
      const write: HubRoomLogs['checkpointLog'] = (name, checkpoint) =>
        this.access.mayCheckpoint() ? this.#store.checkpointLog(name, checkpoint) : Promise.resolve();
      return log.cursors.save(this.#leaversOf(log), this.#nextId, write).catch((error: unknown) => {
        if (log.checkpoint === 'saved') this.#saveLater(log, 'failed', RETRY_MS);
        throw error;
      });
    });
  }

  /** Runs a task after the log's earlier ones, and forgets a log that is empty. */
  #run<Result>(log: Log, task: () => Promise<Result>): Promise<Result> {
    return log.calls.add(task, () => {
      if (log.cursors.unread.size + log.calls.size === 0 && log.checkpoint === 'saved') this.#byRoom.delete(log.room);
    });
  }
}
