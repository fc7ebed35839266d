/** A model of the database of a cluster, and of what the members agree on through it: who has a lease, who has which
 *  shard in which epoch, and the fence. Spec: src/cluster/node/cluster.ts. Not here: how long the way to it takes
 *  (machine.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { NodeOrder } from '../../../src/cluster/node/node.ts';
import type { StoreRequest } from '../../../src/core/store/store.ts';
import { contentsOf } from '../../random/world/contents.ts';
import type { Contents } from '../../random/world/contents.ts';
import type { Request } from './event.ts';
import { Notes, isForNotes } from '../../random/world/notes.ts';
import type { Simulation } from './simulation.ts';

export const leaseMs = 3_000;

/** One incarnation of a member. */
export interface Incarnation {
  readonly name: string;
  /** By how many milliseconds the member's clock is wrong. */
  readonly clock: number;
  /** The member takes no shards any more. */
  isLeaving: boolean;
  tell(order: NodeOrder): void;
}

export class Database {
  contents: Contents;
  readonly notes = new Notes();
  /** `deaths`: how many of the shard's homes have died, or missed a deadline of their move. */
  readonly shards: { owner: Incarnation | undefined; epoch: number; deaths: number }[];
  /** The incarnations whose leases hold. */
  readonly incarnations = new Set<Incarnation>();
  protected readonly accounts: readonly BareJid[];
  protected readonly simulation: Simulation;
  #lastAt = 0;
  #lastIncarnation = 0;
  #leastEpoch = 0;

  constructor(simulation: Simulation, accounts: readonly BareJid[], shards: number) {
    this.simulation = simulation;
    this.accounts = accounts;
    this.contents = contentsOf(accounts);
    this.shards = Array.from({ length: shards }, () => ({ owner: undefined, epoch: 0, deaths: 0 }));
  }

  nameFor(machine: string): string {
    return `${machine}${(this.#lastIncarnation += 1)}`;
  }

  join(incarnation: Incarnation): void {
    this.incarnations.add(incarnation);
    this.simulation.remark(`${incarnation.name} joins`);
    this.#announce();
  }

  /** Removes an incarnation whose lease is over, or that has left. */
  expire(incarnation: Incarnation): void {
    if (!this.incarnations.delete(incarnation)) return;
    this.simulation.remark(`${incarnation.name} is no member any more`);
    for (const row of this.shards)
      if (row.owner === incarnation) Object.assign(row, { owner: undefined, deaths: row.deaths + 1 });
    this.#announce();
  }

  /** The fence: whether an incarnation may still write. */
  admits(incarnation: Incarnation): boolean {
    return this.incarnations.has(incarnation);
  }

  perform(request: Request): unknown {
    // SQLite and PostgreSQL count the time of an archive by its numbers, so it never goes back; notes rely on that.
    if (request.op === 'archive.append')
      return this.contents.perform({
        ...request,
        entries: request.entries.map((entry) => ({ ...entry, at: (this.#lastAt = Math.max(this.#lastAt, entry.at)) })),
      });
    return isForNotes(request) ? this.notes.perform(request) : this.contents.perform(request as StoreRequest);
  }

  /** A shard goes to this member if that can take it, or else to another. */
  give(shard: number, wanted?: Incarnation): void {
    const row = this.shards[shard];
    if (row === undefined) return;
    const willing = [...this.incarnations].filter(({ isLeaving }) => !isLeaving);
    row.owner = willing.find((incarnation) => incarnation === wanted) ?? willing[shard % willing.length];
    if (row.owner === undefined) return;
    row.epoch = this.epochAfter(Math.max(row.epoch, this.#leastEpoch), row.owner);
    this.simulation.remark(`${row.owner.name} has home ${shard}.${row.epoch}`);
    row.owner.tell({ type: 'shard.taken', shard, epoch: row.epoch });
  }

  /** A synchronous standby takes over: it has all that was committed, and epochs jump. */
  failOver(): void {
    this.#leastEpoch += 100;
  }

  protected epochAfter: (epoch: number, owner: Incarnation) => number = (epoch) => epoch + 1;

  #announce(): void {
    const names = [...this.incarnations].map(({ name }) => name);
    for (const incarnation of this.incarnations) incarnation.tell({ type: 'nodes.met', names });
    // Members that start together share the shards.
    this.simulation.after(50, () => this.shards.forEach(({ owner }, shard) => owner ?? this.give(shard)));
  }
}
