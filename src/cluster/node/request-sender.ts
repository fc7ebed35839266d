/** Sends one home's requests and answers to other homes. A request is kept until it is answered, and goes to each new
 *  home of its shard. Nothing leaves before the notes that were written with it or earlier are durable: nobody is told
 *  of a session that the next home would not know of. @module */
import type { ShardRequest } from '../../core/kernel/shard-request.ts';
import type { Packed } from '../../core/xml/packed.ts';
import type { Address, NodeContext } from './envelope.ts';

/** The limit on the unanswered requests for one shard, in characters. */
const mostLength = 64_000_000;

interface PendingRequest {
  request: ShardRequest;
  readonly length: number;
  /** When the request was first sent, in milliseconds since the epoch. */
  sentAt: number | undefined;
  isHeld: boolean;
}

interface ShardQueue {
  readonly asked: Map<number, PendingRequest>;
  length: number;
}

function lengthOf(part: Packed | string): number {
  if (typeof part === 'string') return part.length;
  const [, attrs, children] = part;
  let length = 64;
  for (const name in attrs) length += attrs[name]?.length ?? 0;
  for (const child of children) length += lengthOf(child);
  return length;
}

export class RequestSender {
  readonly #context: NodeContext;
  readonly #from: readonly [number, number];
  readonly #byShard = new Map<number, ShardQueue>();
  readonly #byId = new Map<number, ShardQueue>();
  /** By shard, the epoch of the last home that has said that it has moved. */
  readonly #moved = new Map<number, number>();
  /** The request that writes the newest note, and those that the store has not answered, the oldest first. */
  #lastNote = 0;
  readonly #unwritten = new Set<number>();
  readonly #held = new Set<{ readonly behind: number; readonly send: () => void }>();

  constructor(context: NodeContext, { shard, epoch }: Address) {
    this.#context = context;
    this.#from = [shard, epoch];
  }

  /** The number of unanswered requests. */
  get open(): number {
    return this.#byId.size;
  }

  /** The number of unanswered requests that are not for a home that has moved. */
  get answerable(): number {
    const hasMoved = (shard: number): boolean =>
      this.#moved.get(shard) === (this.#context.homes.get(shard)?.epoch ?? -1);
    return [...this.#byShard].reduce((sum, [shard, { asked }]) => sum + (hasMoved(shard) ? 0 : asked.size), 0);
  }

  openFor(shard: number): number {
    return this.#byShard.get(shard)?.asked.size ?? 0;
  }

  /** @returns false when too much waits for the shard */
  ask(id: number, shard: number, request: ShardRequest): boolean {
    const queue = this.#byShard.get(shard) ?? { asked: new Map(), length: 0 };
    if (queue.length > mostLength) return false;
    const pending: PendingRequest = {
      request,
      length: 'stanza' in request ? lengthOf(request.stanza) : 256,
      sentAt: undefined,
      isHeld: true,
    };
    this.#byShard.set(shard, queue);
    this.#byId.set(id, queue);
    queue.asked.set(id, pending);
    queue.length += pending.length;
    this.#behindNotes(() => {
      pending.isHeld = false;
      this.#send(id, shard, pending);
    });
    return true;
  }

  /** @returns false when nobody waits for this answer */
  settle(id: number): boolean {
    const queue = this.#byId.get(id);
    if (queue === undefined) return false;
    queue.length -= queue.asked.get(id)?.length ?? 0;
    queue.asked.delete(id);
    return this.#byId.delete(id);
  }

  answer({ node, shard, epoch }: Address, id: number, reply: unknown): void {
    this.#behindNotes(() => this.#context.send(node, ['home', shard, epoch, { type: 'answer', id, reply }]));
  }

  /** Tells all other homes of this home's move, after every answer so far. */
  announce(type: 'moving' | 'moved'): void {
    this.#behindNotes(() => {
      for (const { node, shard, epoch } of this.#context.homes.values())
        this.#context.send(node, ['home', shard, epoch, { type, from: this.#from }]);
    });
  }

  /** Notes that a home has moved. It has not carried out the unanswered requests, so its successor need not look for
   *  duplicates. */
  noteMoved([shard, epoch]: readonly [number, number]): void {
    if (this.#context.homes.get(shard)?.epoch !== epoch) return;
    this.#moved.set(shard, epoch);
    for (const pending of this.#byShard.get(shard)?.asked.values() ?? []) pending.sentAt = undefined;
  }

  /** Sends a shard's unanswered requests to its new home. */
  sendAgain(shard: number): void {
    for (const [id, pending] of this.#byShard.get(shard)?.asked ?? []) {
      if (pending.sentAt !== undefined) pending.request = { doubtedSince: pending.sentAt, ...pending.request };
      if (!pending.isHeld) this.#send(id, shard, pending);
    }
  }

  /** @param request its number is higher than those of earlier notes */
  noteAsked(request: number): void {
    this.#unwritten.add((this.#lastNote = request));
  }

  /** Sends what has waited for a note. The store may answer the notes of different accounts in any order. A failed
   *  write counts too, so that messages keep flowing. */
  noteWritten(request: number): void {
    this.#unwritten.delete(request);
    const [oldest = Infinity] = this.#unwritten;
    for (const held of this.#held) {
      if (held.behind >= oldest) return;
      this.#held.delete(held);
      held.send();
    }
  }

  #behindNotes(send: () => void): void {
    if (this.#unwritten.size === 0) send();
    else this.#held.add({ behind: this.#lastNote, send });
  }

  #send(id: number, shard: number, pending: PendingRequest): void {
    const home = this.#context.homes.get(shard);
    if (home === undefined || home.epoch === this.#moved.get(shard)) return;
    pending.sentAt ??= this.#context.at;
    this.#context.send(home.node, [
      'home',
      shard,
      home.epoch,
      { type: 'errand', id, from: this.#from, errand: pending.request },
    ]);
  }
}
