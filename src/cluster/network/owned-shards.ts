/** The shards that one incarnation owns. It takes and hands over one at a time, towards an even balance. Both go
 *  through its store, so a shard is released after all requests of its home, and a lost commit is detected like any
 *  other. @module */
import type { Member } from '../node/cluster.ts';
import type { Log } from '../../runtime/log.ts';
import type { IncarnationRequest } from '../../stores/postgres/cluster/functions.ts';
import type { MembershipTable } from '../../stores/postgres/cluster/membership-table.ts';
import { balance } from './balance.ts';
import { recentlyRenewed } from './reachability.ts';

/** The incarnation that owns the shards.
 *  @internal */
export interface ShardOwner {
  readonly id: string;
  /** Sends a request to the store until it succeeds. Rejects only when the incarnation has ended. */
  requestWithRetry(request: IncarnationRequest): Promise<unknown>;
  hasLease(): boolean;
  hears(incarnation: string): boolean;
  /** Makes all nodes read the membership table again. */
  announce(): void;
}

const takersIn = (table: MembershipTable): readonly string[] =>
  recentlyRenewed(table)
    .filter(({ state, reach }) => state === 'serving' && reach > 0)
    .map(({ id }) => id);

/** @internal */
export class OwnedShards {
  readonly #owner: ShardOwner;
  readonly #member: Member;
  readonly #epochs: number[];
  readonly #log: Log;
  readonly #held = new Set<number>();
  /** Taking and handing over run independently, so that a shard without a home never waits for a drain. */
  #taking: Promise<void> | undefined;
  #giving: Promise<void> | undefined;

  /** @param epochs the highest epoch that the process has seen, by shard */
  constructor(owner: ShardOwner, member: Member, epochs: number[], log: Log) {
    this.#owner = owner;
    this.#member = member;
    this.#epochs = epochs;
    this.#log = log;
  }

  /** Begins to take or hand over a shard, if the membership table calls for it. */
  consider(table: MembershipTable): void {
    const { id } = this.#owner;
    const [owners, takers] = [table.homes.map(({ life: incarnation }) => incarnation), takersIn(table)];
    const isOutdated = owners.some((owner, shard) => (owner === id) !== this.#held.has(shard));
    if (isOutdated || !takers.includes(id)) return;
    const wanted = balance(owners, takers);
    const free = wanted.findIndex((successor, shard) => successor === id && owners[shard] === null);
    if (free >= 0) this.#taking ??= this.#take(free).finally(() => (this.#taking = undefined));
    const spare = wanted.findLastIndex(
      (successor, shard) =>
        owners[shard] === id && successor !== id && successor !== null && this.#owner.hears(successor),
    );
    // A handover waits until every shard has a home, so that a node that hangs is given no second shard.
    if (spare >= 0 && !owners.includes(null))
      this.#giving ??= this.#handOver(spare).finally(() => (this.#giving = undefined));
  }

  /** Waits for the takeover and the handover that are under way. */
  async settle(): Promise<void> {
    await Promise.all([this.#taking, this.#giving]);
  }

  /** Hands over one shard of an incarnation that leaves.
   *  @returns false when it owns none, or no node would take one */
  async shed(table: MembershipTable): Promise<boolean> {
    if (this.#held.size === 0 || !takersIn(table).some((taker) => this.#owner.hears(taker))) return false;
    await this.#handOver(Math.max(...this.#held));
    return true;
  }

  /** Ends all homes together, where there is no other node to go to. The shards are free with the end of the
   *  incarnation.
   *  @param drained settles when no other home needs these any more */
  async shut(drained: () => Promise<void>): Promise<void> {
    const shards = [...this.#held];
    if (shards.length === 0 || !this.#owner.hasLease()) return;
    await Promise.all(shards.map((shard) => this.#member.drain(shard, false)));
    await drained();
    if (this.#owner.hasLease()) await Promise.all(shards.map((shard) => this.#member.close(shard)));
  }

  async #take(shard: number): Promise<void> {
    const epoch = await this.#owner
      .requestWithRetry({ op: 'home.take', shard, above: this.#epochs[shard] ?? 0 })
      .catch(() => {});
    if (typeof epoch === 'number' && this.#owner.hasLease()) {
      this.#held.add(shard);
      this.#epochs[shard] = epoch;
      this.#member.take(shard, epoch);
      this.#log.info({ shard, epoch }, 'this node has taken a shard');
    }
    this.#owner.announce();
  }

  /** After each wait the member may be in its next incarnation, and have the same shard again. */
  async #handOver(shard: number): Promise<void> {
    if (this.#owner.hasLease()) await this.#member.drain(shard, true);
    if (this.#owner.hasLease()) await this.#member.close(shard);
    await this.#owner.requestWithRetry({ op: 'home.release', shard }).catch(() => {});
    this.#held.delete(shard);
    this.#owner.announce();
    this.#log.info({ shard }, 'this node has given up a shard');
  }
}
