/** A core as one home among others: whose home it is, the errands that it has asked for, and the goodbyes that the next home must say if this one dies. Not here:
 *  errands that come in, and what a former home has left (homes/). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { CoreConfig } from './config.ts';
import type { Effect } from './effect.ts';
import type { ShardRequest, ShardRequests, HomeOperations, HomeRequest, Survey, HomeNotice } from './shard-request.ts';
import { FIRST_SHARD, shardOf } from './shards.ts';
import type { HomeConfig, Note } from './shards.ts';
import type { Jid } from './stanzas/jid.ts';
import type { StoreRequest } from './store.ts';
import type { Task } from './task.ts';

/** The text of a note. */
export type RecoveryNote =
  /** A resource is shown to its subscribers, as far as this privacy list or the default allows. */
  | { readonly type: 'shown'; readonly from: string; readonly list: string | undefined }
  /** It has told somebody of itself. */
  | { readonly type: 'directed'; readonly from: string; readonly to: string }
  /** Somebody is in the room. */
  | { readonly type: 'occupant'; readonly nick: string; readonly to: string }
  /** What the archive has for the account from this time on, and behind this number, may not have been received. */
  | { readonly type: 'unreceived'; readonly since: number; readonly after: number };

/** Messages that the archive has for an account, and that no client is known to have (messages/unreceived.ts). */
export interface Unreceived {
  /** How many are on their way to the archive. */
  pending: number;
  /** The last that was put on a route, the last that was received, and the last of which the note says so. */
  last: Extract<RecoveryNote, { type: 'unreceived' }>;
  received: Unreceived['last'];
  noted: Unreceived['last'];
  /** Clients that are still to say what they have. */
  asked: number;
}

type NoteName = Omit<Note, 'text'>;

/** The rooms of one shard. */
export interface RoomsAtHome {
  /** Takes a stanza at once. @returns ends when the room has dealt with it, and its archive has what was said until then */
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
export function* askNode<O extends keyof HomeOperations>(request: { readonly op: O } & HomeOperations[O]['request']): Task<HomeOperations[O]['reply']> {
  return (yield request as unknown as StoreRequest) as HomeOperations[O]['reply'];
}

export class Home {
  readonly config: HomeConfig;
  readonly unreceived = new Map<BareJid, Unreceived>();
  /** Domains of services that each home has for its own users. */
  readonly everywhere = new Set<string>();
  rooms: RoomsAtHome | undefined;
  /** It has sent its clients to the next home of the shard. */
  isMoving = false;
  readonly #kernel: KernelParts;
  /** The numbers of the errands without an answer, the oldest first. */
  readonly #open = new Set<number>();
  #lastRequest = 0;
  #lastNote = 0;
  readonly #owed = new WeakMap<object, Map<string, Note>>();
  /** Notes of goodbyes that were said in the step at hand; and in earlier ones, each with the last errand of its step. */
  #settled: NoteName[] = [];
  readonly #underWay = new Set<{ readonly notes: readonly NoteName[]; readonly behind: number }>();

  constructor(kernel: KernelParts, config: HomeConfig) {
    this.#kernel = kernel;
    this.config = config;
  }

  /** The shard that answers for an address. For the server itself, and for the list of rooms, each does. */
  shardOf({ domain, local, bare }: Jid): number {
    const { config } = this.#kernel;
    if (domain === config.domain || domain === config.rooms?.domain) return local === undefined ? this.config.shard : shardOf(bare, this.config.shards);
    return this.everywhere.has(domain) || (config.federation === undefined && !this.#kernel.services.has(domain)) ? this.config.shard : FIRST_SHARD;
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

  /** Whether stanzas for an address may follow each other without waiting: another home keeps their order, and so does a room. */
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

  /** Asks, and waits for nothing. */
  send(shard: number, request: ShardRequest): void {
    this.#kernel.run(this.ask<keyof ShardRequests>(shard, request));
  }

  /** Asks the home of an account. */
  askAt<K extends keyof ShardRequests>(account: BareJid, request: { readonly type: K } & ShardRequest<K>): Task<ShardRequests[K]['reply']> {
    return this.ask<K>(shardOf(account, this.config.shards), request);
  }

  /** Asks all other homes, side by side. */
  askOthers<K extends keyof ShardRequests>(request: { readonly type: K } & ShardRequest<K>): Task<readonly ShardRequests[K]['reply'][]> {
    const others = [...Array(this.config.shards).keys()].filter((shard) => shard !== this.config.shard);
    return this.#kernel.all(others.map((shard) => this.ask<K>(shard, request)));
  }

  sendToOthers(request: ShardRequest): void {
    this.#kernel.run(this.askOthers<keyof ShardRequests>(request));
  }

  /** Asks the home of a shard, however long it takes until there is one.
   *  @throws StoreFailure when its store fails, or too much waits for it */
  *ask<K extends keyof ShardRequests>(shard: number, request: { readonly type: K } & ShardRequest<K>): Task<ShardRequests[K]['reply']> {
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

  /** Notes a goodbye that is owed; the node lets no errand of this step go before that is durable. Without `legacy`, it is said in this step.
   *  @param debtor a resource or a room
   *  @param name tells it from the debtor's others */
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

  /** The names of what somebody owes. */
  owedBy(debtor: object): readonly string[] {
    return [...(this.#owed.get(debtor)?.keys() ?? [])];
  }

  /** Removes a note once all errands up to the end of this step are answered. */
  settle(note: NoteName): void {
    this.#settled.push(note);
  }

  /** A step ends. */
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
