/** A machine's definition without functions: guards, actions and delays by name, and parameters as they are or as
 *  expressions. It is what XState and its editors read, and what the other formats are made from.
 *  Not here: what the names stand for (source/). @module */
import { createMachine } from 'xstate';
import type { AnyStateMachine } from 'xstate';
import { guardsOf, inlineGuardsOf } from '../../machines/engine/guards.ts';
import type { CatalogueEntry } from '../../machines/catalogue.ts';
import type { MachineExpressions } from './expression.ts';
import { checkMachines } from './source/derived.ts';

/** A definition that JSON can hold. */
export type PlainConfig = { readonly id: string } & Readonly<Record<string, unknown>>;

/** What the functions in a machine's file say.
 *  @throws UnsupportedMachineError; Error for a name that the catalogue lacks */
export function expressionsOf({ name }: Pick<CatalogueEntry, 'name'>): MachineExpressions {
  const expressions = checkMachines()[name];
  if (expressions === undefined) throw new Error(`there is no machine ${name}`);
  return expressions;
}

/** The definition of a machine, without functions.
 *  @throws Error when something of it is a function that has no expression
 *  @example
 *  JSON.stringify(plainConfig(catalogue[0])) */
export function plainConfig(entry: CatalogueEntry, { params } = expressionsOf(entry)): PlainConfig {
  const guardNames = inlineGuardsOf(entry.step.machine);
  const plain = (value: unknown, path: readonly (string | number)[]): unknown => {
    if (guardNames.has(value)) return guardNames.get(value);
    if (typeof value === 'function') return definitionOf(params, path.join('/'));
    if (Array.isArray(value)) return value.map((part, index) => plain(part, [...path, index]));
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, plain(part, [...path, key])]));
  };
  return plain(entry.step.machine.config, []) as PlainConfig;
}

/** The machine of that definition, to be read and not run. */
export function plainMachine(entry: CatalogueEntry, expressions = expressionsOf(entry)): AnyStateMachine {
  const { machine } = entry.step;
  const implementations = { ...machine.implementations, guards: guardsOf(machine) };
  const config = plainConfig(entry, expressions);
  return createMachine(config as never, implementations as never) as unknown as AnyStateMachine;
}

/** @throws Error for an unknown name, which must never count as false or as nothing */
export function definitionOf<T>(table: Readonly<Record<string, T>>, name: string): T {
  const found = table[name];
  if (found === undefined) throw new Error(`${name} has no expression`);
  return found;
}
