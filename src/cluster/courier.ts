/** What one home says to the others. An errand is kept until it is answered, and goes to each new home of its shard. Nothing leaves before the notes that were
 *  written with it or earlier are durable: nobody is told of a session that the next home would not know of. @module */
import type { Errand } from '../core/errand.ts';
import type { Packed } from '../core/xml/packed.ts';
import type { Address, Post } from './parcel.ts';

/** How much may wait for one shard, in characters. */
const mostLength = 64_000_000;

interface Asked {
  errand: Errand;
  readonly length: number;
  /** When it was first sent, in milliseconds since the epoch. */
  sentAt: number | undefined;
  isHeld: boolean;
}

interface Round {
  readonly asked: Map<number, Asked>;
  length: number;
}

const lengthOf = (part: Packed | string): number =>
  (typeof part === 'string' ? part.length : Object.values(part[1]).reduce((sum, value = '') => sum + value.length, 64) + part[2].reduce((sum, child) => sum + lengthOf(child), 0));

export class Courier {
  readonly #post: Post;
  readonly #from: readonly [number, number];
  readonly #byShard = new Map<number, Round>();
  readonly #byId = new Map<number, Round>();
  /** By shard, the epoch of the last home that has said that it has moved. */
  readonly #moved = new Map<number, number>();
  /** Notes that were asked to be written, and those of them that the store has answered. */
  #notes = 0;
  #written = 0;
  readonly #held = new Set<{ readonly behind: number; readonly send: () => void }>();

  constructor(post: Post, { shard, epoch }: Address) {
    this.#post = post;
    this.#from = [shard, epoch];
  }

  /** How many errands have no answer. */
  get open(): number {
    return this.#byId.size;
  }

  openFor(shard: number): number {
    return this.#byShard.get(shard)?.asked.size ?? 0;
  }

  /** @returns false when too much waits for the shard */
  ask(id: number, shard: number, errand: Errand): boolean {
    const round = this.#byShard.get(shard) ?? { asked: new Map(), length: 0 };
    if (round.length > mostLength) return false;
    const asked: Asked = { errand, length: 'stanza' in errand ? lengthOf(errand.stanza) : 256, sentAt: undefined, isHeld: true };
    this.#byShard.set(shard, round);
    this.#byId.set(id, round);
    round.asked.set(id, asked);
    round.length += asked.length;
    this.#behindNotes(() => {
      asked.isHeld = false;
      this.#send(id, shard, asked);
    });
    return true;
  }

  /** @returns false when nobody waits for this answer */
  settle(id: number): boolean {
    const round = this.#byId.get(id);
    if (round === undefined) return false;
    round.length -= round.asked.get(id)?.length ?? 0;
    round.asked.delete(id);
    return this.#byId.delete(id);
  }

  answer({ node, shard, epoch }: Address, id: number, reply: unknown): void {
    this.#behindNotes(() => this.#post.send(node, ['home', shard, epoch, { type: 'answer', id, reply }]));
  }

  /** Tells all other homes, behind every answer so far. */
  announce(type: 'moving' | 'moved'): void {
    this.#behindNotes(() => {
      for (const { node, shard, epoch } of this.#post.homes.values()) this.#post.send(node, ['home', shard, epoch, { type, from: this.#from }]);
    });
  }

  /** A home has moved: its successor need not look whether it has done what is still open. */
  recall([shard, epoch]: readonly [number, number]): void {
    if (this.#post.homes.get(shard)?.epoch !== epoch) return;
    this.#moved.set(shard, epoch);
    for (const asked of this.#byShard.get(shard)?.asked.values() ?? []) asked.sentAt = undefined;
  }

  /** A shard has a new home. */
  sendAgain(shard: number): void {
    for (const [id, asked] of this.#byShard.get(shard)?.asked ?? []) {
      if (asked.sentAt !== undefined) asked.errand = { doubtedSince: asked.sentAt, ...asked.errand };
      if (!asked.isHeld) this.#send(id, shard, asked);
    }
  }

  noteAsked(): void {
    this.#notes += 1;
  }

  /** The store answers in order. Where it has failed, people go on talking. */
  noteWritten(): void {
    this.#written += 1;
    for (const held of this.#held) {
      if (held.behind > this.#written) return;
      this.#held.delete(held);
      held.send();
    }
  }

  #behindNotes(send: () => void): void {
    if (this.#written === this.#notes) send();
    else this.#held.add({ behind: this.#notes, send });
  }

  #send(id: number, shard: number, asked: Asked): void {
    const home = this.#post.homes.get(shard);
    if (home === undefined || home.epoch === this.#moved.get(shard)) return;
    asked.sentAt ??= this.#post.at;
    this.#post.send(home.node, ['home', shard, home.epoch, { type: 'errand', id, from: this.#from, errand: asked.errand }]);
  }
}
