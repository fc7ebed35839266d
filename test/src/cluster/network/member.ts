/** A member without a core, which notes what it is told, and what it should never have been. @module */
import type { Member } from '../../../../src/cluster/node/cluster.ts';
import type { Membership } from '../../../../src/cluster/network/membership.ts';

/** What the members of one test share. */
export class Witness {
  readonly members: FakeMember[] = [];
  readonly epochs = new Map<number, number>();
  readonly faults: string[] = [];
  /** The events of all members, in order. */
  readonly steps: ('take' | 'move' | 'stop' | 'close' | 'depose')[] = [];
}

export class FakeMember implements Member {
  readonly cluster: Membership;
  readonly logged: readonly string[];
  readonly incarnations: string[] = [];
  readonly shards = new Set<number>();
  readonly frames: string[] = [];
  met: readonly string[] = [];
  onTake: (shard: number) => unknown = () => {};
  onDrain: (shard: number) => unknown = () => {};
  onClose: (shard: number) => unknown = () => {};
  readonly #witness: Witness;

  constructor(cluster: Membership, witness: Witness, logged: readonly string[]) {
    this.cluster = cluster;
    this.logged = logged;
    this.#witness = witness;
    witness.members.push(this);
  }

  get incarnation(): string {
    return this.incarnations.at(-1) ?? '';
  }

  get store(): Membership['store'] {
    return this.cluster.store;
  }

  join(name: string): void {
    this.#demand(
      this.cluster.hasLease() && this.shards.size === 0 && !this.incarnations.includes(name),
      'joins without a new lease',
    );
    this.incarnations.push(name);
  }

  depose(): void {
    this.#demand(!this.cluster.hasLease(), 'is deposed with a lease');
    this.shards.clear();
    this.met = [];
    this.#witness.steps.push('depose');
  }

  setMembers(names: readonly string[]): void {
    this.#demand(names.includes(this.incarnation), 'does not meet itself');
    this.met = names;
  }

  take(shard: number, epoch: number): void {
    const { members, epochs, steps } = this.#witness;
    this.#demand(
      !members.some(({ shards, cluster }) => shards.has(shard) && cluster.hasLease()),
      `is a second home of ${shard}`,
    );
    this.#demand(epoch > (epochs.get(shard) ?? 0), `has an old epoch of ${shard}`);
    epochs.set(shard, epoch);
    this.shards.add(shard);
    steps.push('take');
    this.onTake(shard);
  }

  async drain(shard: number, isMoving: boolean): Promise<void> {
    this.#demand(this.shards.has(shard), `drains ${shard} without having it`);
    await this.onDrain(shard);
    this.#witness.steps.push(isMoving ? 'move' : 'stop');
  }

  async close(shard: number): Promise<void> {
    this.#demand(this.shards.delete(shard), `closes ${shard} without having it`);
    this.#witness.steps.push('close');
    this.onClose(shard);
  }

  receive(from: string, frame: string): void {
    this.#demand(this.met.includes(from), `hears ${from} without having met it`);
    this.frames.push(frame);
  }

  async stop(): Promise<void> {
    await this.cluster.leave();
    await this.cluster.end();
  }

  #demand(holds: boolean, fault: string): void {
    if (!holds) this.#witness.faults.push(`${this.incarnation} ${fault}`);
  }
}
