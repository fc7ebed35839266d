/** Compares a machine's guards, updates and parameters with the expressions that were derived from them. They can
 *  differ: a missing field is null in an expression, and `null >= 0` holds while `undefined >= 0` does not.
 *  Spec: DESIGN D21. Not here: the inputs (inputs.ts). @module */
import { inspect, isDeepStrictEqual } from 'node:util';
import type * as t from '@babel/types';
import type { Property, RunDetails } from 'fast-check';
import { and } from 'xstate';
import type { CatalogueEntry } from '../../../machines/catalogue.ts';
import { pathOf } from '../../../machines/engine/states.ts';
import { evaluate, substitute } from '../expression.ts';
import type { Expression, MachineExpressions, Named } from '../expression.ts';
import { guardOf } from '../model.ts';
import { declaredFields, fastCheck, inputsOf } from './inputs.ts';
import type { Fields, Input } from './inputs.ts';
import type { Violation } from './supported.ts';
import { cellsOf, pathOfGuard } from './transitions.ts';
import type { Cell, Path, WrittenTransition } from './transitions.ts';

/** For each state and event. The seed is fixed, so that only an edit changes the verdict. */
const sampling = { seed: 6121, numRuns: 200 };

class Difference extends Error {
  path: Path = [];
}

const mapValues = <T>(record: Readonly<Record<string, T>>, map: (value: T) => unknown): Fields =>
  Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value)]));

/** An export has one value for a member that is null, undefined or missing, and one zero. */
function normalized(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value === 0 ? 0 : (value ?? null);
  return Object.fromEntries(Object.entries(mapValues(value as Fields, normalized)).filter(([, each]) => each !== null));
}

const textOf = (value: unknown): string => inspect(value, { breakLength: Infinity });

/** @returns what the code gives
 *  @throws Difference */
function compare<T>(path: Path, { event, context }: Input, run: () => T, derived: T): T {
  let outcome: string;
  try {
    const actual = run();
    if (isDeepStrictEqual(normalized(actual), normalized(derived))) return actual;
    outcome = `gives ${textOf(actual)}, but ${textOf(derived)} in the proofs and exports.`;
    outcome += ' Give a field that may be missing a default, with `??`.';
  } catch (error) {
    outcome = `throws, which the proofs and exports can't follow: ${(error as Error).message}`;
  }
  const message = `For the event ${textOf(event)} and the context ${textOf(context)} this code ${outcome}`;
  throw Object.assign(new Difference(message), { path });
}

function derivedValue(expression: Expression, input: Input): unknown {
  const state = pathOf(input.state.value);
  return evaluate(substitute(expression, state, {}), { ...input, state });
}

const called = (value: unknown, input: Input): unknown => (typeof value === 'function' ? value(input) : value);

function compareGuard({ definition }: WrittenTransition, { guards }: MachineExpressions, input: Input): boolean {
  const name = guardOf(definition);
  if (name === undefined) return true;
  const guard = and([definition.guard as never]) as unknown as { check(...args: unknown[]): boolean };
  const [path, derived] = [pathOfGuard(definition.source.machine, name), derivedValue(guards[name] ?? null, input)];
  return compare(path, input, () => guard.check(input.state, input, guard), Boolean(derived));
}

/** What an action computes, if anything: new values of the context, or its parameters. */
function computationOf({ node }: Cell, all: MachineExpressions, [at, action]: WrittenTransition['actions'][number]) {
  const { type, params } = (typeof action === 'string' ? { type: action } : action) as Fields & { type: string };
  const { assignment } = node.machine.implementations.actions[type] as { readonly assignment?: unknown };
  const isUpdate = assignment !== undefined;
  const path = isUpdate ? ['setup', 'actions', type] : [...at, 'params'];
  const expressions: Named | undefined = isUpdate ? all.updates[type] : all.params[path.slice(1).join('/')];
  return expressions && { isUpdate, path, expressions, code: assignment ?? params };
}

/** A function is compared only where the machine calls it, since it may rely on the guards before it. */
function compareCell(cell: Cell, all: MachineExpressions, first: Input): void {
  let input = first;
  const { actions = [] } = cell.branches.find((branch) => compareGuard(branch, all, first)) ?? {};
  for (const { isUpdate, path, expressions, code } of actions.flatMap((each) => computationOf(cell, all, each) ?? [])) {
    const kept = isUpdate ? input.context : {};
    const run = () => ({ ...kept, ...mapValues(called(code, input) as Fields, (each) => called(each, input)) });
    const result = compare(path, input, run, {
      ...kept,
      ...mapValues(expressions, (each) => derivedValue(each, input)),
    });
    if (isUpdate) input = { ...input, context: result };
  }
}

/** The callers of `checkMachines` can't await. fast-check has run a synchronous property before `assert` returns. */
function detailsOf<Values>(property: Property<Values>): RunDetails<Values> {
  let details: RunDetails<Values> | undefined;
  const observer = () => ({ onAllRunsComplete: (given: RunDetails<Values>) => void (details = given) });
  void fastCheck().assert(property, { ...sampling, plugins: [observer], noDefaultPlugins: true });
  if (details === undefined) throw new Error('fast-check has not run a synchronous property at once.');
  return details;
}

/** @param entry a machine without other violations
 *  @param program the syntax tree of its file, whose types tell which fields an event must have */
export function* differencesOf(entry: CatalogueEntry, all: MachineExpressions, program: t.Node): Generator<Violation> {
  const inputs = inputsOf(entry, all, declaredFields(program));
  for (const cell of cellsOf(entry.step.machine)) {
    const hasCode = ({ definition, actions }: WrittenTransition): boolean =>
      definition.guard !== undefined || actions.some((each) => computationOf(cell, all, each));
    if (!cell.branches.some(hasCode)) continue;
    const agrees = fastCheck().property(inputs(cell), (input) => compareCell(cell, all, input));
    const { failed, errorInstance } = detailsOf(agrees);
    if (errorInstance instanceof Difference) yield [errorInstance.path, errorInstance.message];
    else if (failed) throw errorInstance;
  }
}
