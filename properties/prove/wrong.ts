/** Wrong servers on which a proof must fail: the negative controls of the explorer, which join the machines wrongly,
 *  and the mutants of single machines; and the run from the start in which one breaks a theorem, where the explorer
 *  finds it. @module */
import { catalogue } from '../../machines/catalogue.ts';
import type { Trace } from '../../src/core/traces/trace.ts';
import { Composed } from '../checker/composed.ts';
import { explore } from '../checker/explore.ts';
import { inboxCheck } from '../checker/machines/inbox.ts';
import { statements } from '../checker/monitors.ts';
import { composedCheck } from '../checker/scopes.ts';
import { traceOf } from '../checker/trace.ts';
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
    const { about, variant, scope, refutes } = control;
    return {
      name,
      about,
      variant,
      runTo: (theorem) =>
        firstOf([...statementsOf(theorem), refutes], (broken) => {
          const way = explore(new Composed(scope, variant), { until: broken, limit: LIMIT }).broken.get(broken);
          return way && traceOf(composedCheck, '', way, { variant: name, broken });
        }),
    };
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
  return {
    name,
    about: `A wrong machine: ${name}.`,
    substitutes,
    runTo: (theorem) =>
      firstOf(isAlone ? Object.keys(check.statements) : statementsOf(theorem), (broken) =>
        firstOf(
          check.scopes.filter(({ run }) => run === 'test'),
          (scope) => {
            const way = explore(scope.system(substitutes), { until: broken, limit: LIMIT }).broken.get(broken);
            return way && traceOf(check, scope.name, way, { mutant: name, broken });
          },
        ),
      ),
  };
}

/** The explorer's statements that a theorem is made of, such as `T8` and `T8 eof`. */
const statementsOf = (theorem: string): readonly string[] =>
  Object.keys(statements).filter((statement) => statement === theorem || statement.startsWith(`${theorem} `));

function firstOf<T, R>(all: readonly T[], find: (each: T) => R | undefined): R | undefined {
  for (const each of all) {
    const found = find(each);
    if (found !== undefined) return found;
  }
  return undefined;
}
