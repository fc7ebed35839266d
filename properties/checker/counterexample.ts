/** The shortest way in which a statement is broken, looked for when somebody asks, and written down as a trace. Not here:
 *  what a trace has (trace.ts), which statement a mutant breaks (properties/mutants). @module */
import { TraceError } from '../../src/core/traces/trace.ts';
import { checks } from './checks.ts';
import { explore } from './explore.ts';
import { composedCheck } from './scopes.ts';
import { systemOf, traceOf } from './trace.ts';
import type { ToldTrace, Walked } from './trace.ts';
import { negativeControls } from './variants.ts';

/** A wrong machine, and what it was refuted by. */
export interface Refuted {
  readonly mutant: string;
  readonly check: string;
  readonly scope: string;
  readonly statement: string;
}

/** More states than are looked at. */
const LIMIT = 2_000_000;

/** The shortest way on which a system breaks a statement; undefined when there is none among `limit` states.
 *  @throws TraceError when this build has no such system */
export function findCounterexample(walked: Walked, broken: string, limit = LIMIT): ToldTrace | undefined {
  const { scope = '', control } = walked;
  const way = explore(systemOf(walked), { until: broken, limit }).broken.get(broken);
  const check = checks.find(({ name }) => name === walked.check);
  return way && check && traceOf(check, scope, way, { ...walked, ...(control && { variant: control }), broken });
}

/** The counterexample of a mutant.
 *  @throws TraceError when there is none in this build
 *  @example
 *  counterexampleOf({ mutant: 'route: open on drain.begun #1: drop closeRoute', check: 'route alone', scope: 'route, any order of events', statement: 'T2.c drain' }); */
export function counterexampleOf({ mutant, check, scope, statement }: Refuted): ToldTrace {
  const trace = findCounterexample({ check, scope, mutant }, statement);
  if (trace === undefined) throw new TraceError(`In this build "${statement}" is not broken by ${mutant}.`);
  return trace;
}

/** The counterexample of a negative control.
 *  @throws TraceError when this build has no such control, or it is not refuted */
export function counterexampleOfControl(name: string): ToldTrace {
  const statement = negativeControls.find((each) => each.name === name)?.refutes ?? '';
  const trace = findCounterexample({ check: composedCheck.name, control: name }, statement);
  if (trace === undefined) throw new TraceError(`In this build "${name}" is not refuted.`);
  return trace;
}
