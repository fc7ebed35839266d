/** The ledger of one theorem in one history. What clients send and read creates obligations and discharges them. One
 *  that is unmet at its deadline is a violation, unless an excuse of its theorem cites a failure that has touched it.
 *  @module */
import type { Allowance } from '../support/allowances.ts';
import { excuses } from './excuses.ts';
import type { Excuse, ExcuseName } from './excuses.ts';
import type { FailureKind, Failures } from './failures.ts';
import type { Phase } from './judge.ts';
import { firstOf } from './skips.ts';
import type { Skip, SkipReasons } from './skips.ts';

/** What is wrong; false or undefined where nothing is. */
export type Fault = string | false | undefined;

/** Something that is owed, and has time to be met. */
export interface Obligation {
  /** The addresses between which it is owed. Its deadline is the first rest at which their failures have healed. */
  readonly parties: readonly string[];
  fault(): Fault;
  /** Why it gets no verdict, if it is unmet. */
  skip?(): Skip | undefined;
  excuse?(): Excuse | undefined;
}

/** Something that must be true at each rest, once the failures of its parties have healed. */
export interface Expectation {
  /** The same at each rest. */
  readonly key: string;
  readonly parties: readonly string[];
  readonly fault: Fault;
  /** @param metAt the last rest at which it was true; -Infinity if there is none */
  excuse(metAt: number): Excuse | undefined;
}

/** How an obligation has ended. Only one that is met counts as `judged`. */
export type Outcome = 'judged' | ExcuseName | Skip;

export interface LedgerListener {
  settled(outcome: Outcome, excuse?: Excuse): void;
  violated(fault: string): void;
  allowed?(allowance: Allowance): void;
}

/** What a ledger needs to know of its theorem. */
interface Terms {
  readonly name: string;
  readonly excuses: readonly ExcuseName[];
}

/** Where the verdicts of one statement go. Each obligation is met, excused, skipped or violated. */
export type Ledger = Pick<Obligations, 'check' | 'expect' | 'skip' | 'allow'>;

export class Obligations {
  readonly #theorem: Terms;
  readonly #failures: Failures;
  readonly #listener: LedgerListener;
  readonly #open = new Set<Obligation>();
  readonly #metAt = new Map<string, number>();

  constructor(theorem: Terms, failures: Failures, listener: LedgerListener) {
    this.#theorem = theorem;
    this.#failures = failures;
    this.#listener = listener;
  }

  /** Settles an obligation that is due at once. */
  check(fault: Fault, excuse?: () => Excuse | undefined): void {
    if (typeof fault !== 'string') return this.#listener.settled('judged');
    const found = this.#excuse(fault, excuse?.());
    if (found !== undefined) this.#listener.settled(found.name, found);
  }

  /** Counts an obligation that gets no verdict. */
  skip(reason: Skip): void {
    this.#listener.settled(reason);
  }

  /** Counts a case in which nothing is owed, or not yet, or less than usual. It settles no obligation. */
  allow(allowance: Allowance): void {
    this.#listener.allowed?.(allowance);
  }

  /** Skips an obligation for the first of these reasons that holds.
   *  @returns whether one does */
  skipIf(reasons: SkipReasons): boolean {
    const reason = firstOf(reasons);
    if (reason !== undefined) this.skip(reason);
    return reason !== undefined;
  }

  owe(obligation: Obligation): void {
    this.#open.add(obligation);
  }

  /** Call it at a rest. */
  expect({ key, parties, fault, excuse }: Expectation): void {
    const now = this.#failures.rests.at(-1) ?? 0;
    if (typeof fault !== 'string') {
      this.#metAt.set(key, now);
      return this.#listener.settled('judged');
    }
    if (!this.#failures.isHealed(parties, now)) return this.skip('healing');
    const found = this.#excuse(fault, excuse(this.#metAt.get(key) ?? -Infinity));
    if (found !== undefined) this.#listener.settled(found.name, found);
  }

  /** Settles the open obligations that are met, and those whose deadline has come. */
  rested(phase: Phase, now: number): void {
    for (const obligation of this.#open) {
      const fault = obligation.fault();
      const isUnmet = typeof fault === 'string';
      if (isUnmet && phase !== 'last login' && !this.#failures.isHealed(obligation.parties, now)) continue;
      this.#open.delete(obligation);
      const skip = isUnmet ? obligation.skip?.() : undefined;
      if (skip === undefined) this.check(fault, () => obligation.excuse?.());
      else this.skip(skip);
    }
  }

  /** @throws Error for an excuse that the theorem doesn't state, or that can't cite its failure: a judge is wrong */
  #excuse(fault: string, excuse: Excuse | undefined): Excuse | undefined {
    if (excuse === undefined) return void this.#listener.violated(fault);
    const { name, failure } = excuse;
    const kinds: readonly FailureKind[] = excuses[name];
    if (this.#theorem.excuses.includes(name) && kinds.includes(failure.kind)) return excuse;
    throw new Error(`"${this.#theorem.name}" has no excuse ${name} for a failure of the kind ${failure.kind}`);
  }
}
