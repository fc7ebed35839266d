/** Runs a piece of code in every way that it can go: whenever it asks what is true, it is told each answer in turn, and
 *  what it was told is kept as the condition of that way. So the code itself, which knows nothing of formulas, gives
 *  one. @module */
import { Formula, isOneOf, not } from './formula.ts';
import type { Value } from './formula.ts';
import type { Known } from './partly.ts';

/** A way has turned out to be none. */
const NO_WAY = Symbol('no way');

/** A branch of a machine's table that a way takes, or an event that the machine ignores. */
export interface Taken {
  readonly machine: string;
  /** The states from which it may have begun; the list shrinks while the way goes on. */
  readonly from: { readonly possible: readonly string[] };
  readonly event: string;
  /** The guards that were asked, with `not` before each that doesn't hold. */
  readonly guards: readonly string[];
  /** The next state; undefined when it stays. */
  readonly to: string | undefined;
  readonly isIgnored: boolean;
  /** A guard or an update has asked what no formula tells, so the machine may be unable to go this way. */
  readonly isGuessed: boolean;
}

/** Who answers, and remembers. */
export class Choices {
  /** What the machines have done on this way so far. */
  taken: Taken[] = [];
  readonly #canBe: (known: Known, last: string) => boolean;
  #answers: number[] = [];
  #alternatives: number[] = [];
  #asked = 0;
  #conditions: string[] = [];
  #known = new Map<string, readonly string[]>();

  /** @param canBe whether there is a state in which the variables have these values */
  constructor(canBe: (known: Known, last: string) => boolean = () => true) {
    this.#canBe = canBe;
  }

  /** What is taken for granted from here on. */
  assume(condition: Value): void {
    if (condition instanceof Formula) this.#conditions.push(condition.text);
    else if (condition !== true) throw NO_WAY;
  }

  /** Which of the conditions holds: exactly one does. */
  which(conditions: readonly Value[]): number {
    // What this way has taken for granted is not asked again.
    const known = conditions.findIndex(
      (each) => each === true || (each instanceof Formula && this.#conditions.includes(each.text)),
    );
    if (known >= 0) return known;
    const answer = this.#answer(conditions.length);
    this.assume(conditions[answer] ?? false);
    return answer;
  }

  /** Whether a condition holds. Without one, both answers are possible in every state. */
  readonly decide = (condition?: Value): boolean =>
    (condition === undefined ? this.#answer(2) : this.which([condition, not(condition)])) === 0;

  /** In which of some sets the value of a variable is, as it was before the step.
   *  @returns what is left of that set, without the values that it can't have, and the number of the set */
  among(
    variable: string,
    sets: readonly (readonly string[])[],
  ): { readonly values: readonly string[]; readonly set: number } {
    const left = sets
      .map((values, set) => ({
        set,
        values: values.filter((value) => this.#canBe(this.#known.set(variable, [value]), variable)),
      }))
      .filter(({ values }) => values.length > 0);
    const found = left[left.length > 1 ? this.#answer(left.length) : 0];
    if (found === undefined) throw NO_WAY;
    const { values } = found;
    if (left.length > 1) this.assume(new Formula(isOneOf(variable, values)));
    this.#known.set(variable, values);
    return found;
  }

  /** Runs the code once for each way.
   *  @example
   *  [
   *    ...choices.everyWay(() =>
   *      choices.which([new Formula('(> owed 0)'), new Formula('(<= owed 0)')]) === 0 ? 'wait' : 'close',
   *    ),
   *  ]; // both, each with its condition */
  *everyWay<T>(run: () => T): Generator<{ conditions: readonly string[]; taken: readonly Taken[]; result: T }> {
    this.#answers = [];
    do {
      this.#asked = 0;
      this.taken = [];
      this.#conditions = [];
      this.#known = new Map();
      let found: { readonly result: T } | undefined;
      try {
        found = { result: run() };
      } catch (error) {
        if (error !== NO_WAY) throw error;
      }
      if (found !== undefined) yield { conditions: this.#conditions, taken: this.taken, ...found };
    } while (this.#next());
  }

  #answer(alternatives: number): number {
    const answer = (this.#answers[this.#asked] ??= 0);
    this.#alternatives[this.#asked] = alternatives;
    this.#asked += 1;
    return answer;
  }

  /** The last answer that has an alternative gets it; those behind it are asked anew. */
  #next(): boolean {
    this.#answers.length = this.#asked;
    while (this.#answers.length > 0) {
      const last = (this.#answers.pop() ?? 0) + 1;
      if (last < (this.#alternatives[this.#answers.length] ?? 0)) return this.#answers.push(last) > 0;
    }
    return false;
  }
}
