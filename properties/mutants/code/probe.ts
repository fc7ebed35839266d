/** What code with mutant schemata (schemata.ts) asks at the place of each mutant, which it knows by a number.
 *  @module */

/** The name of the global that holds the probe. */
export const PROBE = 'waystateProbe';

export class Probe {
  /** The mutants that have been reached since the last {@link reset}. */
  readonly reached = new Set<number>();
  /** How often each place has been passed since then. */
  readonly passes: Float64Array;
  #on: ReadonlySet<number> = new Set();
  #budget = Infinity;
  readonly #onEndless: () => void;

  /** @param onEndless called when a mutant that is on has been passed more often than its budget allows */
  constructor(size: number, onEndless: () => void) {
    this.passes = new Float64Array(size);
    this.#onEndless = onEndless;
  }

  reset(on: readonly number[], budget = Infinity): void {
    this.#on = new Set(on);
    this.#budget = budget;
    this.reached.clear();
    this.passes.fill(0);
  }

  /** Whether to run the mutated code. Coming to its place reaches the mutant. */
  isOn(id: number): boolean {
    if (this.passes[id] === 0) this.reached.add(id);
    return this.#pass(id);
  }

  /** The value of an expression without side effects. While all mutants are off, this one is reached only if its value
   *  would differ. */
  choose(id: number, original: () => unknown, mutated: () => unknown): unknown {
    if (this.#on.has(id) && this.isOn(id)) return mutated();
    this.#pass(id);
    const value = original();
    if (this.#on.size > 0 || this.reached.has(id)) return value;
    try {
      if (!Object.is(value, mutated())) this.reached.add(id);
    } catch {
      this.reached.add(id);
    }
    return value;
  }

  #pass(id: number): boolean {
    const passes = (this.passes[id] = (this.passes[id] as number) + 1);
    if (!this.#on.has(id)) return false;
    if (passes > this.#budget) this.#onEndless();
    return true;
  }
}
