/** The notes that a core keeps in the store, so that the next core can do what this one still owed when it ended:
 *  after a restart, or on another node. Spec: THEOREMS T11, T15. Not here: what the next core does with them
 *  (homes/recovery.ts). @module */
import { STORE_RETRY_MS } from '../../../machines/resource/clock.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { SessionEventData } from '../application/chat-event.ts';
import type { HomeConfig, Note } from '../store/shards.ts';
import type { StoreRequest } from '../store/store.ts';
import type { Home } from './home.ts';
import type { TaskRunner } from './task-runner.ts';
import type { RoomEventsNote } from './shard-request.ts';

/** The content of a note from which the next core recovers. */
export type RecoveryNote =
  /** A resource is shown to its subscribers, as far as this privacy list or the default allows. */
  | { readonly type: 'shown'; readonly from: string; readonly list: string | undefined }
  /** A resource has sent directed presence. */
  | { readonly type: 'directed'; readonly from: string; readonly to: string }
  /** A session is an occupant of the room. */
  | { readonly type: 'occupant'; readonly nick: string; readonly to: string }
  | UnreceivedNote
  | PushNote
  | WakeNote
  | RoomEventsNote
  /** The account's sessions in this group may not have received its last message (missed/group-receipts.ts). */
  | { readonly type: 'missed'; readonly room: string }
  /** The application is owed the event that this session, or its visit to a room, has ended (events.ts). */
  | { readonly type: 'end-event'; readonly data: SessionEventData }
  /** The account was removed while no core ran (homes/removed-while-stopped.ts). */
  | { readonly type: 'removed'; readonly account: BareJid }
  /** Rooms and services may know this anonymous user (sessions/anonymous.ts). */
  | { readonly type: 'anonymous' }
  /** The account may have a stored removal (accounts/stored-removal.ts). */
  | { readonly type: 'removing' }
  /** This message or goodbye, accepted at this time, may not have reached another server or a component. */
  | { readonly type: 'outbound'; readonly xml: string; readonly at: number };

/** A device is owed a push notification; with `from`, only if that session is not restored. */
export interface PushNote {
  readonly type: 'push';
  readonly client: string;
  readonly isSilent: boolean;
  readonly from?: string;
}

/** The members of a group may not have been woken for its latest messages. */
export interface WakeNote {
  readonly type: 'wake';
  /** Who has written all of them, if one user has. */
  readonly author: BareJid | undefined;
}

/** The account's archived messages from a time on, and after a number, may not have been received. */
export interface UnreceivedNote {
  readonly type: 'unreceived';
  readonly since: number;
  readonly after: number;
  /** Of those up to this number, only the ones that are `owed`. */
  readonly upTo?: number;
  readonly owed?: readonly number[];
  /** The messages have their positions. Those of a note from release 0.10 or before have yet to be stored. */
  readonly isInLog?: true;
}

/** An account whose inbox has a note (messages/unreceived.ts). */
export interface Unreceived {
  readonly since: number;
  /** The highest archive number that is owed no more. */
  upTo: number;
  /** A message has left since the note was written. */
  isStale: boolean;
}

type NoteName = Omit<Note, 'text'>;

/** The latest write of a note that is still owed, until the store has confirmed it. */
interface Write {
  readonly request: StoreRequest & NoteName;
  /** `needed`: more has come to depend on the note since the write began, so a refused write is repeated at once. */
  state: 'asked' | 'needed' | 'refused';
}

interface Timers {
  startTimer(timer: string, delay: string, fired: () => void, delayMs: number): void;
  hasTimer(timer: string): boolean;
  fire(timer: string): void;
}

const TIMER = 'notes';
/** How many refused removals are remembered; a disk can stay full for long. */
const MOST_REFUSED = 100_000;

export class Notes {
  /** A core that is the whole server has the only shard. */
  readonly config: HomeConfig;
  /** Sessions and rooms may go on in the next core, which must then know the goodbyes that they are owed. */
  readonly handsOver: boolean;
  readonly unreceived = new Map<BareJid, Unreceived>();
  readonly #runner: TaskRunner & Timers;
  readonly #home: Home | undefined;
  #lastNote = 0;
  readonly #owed = new WeakMap<object, Map<string, Note>>();
  /** Notes that were settled in this step; below, those of earlier steps, each with the last request of its step. */
  #settled: NoteName[] = [];
  readonly #underWay = new Set<{ readonly notes: readonly NoteName[]; readonly behind: number }>();
  /** Settled notes that the store has refused to remove. */
  readonly #refused: NoteName[] = [];
  /** The unconfirmed writes, by the key of their note. */
  readonly #writes = new Map<string, Write>();

  constructor(runner: TaskRunner & Timers, config: HomeConfig, handsOver: boolean, home?: Home) {
    this.#runner = runner;
    this.config = config;
    this.handsOver = handsOver;
    this.#home = home;
  }

  /** Notes something that is owed; a node lets no request of this step go before a goodbye's note is durable.
   *  Without `content`, it is done in this step.
   *  @param debtor a resource, a room or a message
   *  @param name distinguishes the note from the debtor's other notes */
  owe(debtor: object, owner: BareJid, name: string, content: RecoveryNote | undefined): void {
    if (content === undefined) return this.release(debtor, name);
    const notes = this.#owed.get(debtor) ?? new Map<string, Note>();
    const known = notes.get(name);
    const text = JSON.stringify(content);
    if (known?.text === text) return this.ensure(debtor, name);
    const { shard } = this.config;
    const note = { owner, text, key: known?.key ?? this.nextKey() };
    this.#owed.set(debtor, notes.set(name, note));
    // The task of a message waits for its own note.
    const mayLag = !['shown', 'directed', 'occupant', 'anonymous'].includes(content.type);
    this.#write({ op: 'note.write', shard, ...note, ...(mayLag && { mayLag }) });
  }

  /** Has a debtor's note written again if the store refuses it or has refused it. Call this when more comes to depend
   *  on the note, such as another message. */
  ensure(debtor: object, name = ''): void {
    const write = this.#writes.get(this.#owed.get(debtor)?.get(name)?.key ?? '');
    if (write?.state === 'refused') this.#write(write.request);
    else if (write !== undefined) write.state = 'needed';
  }

  /** No key comes twice, so the end of one session never removes a note of the next. */
  nextKey(): string {
    return `${this.config.epoch} ${this.config.shard} ${(this.#lastNote += 1)}`;
  }

  /** Settles a debtor's note, if it has one: what was owed is done in this step. */
  release(debtor: object, name = ''): void {
    const notes = this.#owed.get(debtor);
    const known = notes?.get(name);
    if (known !== undefined && notes?.delete(name) === true) this.settle(known);
  }

  /** Takes over the note of a former core, for a debtor that has moved here. */
  inherit(debtor: object, name: string, note: Note): void {
    const notes = this.#owed.get(debtor) ?? new Map<string, Note>();
    if ((notes.get(name) ?? note).key === note.key) this.#owed.set(debtor, notes.set(name, note));
    else this.settle(note);
  }

  /** Whether this core has written a note. */
  isOwn({ key }: NoteName): boolean {
    return key.startsWith(`${this.config.epoch} ${this.config.shard} `);
  }

  /** The names of a debtor's notes. */
  owedBy(debtor: object): readonly string[] {
    return [...(this.#owed.get(debtor)?.keys() ?? [])];
  }

  /** Removes a note at the end of this step, or once other homes have answered all requests up to then. */
  settle(note: NoteName): void {
    this.#writes.delete(note.key);
    this.#settled.push(note);
  }

  /** Ends a step: removes the notes that are settled. */
  conclude(): void {
    if (this.#settled.length > 0) {
      this.#underWay.add({ notes: this.#settled, behind: this.#home?.lastRequest ?? 0 });
      this.#settled = [];
    }
    if (this.#underWay.size === 0) return;
    const oldest = this.#home?.oldestRequest ?? Infinity;
    for (const step of this.#underWay) {
      if (step.behind >= oldest) return;
      this.#underWay.delete(step);
      for (const note of step.notes) this.#remove(note);
    }
  }

  /** Tries refused writes and removals again at once, for a stop. */
  retry(): void {
    this.#runner.fire(TIMER);
  }

  /** A note that stays would have the next core do it all again, such as deliver every message since. */
  #remove({ owner, key }: NoteName, removed = ignore): void {
    this.#ask({ op: 'note.remove', shard: this.config.shard, owner, key }, removed, () => {
      if (this.#refused.length < MOST_REFUSED) this.#refused.push({ owner, key });
      this.#retryLater();
    });
  }

  /** Writes a note. Nothing waits for the store's answer, so that users can still chat when the disk is full. */
  #write(request: Write['request'], written = ignore): void {
    const write: Write = { request, state: 'asked' };
    const isLatest = (): boolean => this.#writes.get(request.key) === write;
    const replied = (): void => {
      if (isLatest()) this.#writes.delete(request.key);
      written();
    };
    this.#writes.set(request.key, write);
    this.#ask(request, replied, () => {
      if (isLatest() && write.state === 'needed') this.#write(request);
      else write.state = 'refused';
      this.#retryLater();
    });
  }

  #retryLater(): void {
    if (!this.#runner.hasTimer(TIMER)) this.#runner.startTimer(TIMER, '', () => this.#retryFirst(), STORE_RETRY_MS);
  }

  /** One request shows whether the store works again, so a full disk is not asked for all of them each time. */
  #retryFirst(): void {
    const refusedWrites = (): Write[] => [...this.#writes.values()].filter(({ state }) => state === 'refused');
    const retryRest = (): void => {
      for (const note of this.#refused.splice(0)) this.#remove(note);
      for (const { request } of refusedWrites()) this.#write(request);
    };
    // A removal goes first, since it may succeed on a disk that is still full.
    const removal = this.#refused.shift();
    if (removal !== undefined) return this.#remove(removal, retryRest);
    const [write] = refusedWrites();
    if (write === undefined) return;
    // The write goes to the end of the map, so that a note which the store always refuses doesn't block the others.
    this.#writes.delete(write.request.key);
    this.#write(write.request, retryRest);
  }

  #ask(request: StoreRequest, replied: () => void, failed: () => void): void {
    this.#runner.ask(request, replied, failed);
  }
}

const ignore = (): void => {};
