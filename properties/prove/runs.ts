/** A run from the start for a proof that fails, where the explorer finds one. Not here: the failing step itself, to
 *  which no run need lead (failing-trace.ts). @module */
import type { Check } from '../checker/check.ts';
import { findCounterexample } from '../checker/counterexample.ts';
import { explore } from '../checker/explore.ts';
import type { Exploration } from '../checker/explore.ts';
import { aloneChecks } from '../checker/machines/checks.ts';
import { composedCheck } from '../checker/scopes.ts';
import { systemOf, traceOf } from '../checker/trace.ts';
import type { ToldTrace, Walked } from '../checker/trace.ts';
import type { NegativeControl } from '../checker/variants.ts';

/** More states than are looked at in one scope. */
const LIMIT = 60_000;

/** Whether a statement of the explorer is a part of a theorem, as `T8 eof` is of `T8`. */
const isPartOf = (theorem: string, statement: string): boolean => statement.split(' ')[0] === theorem;

/** One fault often fails several proofs, so each system is explored once. */
const explored = new Map<string, Exploration['broken']>();

function brokenIn(walked: Walked): Exploration['broken'] {
  const key = JSON.stringify(walked);
  return explored.getOrInsertComputed(key, () => explore(systemOf(walked), { limit: LIMIT }).broken);
}

function firstRun(
  checks: readonly Check[],
  isWanted: (statement: string) => boolean,
  mutant?: string,
): ToldTrace | undefined {
  const wrong = mutant === undefined ? {} : { mutant };
  for (const check of checks)
    for (const { name } of check.scopes.filter(({ run }) => run === 'test'))
      for (const [broken, way] of brokenIn({ check: check.name, scope: name, ...wrong }))
        if (isWanted(broken)) return traceOf(check, name, way, { broken, ...wrong });
  return undefined;
}

/** A run that breaks a theorem. A run that breaks another statement may be due to another fault, so it is given
 *  only for a mutant, which has just one.
 *  @param machines those that take part in the failing step
 *  @param mutant the name of a wrong machine */
export function runTo(theorem: string, machines: readonly string[], mutant?: string): ToldTrace | undefined {
  const composed = machines.every((each) => composedCheck.machines.includes(each)) ? [composedCheck] : [];
  const alone = aloneChecks.filter((check) => check.machines.some((each) => machines.includes(each)));
  return (
    firstRun(composed, (statement) => statement === theorem, mutant)
    ?? firstRun([...composed, ...alone], (statement) => isPartOf(theorem, statement), mutant)
    ?? (mutant === undefined ? undefined : firstRun([...composed, ...alone], () => true, mutant))
  );
}

/** A run of a negative control that breaks a theorem, or else the statement that the control is for. */
export function runOfControl(theorem: string, { name, refutes }: NegativeControl): ToldTrace | undefined {
  const walked = { check: composedCheck.name, control: name };
  return findCounterexample(walked, [...brokenIn(walked).keys()].find((each) => isPartOf(theorem, each)) ?? refutes);
}
