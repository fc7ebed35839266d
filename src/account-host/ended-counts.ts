/** The handled counts of ended sessions, so that a client that tries to resume sends again only what was not handled.
 *  Each is a record of its user, since clients ask after a restart too. Spec: XEP-0198 §5. Not here: how many are kept,
 *  and for how long (machines/resource/counts.ts). @module */
import { countOfEnded, isRemembered, keptCounts } from '../../machines/resource/counts.ts';
import type { EndedCount } from '../../machines/resource/counts.ts';
import { textOf } from './journal.ts';
import type { Journal } from './journal.ts';

export type UserCount = EndedCount & { readonly user: string };

const keyOf = ({ id }: EndedCount): string => `count ${JSON.stringify(id)}`;

export class EndedCounts {
  readonly #now: () => number;
  readonly #journalOf: (user: string) => Journal;
  /** The users are in the order of their newest counts, so the first is the next whose counts have all expired. */
  readonly #counts = new Map<string, readonly EndedCount[]>();

  constructor(now: () => number, journalOf: (user: string) => Journal) {
    this.#now = now;
    this.#journalOf = journalOf;
  }

  countOf(user: string, session: string): number | undefined {
    return countOfEnded(this.#of(user), session, this.#now());
  }

  keep(user: string, id: string, h: number): void {
    if (this.countOf(user, id) === h) return;
    const ended = { id, h, at: this.#now() };
    // A save that ends late asks again, and must then write what holds by that time.
    const text = (): string | undefined => {
      const kept = this.#of(user).find((each) => each.id === id);
      return kept && textOf({ ended: kept });
    };
    this.#set(user, [...this.#of(user).filter((each) => each.id !== id), ended]);
    this.#journalOf(user).set(keyOf(ended), { text });
    for (const [name, counts] of this.#counts) {
      if (counts.some((each) => isRemembered(each, ended.at))) break;
      this.#set(name, counts);
    }
  }

  restore(counts: readonly UserCount[]): void {
    for (const { user, ...ended } of [...counts].sort((one, other) => one.at - other.at))
      this.#set(user, [...this.#of(user), ended]);
  }

  keysOf(user: string): string[] {
    return this.#of(user).map(keyOf);
  }

  /** The user's records are deleted. */
  forget(user: string): void {
    this.#counts.delete(user);
  }

  #of(user: string): readonly EndedCount[] {
    return this.#counts.get(user) ?? [];
  }

  #set(user: string, all: readonly EndedCount[]): void {
    const kept = keptCounts(all, this.#now());
    this.#counts.delete(user);
    if (kept.length > 0) this.#counts.set(user, kept);
    for (const each of all) if (!kept.includes(each)) this.#journalOf(user).forget(keyOf(each));
  }
}
