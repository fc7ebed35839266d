/** Shrinks a failing case by delta debugging. Each try costs a whole run, so halves of its steps are left out first,
 *  then quarters, down to single steps, and only the rest is simplified. Not here: fast-check's own shrinking, which
 *  simplifies each of forty steps before it has dropped the thirty-five that don't matter. @module */

/** How the cases of one kind are taken apart. */
export interface Shape<Case, Step> {
  stepsOf(whole: Case): readonly Step[];
  withSteps(whole: Case, steps: readonly Step[]): Case;
  /** The cases that are simpler in one respect. No chain of them may be endless. */
  simplerThan?(whole: Case): Iterable<Case>;
}

/** The shape of a case that consists of its steps alone. */
export function list<Step>(): Shape<readonly Step[], Step> {
  return { stepsOf: (steps) => steps, withSteps: (_, steps) => steps };
}

/** Shrinks a case until it can spare no step and nothing in it can be simpler.
 *  @returns the last case for which `fails` was true, or else `found` */
export function shrink<Case, Step>(found: Case, shape: Shape<Case, Step>, fails: (smaller: Case) => boolean): Case {
  const search = candidates(found, shape);
  let next = search.next();
  while (!next.done) next = search.next(fails(next.value));
  return next.value;
}

/** {@link shrink} for cases that are played asynchronously, one at a time. */
export async function shrinkAsync<Case, Step>(
  found: Case,
  shape: Shape<Case, Step>,
  fails: (smaller: Case) => Promise<boolean>,
): Promise<Case> {
  const search = candidates(found, shape);
  let next = search.next();
  while (!next.done) next = search.next(await fails(next.value));
  return next.value;
}

/** Yields each case to try, and is told whether it fails. */
function* candidates<Case, Step>(found: Case, shape: Shape<Case, Step>): Generator<Case, Case, boolean> {
  let smallest = found;
  const steps = (): readonly Step[] => shape.stepsOf(smallest);
  const simpler = (): Case[] => [...(shape.simplerThan?.(smallest) ?? [])];
  // A step that was needed in one round may be spare in the next.
  for (let before: Case | undefined; before !== smallest;) {
    before = smallest;
    for (let size = Math.ceil(steps().length / 2); size > 0; size = Math.floor(size / 2)) {
      // Later steps depend on earlier ones, so they go first.
      for (let start = steps().length - size; start >= 0; start -= size) {
        const fewer = shape.withSteps(smallest, steps().toSpliced(start, size));
        if (yield fewer) smallest = fewer;
      }
    }
    for (let index = 0, cases = simpler(); index < cases.length;) {
      const candidate = cases[index] as Case;
      if (yield candidate) {
        smallest = candidate;
        // The simplification that was made is no longer offered, so the next one has its index.
        cases = simpler();
      } else index += 1;
    }
  }
  return smallest;
}
