/** Wrong servers on which a proof must fail: the negative controls of the explorer, which join the machines wrongly,
 *  and the mutants of single machines. Not here: how a run from the start is found (runs.ts). @module */
import { catalogue } from '../../machines/catalogue.ts';
import type { CatalogueEntry } from '../../machines/catalogue.ts';
import type { ToldTrace } from '../checker/trace.ts';
import { definitionOf, expressionsOf } from '../../src/machine-formats/plain.ts';
import { tableOf } from '../../src/machine-formats/table.ts';
import type { Table } from '../../src/machine-formats/table.ts';
import { negativeControls } from '../checker/variants.ts';
import { mutantNamed } from '../mutants/operators.ts';
import { registerTable } from './formula-table.ts';
import type { Proved } from './induction.ts';
import { runOfControl, runTo } from './runs.ts';

/** A server that is wrong on purpose. */
export interface WrongServer extends Proved {
  readonly name: string;
  readonly about: string;
  /** The shortest run in which it breaks a theorem; undefined when there is none within the bounds. */
  runTo(theorem: string): ToldTrace | undefined;
}

/** Finds a wrong server.
 *  @param name of a negative control, or of a mutant such as `route: open on drain.begun #1: drop the transition`
 *  @throws RangeError when there is none of that name
 *  @example
 *  await prove(ask, theorem, wrongServer('no-drain')); */
export function wrongServer(name: string): WrongServer {
  const control = negativeControls.find((each) => each.name === name);
  if (control !== undefined) {
    const { about, variant } = control;
    return { name, about, variant, runTo: (theorem) => runOfControl(theorem, control) };
  }
  const entry = catalogue.find((each) => name.startsWith(`${each.name}: `));
  if (entry === undefined)
    throw new RangeError(
      `there is no wrong server "${name}"; there are ${negativeControls.map((each) => each.name).join(', ')}, `
        + 'and the mutants that npm run mutants makes',
    );
  const step = mutantNamed(entry, name);
  registerTable(step, tableOfMutant(entry, step));
  const substitutes = { [entry.name]: step };
  return {
    name,
    about: `A wrong machine: ${name}.`,
    substitutes,
    runTo: (theorem) => runTo(theorem, [entry.name], name),
  };
}

/** The computed parameters of the actions in a definition, each with its path. */
function functionsIn(value: unknown, path: readonly string[] = []): readonly (readonly [unknown, string])[] {
  if (path.at(-1) === 'guard') return [];
  if (typeof value === 'function') return [[value, path.join('/')]];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, part]) => functionsIn(part, [...path, key]));
}

/** The expressions of computed parameters are kept by their paths, and a mutant may have moved them. */
function tableOfMutant(entry: CatalogueEntry, step: CatalogueEntry['step']): Table {
  const expressions = expressionsOf(entry);
  const origins = new Map(functionsIn(entry.step.machine.config));
  const params = functionsIn(step.machine.config).map(
    ([each, path]) => [path, definitionOf(expressions.params, origins.get(each) ?? path)] as const,
  );
  return tableOf({ ...entry, step }, { ...expressions, params: Object.fromEntries(params) });
}
