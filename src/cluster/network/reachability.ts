/** Which incarnations this one can reach, and whether it must leave. Incarnations ping each other and themselves
 *  through NATS, and write the number of answers into the membership table. Of two that keep their leases but can't
 *  reach each other, the one that reaches fewer leaves, or else the younger. So one rule covers a node that has lost
 *  NATS and a partitioned NATS; and where no node has NATS, none leaves. No I/O: `at` is a time of the monotonic
 *  clock. @module */
import type { IncarnationRow, MembershipTable } from '../../stores/postgres/cluster/membership-table.ts';

/** @internal */
export const isMember = ({ state }: IncarnationRow): boolean => state !== 'starting';

/** The incarnations that have renewed their leases lately. The others are likely dead, so nothing is given to them and
 *  nobody waits for them.
 *  @internal */
export const recentlyRenewed = ({ now, incarnations }: MembershipTable): readonly IncarnationRow[] =>
  incarnations.filter(({ renewed, lease }) => now - renewed < lease / 2);

/** @internal */
export class Reachability {
  readonly #self: string;
  readonly #halfLeaseMs: number;
  /** When each peer's last answered ping was sent. The time of sending counts, so that a replayed echo proves
   *  nothing. */
  readonly #answered = new Map<string, number>();
  /** Since when, by the database's clock, each peer has been unreachable and better connected than this one. */
  #rivals = new Map<string, number>();

  constructor(self: string, leaseMs: number) {
    this.#self = self;
    this.#halfLeaseMs = leaseMs / 2;
  }

  noteEcho(from: string, askedAt: number): void {
    if (askedAt > (this.#answered.get(from) ?? -Infinity)) this.#answered.set(from, askedAt);
  }

  hears(incarnation: string, at: number): boolean {
    return at - (this.#answered.get(incarnation) ?? -Infinity) < this.#halfLeaseMs;
  }

  count({ incarnations }: MembershipTable, at: number): number {
    return incarnations.filter(
      (incarnation) => (isMember(incarnation) || incarnation.id === this.#self) && this.hears(incarnation.id, at),
    ).length;
  }

  /** Whether this incarnation reaches all members, and so may become one. */
  hearsAll(table: MembershipTable, at: number): boolean {
    return (
      this.hears(this.#self, at)
      && recentlyRenewed(table)
        .filter(isMember)
        .every(({ id }) => this.hears(id, at))
    );
  }

  /** Whether this incarnation must leave; asked at each read of the table. A rival must have gone on renewing its
   *  lease, or it is silent because it is dead. */
  mustYield(table: MembershipTable, at: number): boolean {
    const [own, place] = [this.count(table, at), table.incarnations.findIndex(({ id }) => id === this.#self)];
    const isBetterOff = ({ state, reach }: IncarnationRow, index: number): boolean =>
      own === 0 ? reach > 0 : state === 'serving' && (reach > own || (reach === own && index < place));
    const rivals = table.incarnations.filter(
      (incarnation, index) => index !== place && !this.hears(incarnation.id, at) && isBetterOff(incarnation, index),
    );
    this.#rivals = new Map(rivals.map(({ id }) => [id, this.#rivals.get(id) ?? table.now]));
    for (const incarnation of this.#answered.keys())
      if (!this.hears(incarnation, at)) this.#answered.delete(incarnation);
    return rivals.some(({ id, renewed }) => renewed - (this.#rivals.get(id) ?? table.now) >= this.#halfLeaseMs);
  }
}
