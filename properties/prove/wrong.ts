/** Wrong servers on which a proof must fail: the negative controls of the explorer, which join the machines wrongly,
 *  and the mutants of single machines; and the run from the start in which one breaks a theorem, where the explorer
 *  finds it. @module */
import { catalogue } from '../../machines/catalogue.ts';
import type { Trace } from '../../src/core/traces/trace.ts';
import { findCounterexample } from '../checker/counterexample.ts';
import { inboxCheck } from '../checker/machines/inbox.ts';
import { statements } from '../checker/monitors.ts';
import { composedCheck } from '../checker/scopes.ts';
import type { Walked } from '../checker/trace.ts';
import { negativeControls } from '../checker/variants.ts';
import { mutantNamed } from '../mutants/operators.ts';
import type { Proved } from './induction.ts';

/** A server that is wrong on purpose. */
export interface WrongServer extends Proved {
  readonly name: string;
  readonly about: string;
  /** The shortest run in which it breaks a theorem; undefined when there is none within the bounds. */
  runTo(theorem: string): Trace | undefined;
}

/** More states than are looked at. */
const LIMIT = 300_000;

/** Finds a wrong server.
 *  @param name of a negative control, or of a mutant such as `route: open on drain.begun #1: drop the transition`
 *  @throws RangeError when there is none of that name
 *  @example
 *  await prove(ask, theorem, wrongServer('no-drain')); */
export function wrongServer(name: string): WrongServer {
  const control = negativeControls.find((each) => each.name === name);
  if (control !== undefined) {
    const { about, variant, refutes } = control;
    const walked = [{ check: composedCheck.name, control: name }];
    return { name, about, variant, runTo: (theorem) => firstRun([...statementsOf(theorem), refutes], walked) };
  }
  const entry = catalogue.find((each) => name.startsWith(`${each.name}: `));
  if (entry === undefined)
    throw new RangeError(
      `there is no wrong server "${name}"; there are ${negativeControls.map((each) => each.name).join(', ')}, `
        + 'and the mutants that npm run mutants makes',
    );
  const substitutes = { [entry.name]: mutantNamed(entry, name) };
  // The inbox is no part of the composed system.
  const isAlone = entry.name === 'inbox';
  const check = isAlone ? inboxCheck : composedCheck;
  const scopes = check.scopes.filter(({ run }) => run === 'test');
  const walked = scopes.map((scope) => ({ check: check.name, scope: scope.name, mutant: name }));
  return {
    name,
    about: `A wrong machine: ${name}.`,
    substitutes,
    runTo: (theorem) => firstRun(isAlone ? Object.keys(check.statements) : statementsOf(theorem), walked),
  };
}

/** The explorer's statements that a theorem is made of, such as `T8` and `T8 eof`. */
const statementsOf = (theorem: string): readonly string[] =>
  Object.keys(statements).filter((statement) => statement === theorem || statement.startsWith(`${theorem} `));

function firstRun(broken: readonly string[], systems: readonly Walked[]): Trace | undefined {
  for (const statement of broken) {
    for (const system of systems) {
      const found = findCounterexample(system, statement, LIMIT);
      if (found !== undefined) return found;
    }
  }
  return undefined;
}
