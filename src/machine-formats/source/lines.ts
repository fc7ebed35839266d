/** The lines in which a machine's file has each state, transition and guard. @module */
import type { AnyStateMachine } from 'xstate';
import { nodesOf } from '../../../machines/engine/interpreter.ts';
import { pathOf, transitionId } from '../model.ts';
import { argumentsOf } from './machine.ts';
import type { ReadSource } from './modules.ts';
import { cellsOf, pathTo } from './transitions.ts';
import type { Path } from './transitions.ts';
import type { Member, Span, Value } from './values.ts';

/** The first line and the last, by the id of a state or a transition, and by `guard NAME`. */
export type SourceLines = Readonly<Record<string, readonly [number, number]>>;

/** The spans along a path, from the outside inwards. */
function spansTo(value: Value | undefined, [key, ...rest]: Path): (Span | undefined)[] {
  const own = value?.kind === 'object' ? value.span : undefined;
  if (key === undefined || value === undefined) return [own];
  if (value.kind === 'array') return spansTo(value.items[Number(key)], rest);
  const member: Member | undefined = value.kind === 'object' ? value.members.get(key) : undefined;
  return [own, member?.span, ...spansTo(member?.value(), rest)];
}

/** A part that the file imports has the lines of the part around it. */
export function readLines(file: string, read: ReadSource, machine: AnyStateMachine): SourceLines {
  const { setup, config } = argumentsOf(file, read);
  const entryOf = (id: string, [root, ...path]: Path) => {
    const span = spansTo(root === 'setup' ? setup : config, path).findLast((each) => each?.file === file);
    return [id, [span?.first ?? 1, span?.last ?? 1]] as const;
  };
  const branches = cellsOf(machine).flatMap((cell) => cell.branches);
  return Object.fromEntries([
    ...nodesOf(machine.root).map((node) => entryOf(pathOf(node), pathTo(node.path))),
    ...branches.map(({ definition, path }) => entryOf(transitionId(definition), path)),
    ...Object.keys(machine.implementations.guards).map((name) => entryOf(`guard ${name}`, ['setup', 'guards', name])),
  ]);
}
