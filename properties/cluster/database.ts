/** A model of the database of a cluster, and of what the members agree on through it: who has a lease, who has which shard in which epoch, and the fence.
 *  Spec: src/cluster/cluster.ts. Not here: how long the way to it takes (machine.ts). @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type { NodeOrder } from '../../src/cluster/node.ts';
import type { ArchivingRequest } from '../../src/core/archive/operations.ts';
import { contentsOf } from '../world/contents.ts';
import type { Contents } from '../world/contents.ts';
import type { Request } from './event.ts';
import { Notes, isForNotes } from './notes.ts';
import type { Stage } from './stage.ts';

export const leaseMs = 3_000;

/** One life of a member. */
export interface Life {
  readonly name: string;
  /** By how many milliseconds its clock is wrong. */
  readonly clock: number;
  /** It takes no shards any more. */
  isLeaving: boolean;
  tell(order: NodeOrder): void;
}

export class Database {
  contents: Contents;
  readonly notes = new Notes();
  /** `deaths`: how many of its homes have died, or missed a deadline of their move. */
  readonly shards: { owner: Life | undefined; epoch: number; deaths: number }[];
  /** Those whose leases hold. */
  readonly lives = new Set<Life>();
  protected readonly accounts: readonly BareJid[];
  protected readonly stage: Stage;
  #lastAt = 0;
  #lastLife = 0;
  #leastEpoch = 0;

  constructor(stage: Stage, accounts: readonly BareJid[], shards: number) {
    this.stage = stage;
    this.accounts = accounts;
    this.contents = contentsOf(accounts);
    this.shards = Array.from({ length: shards }, () => ({ owner: undefined, epoch: 0, deaths: 0 }));
  }

  nameFor(machine: string): string {
    return `${machine}${(this.#lastLife += 1)}`;
  }

  join(life: Life): void {
    this.lives.add(life);
    this.stage.remark(`${life.name} joins`);
    this.#announce();
  }

  /** Its lease is over, or it has left. */
  expire(life: Life): void {
    if (!this.lives.delete(life)) return;
    this.stage.remark(`${life.name} is no member any more`);
    for (const row of this.shards) if (row.owner === life) Object.assign(row, { owner: undefined, deaths: row.deaths + 1 });
    this.#announce();
  }

  /** The fence. */
  admits(life: Life): boolean {
    return this.lives.has(life);
  }

  perform(request: Request): unknown {
    // SQLite and PostgreSQL count the time of an archive by its numbers, so it never goes back; notes rely on that.
    if (request.op === 'archive.append') return this.contents.perform({ ...request, entries: request.entries.map((entry) => ({ ...entry, at: (this.#lastAt = Math.max(this.#lastAt, entry.at)) })) });
    return isForNotes(request) ? this.notes.perform(request) : this.contents.perform(request as ArchivingRequest);
  }

  /** A shard goes to this member if that can take it, or else to another. */
  give(shard: number, wanted?: Life): void {
    const row = this.shards[shard];
    if (row === undefined) return;
    const willing = [...this.lives].filter(({ isLeaving }) => !isLeaving);
    row.owner = willing.find((life) => life === wanted) ?? willing[shard % willing.length];
    if (row.owner === undefined) return;
    row.epoch = this.epochAfter(Math.max(row.epoch, this.#leastEpoch), row.owner);
    this.stage.remark(`${row.owner.name} has home ${shard}.${row.epoch}`);
    row.owner.tell({ type: 'shard.taken', shard, epoch: row.epoch });
  }

  /** A synchronous standby takes over: it has all that was committed, and epochs jump. */
  failOver(): void {
    this.#leastEpoch += 100;
  }

  protected epochAfter: (epoch: number, owner: Life) => number = (epoch) => epoch + 1;

  #announce(): void {
    const names = [...this.lives].map(({ name }) => name);
    for (const life of this.lives) life.tell({ type: 'nodes.met', names });
    // Those that start together share the shards.
    this.stage.after(50, () => this.shards.forEach(({ owner }, shard) => owner ?? this.give(shard)));
  }
}
