/** Whom a life can talk with, and what follows. Lives ask each other, and themselves, for an echo through NATS, and write into the roll how many answer. Of two
 *  that both keep their leases but can't talk, the one that reaches fewer gives way, or else the younger. So it makes no difference whether a node has lost NATS
 *  or NATS has fallen into parts; and where nobody has it, nobody gives way. No I/O: `at` is a time of the monotonic clock. @module */
import type { LifeRow, Roll } from '../stores/postgres/cluster/roll.ts';

/** @internal */
export const isMember = ({ state }: LifeRow): boolean => state !== 'starting';

/** Those that have renewed their leases lately. The others are likely dead, so nothing is given to them and nobody waits for them.
 *  @internal */
export const lively = ({ now, lives }: Roll): readonly LifeRow[] => lives.filter(({ renewed, lease }) => now - renewed < lease / 2);

/** @internal */
export class Reach {
  readonly #self: string;
  readonly #halfLeaseMs: number;
  /** When the last echo that each has answered was asked for: an answer that is played again proves nothing. */
  readonly #answered = new Map<string, number>();
  /** Since when, by the database's clock, each has been silent and better off. */
  #rivals = new Map<string, number>();

  constructor(self: string, leaseMs: number) {
    this.#self = self;
    this.#halfLeaseMs = leaseMs / 2;
  }

  noteEcho(from: string, askedAt: number): void {
    if (askedAt > (this.#answered.get(from) ?? -Infinity)) this.#answered.set(from, askedAt);
  }

  hears(life: string, at: number): boolean {
    return at - (this.#answered.get(life) ?? -Infinity) < this.#halfLeaseMs;
  }

  count({ lives }: Roll, at: number): number {
    return lives.filter((life) => (isMember(life) || life.id === this.#self) && this.hears(life.id, at)).length;
  }

  /** Whether it may become a member. */
  hearsAll(roll: Roll, at: number): boolean {
    return this.hears(this.#self, at) && lively(roll).filter(isMember).every(({ id }) => this.hears(id, at));
  }

  /** Is asked with each roll. A rival must have gone on renewing its lease, or it is silent because it is dead. */
  mustGiveWay(roll: Roll, at: number): boolean {
    const [own, place] = [this.count(roll, at), roll.lives.findIndex(({ id }) => id === this.#self)];
    const isBetterOff = ({ state, reach }: LifeRow, index: number): boolean =>
      (own === 0 ? reach > 0 : state === 'serving' && (reach > own || (reach === own && index < place)));
    const rivals = roll.lives.filter((life, index) => index !== place && !this.hears(life.id, at) && isBetterOff(life, index));
    this.#rivals = new Map(rivals.map(({ id }) => [id, this.#rivals.get(id) ?? roll.now]));
    for (const life of this.#answered.keys()) if (!this.hears(life, at)) this.#answered.delete(life);
    return rivals.some(({ id, renewed }) => renewed - (this.#rivals.get(id) ?? roll.now) >= this.#halfLeaseMs);
  }
}
