/** A core as one home of a cluster: its shard, the requests that it has sent, and the notes of goodbyes that the next
 *  home must send if this one dies. Not here: incoming requests, and recovery (homes/). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { CoreConfig } from '../config.ts';
import type { Effect } from '../effect.ts';
import type { ShardRequest, ShardRequests, HomeOperations, HomeRequest, Survey, HomeNotice } from './shard-request.ts';
import { FIRST_SHARD, shardOf } from '../shards.ts';
import type { HomeConfig, Note } from '../shards.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { StoreRequest } from '../store/store.ts';
import type { Task } from '../store/task.ts';

/** The content of a note from which the next home recovers. */
export type RecoveryNote =
  /** A resource is shown to its subscribers, as far as this privacy list or the default allows. */
  | { readonly type: 'shown'; readonly from: string; readonly list: string | undefined }
  /** A resource has sent directed presence. */
  | { readonly type: 'directed'; readonly from: string; readonly to: string }
  /** A session is an occupant of the room. */
  | { readonly type: 'occupant'; readonly nick: string; readonly to: string }
  /** The account's archived messages from this time on, and after this number, may not have been received. */
  | { readonly type: 'unreceived'; readonly since: number; readonly after: number };

/** Messages that the archive has for an account, and that no client is known to have (messages/unreceived.ts). */
export interface Unreceived {
  /** The number of messages on their way to the archive. */
  pending: number;
  /** The last message that was put on a route, the last that was received, and the last that the note marks as
   *  received. */
  last: Extract<RecoveryNote, { type: 'unreceived' }>;
  received: Unreceived['last'];
  noted: Unreceived['last'];
  /** The number of clients whose acknowledgement is awaited. */
  asked: number;
}

type NoteName = Omit<Note, 'text'>;

/** The rooms of one shard. */
export interface RoomsAtHome {
  /** Passes a stanza to its room at once.
   *  @returns a task that ends when the room has processed the stanza and archived all messages up to it */
  accept(stanza: Element, from: Jid, to: Jid): Task | undefined;
  survey(creator: BareJid | undefined): Task<Survey>;
}

interface KernelParts {
  readonly config: CoreConfig;
  readonly effects: Effect[];
  readonly services: ReadonlyMap<string, unknown>;
  run(task: Task<unknown>): void;
  all<R>(tasks: readonly Task<R>[]): Task<readonly R[]>;
}

/** Asks the node or the store, inside a task. */
export function* askNode<O extends keyof HomeOperations>(
  request: { readonly op: O } & HomeOperations[O]['request'],
): Task<HomeOperations[O]['reply']> {
  return (yield request as unknown as StoreRequest) as HomeOperations[O]['reply'];
}

export class Home {
  readonly config: HomeConfig;
  readonly unreceived = new Map<BareJid, Unreceived>();
  /** Domains of services that each home has for its own users. */
  readonly everywhere = new Set<string>();
  rooms: RoomsAtHome | undefined;
  /** The home has sent its clients to the next home of the shard. */
  isMoving = false;
  readonly #kernel: KernelParts;
  /** The numbers of the unanswered requests, the oldest first. */
  readonly #open = new Set<number>();
  #lastRequest = 0;
  #lastNote = 0;
  readonly #owed = new WeakMap<object, Map<string, Note>>();
  /** Notes of the goodbyes sent in this step; below, those of earlier steps, each with the last request of its step. */
  #settled: NoteName[] = [];
  readonly #underWay = new Set<{ readonly notes: readonly NoteName[]; readonly behind: number }>();

  constructor(kernel: KernelParts, config: HomeConfig) {
    this.#kernel = kernel;
    this.config = config;
  }

  /** The shard that serves an address. Every shard serves the server's own domain and the list of rooms. */
  shardOf({ domain, local, bare }: Jid): number {
    const { config } = this.#kernel;
    if (domain === config.domain || domain === config.rooms?.domain)
      return local === undefined ? this.config.shard : shardOf(bare, this.config.shards);
    return this.everywhere.has(domain) || (config.federation === undefined && !this.#kernel.services.has(domain))
      ? this.config.shard
      : FIRST_SHARD;
  }

  has(jid: Jid): boolean {
    return this.shardOf(jid) === this.config.shard;
  }

  /** Whether an account or a room is of this shard. */
  owns(bare: BareJid): boolean {
    return shardOf(bare, this.config.shards) === this.config.shard;
  }

  /** Whether an address is of an account that another home has. */
  isNeighbour(jid: Jid): boolean {
    return jid.domain === this.#kernel.config.domain && !this.has(jid);
  }

  /** Whether stanzas for an address may follow each other without waiting: another home keeps their order, and so does
   *  a room. */
  keepsOrderFor(jid: Jid): boolean {
    return jid.domain === this.#kernel.config.rooms?.domain || !this.has(jid);
  }

  /** The addresses that other homes have, by shard. */
  byShard(jids: readonly Jid[]): ReadonlyMap<number, readonly string[]> {
    const groups = new Map<number, string[]>();
    for (const jid of jids) {
      const shard = this.shardOf(jid);
      if (shard === this.config.shard) continue;
      const group = groups.get(shard) ?? [];
      if (group.push(jid.full ?? jid.bare) === 1) groups.set(shard, group);
    }
    return groups;
  }

  /** Sends a request without waiting for its answer. */
  send(shard: number, request: ShardRequest): void {
    this.#kernel.run(this.ask<keyof ShardRequests>(shard, request));
  }

  /** Asks the home of an account. */
  askAt<K extends keyof ShardRequests>(
    account: BareJid,
    request: { readonly type: K } & ShardRequest<K>,
  ): Task<ShardRequests[K]['reply']> {
    return this.ask<K>(shardOf(account, this.config.shards), request);
  }

  /** Asks all other homes concurrently. */
  askOthers<K extends keyof ShardRequests>(
    request: { readonly type: K } & ShardRequest<K>,
  ): Task<readonly ShardRequests[K]['reply'][]> {
    const others = [...Array(this.config.shards).keys()].filter((shard) => shard !== this.config.shard);
    return this.#kernel.all(others.map((shard) => this.ask<K>(shard, request)));
  }

  sendToOthers(request: ShardRequest): void {
    this.#kernel.run(this.askOthers<keyof ShardRequests>(request));
  }

  /** Asks the home of a shard, however long it takes until there is one.
   *  @throws StoreFailure when that home's store fails, or too much waits for the shard */
  *ask<K extends keyof ShardRequests>(
    shard: number,
    request: { readonly type: K } & ShardRequest<K>,
  ): Task<ShardRequests[K]['reply']> {
    const number = (this.#lastRequest += 1);
    this.#open.add(number);
    try {
      return (yield* askNode({ op: 'home.ask', shard, errand: request as ShardRequest })) as ShardRequests[K]['reply'];
    } finally {
      this.#open.delete(number);
    }
  }

  tell(notice: HomeNotice): void {
    this.#kernel.effects.push({ type: 'store', request: 0, operation: notice as unknown as StoreRequest });
  }

  /** Notes a goodbye that is owed; the node lets no request of this step go before the note is durable. Without
   *  `content`, the goodbye is sent in this step.
   *  @param debtor a resource or a room
   *  @param name distinguishes the note from the debtor's other notes */
  owe(debtor: object, owner: BareJid, name: string, content: RecoveryNote | undefined): void {
    const notes = this.#owed.get(debtor) ?? new Map<string, Note>();
    const known = notes.get(name);
    if (content === undefined) return void (notes.delete(name) && known && this.settle(known));
    const text = JSON.stringify(content);
    if (known?.text === text) return;
    // No key comes twice, so the end of one session never removes a note of the next.
    const note = { owner, text, key: known?.key ?? `${this.config.epoch} ${(this.#lastNote += 1)}` };
    this.#owed.set(debtor, notes.set(name, note));
    this.#keep({ op: 'note.write', shard: this.config.shard, ...note });
  }

  /** Takes over the note of a former home, for a debtor that has moved here. */
  inherit(debtor: object, name: string, note: Note): void {
    const notes = this.#owed.get(debtor) ?? new Map<string, Note>();
    if ((notes.get(name) ?? note).key === note.key) this.#owed.set(debtor, notes.set(name, note));
    else this.settle(note);
  }

  /** The names of a debtor's notes. */
  owedBy(debtor: object): readonly string[] {
    return [...(this.#owed.get(debtor)?.keys() ?? [])];
  }

  /** Removes a note once all requests up to the end of this step are answered. */
  settle(note: NoteName): void {
    this.#settled.push(note);
  }

  /** Ends a step: removes the notes whose goodbyes have been answered. */
  conclude(): void {
    if (this.#settled.length > 0) {
      this.#underWay.add({ notes: this.#settled, behind: this.#lastRequest });
      this.#settled = [];
    }
    if (this.#underWay.size === 0) return;
    const [oldest = Infinity] = this.#open;
    for (const step of this.#underWay) {
      if (step.behind >= oldest) return;
      this.#underWay.delete(step);
      for (const { owner, key } of step.notes) this.#keep({ op: 'note.remove', shard: this.config.shard, owner, key });
    }
  }

  #keep(request: HomeRequest): void {
    this.#kernel.run(askNode(request));
  }
}
