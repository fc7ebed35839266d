/** The transitions of a machine as they are written, each with its path in the configuration. @module */
import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { inlineGuardsOf } from '../../../machines/engine/guards.ts';
import { nodesOf } from '../../../machines/engine/interpreter.ts';

/** `setup` or `config`, and then keys and indexes. */
export type Path = readonly string[];

export const pathTo = (names: readonly string[]): Path => ['config', ...names.flatMap((name) => ['states', name])];

/** One item or a list of them, each with its path. */
export const itemsAt = (path: Path, value: unknown): (readonly [Path, unknown])[] =>
  Array.isArray(value) ? value.map((item, index) => [[...path, String(index)], item]) : value ? [[path, value]] : [];

export interface WrittenTransition {
  readonly path: Path;
  readonly definition: AnyTransitionDefinition;
  readonly actions: readonly (readonly [Path, unknown])[];
}

/** The branches that a state has for one event, in the order in which they are tried. */
export interface Cell {
  readonly node: AnyStateNode;
  /** Empty for `always`. */
  readonly type: string;
  readonly branches: readonly WrittenTransition[];
}

function cellOf(node: AnyStateNode, type: string, defined: readonly AnyTransitionDefinition[]): Cell {
  const delay = node.after.find(({ eventType }) => eventType === type)?.delay;
  const keys = type === '' ? ['always'] : delay === undefined ? ['on', type] : ['after', String(delay)];
  const written = keys.reduce<unknown>(
    (part, key) => (part as Record<string, unknown> | undefined)?.[key],
    node.config,
  );
  const branches = itemsAt([...pathTo(node.path), ...keys], written).map(([path, config], index) => ({
    path,
    definition: defined[index] as AnyTransitionDefinition,
    actions: itemsAt([...path, 'actions'], (config as { readonly actions?: unknown }).actions),
  }));
  return { node, type, branches };
}

export const cellsOf = ({ root }: AnyStateMachine): Cell[] =>
  nodesOf(root).flatMap((node) => [
    ...Array.from(node.transitions, ([type, defined]) => cellOf(node, type, defined)),
    ...(node.always ? [cellOf(node, '', node.always)] : []),
  ]);

/** Where a guard is written: in `setup`, or in the first transition that composes it. */
export function pathOfGuard(machine: AnyStateMachine, name: string): Path {
  const isUser = ({ definition }: WrittenTransition) => inlineGuardsOf(machine).get(definition.guard) === name;
  const user = Object.hasOwn(machine.implementations.guards, name)
    ? undefined
    : cellsOf(machine)
        .flatMap(({ branches }) => branches)
        .find(isUser);
  return user === undefined ? ['setup', 'guards', name] : [...user.path, 'guard'];
}
