/** Finds a target that names no state, in the text of a machine. XState refuses such a machine while its file loads,
 *  and its error has only the line of `createMachine`. This module loads no machine. @module */
import { readFileSync, readdirSync } from 'node:fs';
import { join, sep } from 'node:path';
import { argumentsOf } from './machine.ts';
import type { ReadSource } from './modules.ts';
import { UnsupportedMachineError } from './refusal.ts';
import type { Members, Value } from './values.ts';

const membersIn = (value: Value | undefined): Members => (value?.kind === 'object' ? value.members : new Map());
const partOf = (value: Value | undefined, key: string): Value | undefined => membersIn(value).get(key)?.value();
const textOf = (value: Value | undefined): string | undefined =>
  value?.kind === 'expression' && typeof value.expression === 'string' ? value.expression : undefined;

/** The targets of a transition or a list of them, each with its place. */
function targetsOf(value: Value, place: string): (readonly [string, string])[] {
  if (value.kind === 'array') return value.items.flatMap((item) => targetsOf(item, place));
  const [text, target] = [textOf(value), membersIn(value).get('target')];
  return text !== undefined ? [[text, place]] : target ? targetsOf(target.value(), target.place) : [];
}

/** What is wrong with a path from a state, if anything. */
function mistakeIn(state: Value, [name, ...rest]: readonly string[]): string | undefined {
  if (name === undefined) return undefined;
  const children = membersIn(partOf(state, 'states'));
  const child = children.get(name);
  if (child !== undefined) return mistakeIn(child.value(), rest);
  return `There is no state '${name}' here. This level has: ${[...children.keys()].join(', ') || 'none'}.`;
}

function* mistakesIn(state: Value, parent: Value, root: Value): Generator<UnsupportedMachineError> {
  const id = `#${textOf(partOf(root, 'id')) ?? ''}`;
  const mistakeOf = (target: string, level: Value): string | undefined => {
    const [first = '', ...rest] = target.split('.');
    if (first.startsWith('#')) return first === id ? mistakeIn(root, rest) : `Begin '${target}' with ${id}.`;
    return first === '' ? mistakeIn(state, rest) : mistakeIn(level, [first, ...rest]);
  };
  for (const [key, member] of membersIn(state)) {
    const isSingle = key === 'initial' || key === 'always';
    const holders = isSingle ? [member] : key === 'on' || key === 'after' ? membersIn(member.value()).values() : [];
    for (const [target, place] of [...holders].flatMap((each) => targetsOf(each.value(), each.place))) {
      const mistake = mistakeOf(target, key === 'initial' ? state : parent);
      if (mistake !== undefined) yield new UnsupportedMachineError(place, mistake);
    }
  }
  for (const child of membersIn(partOf(state, 'states')).values()) yield* mistakesIn(child.value(), state, root);
}

/** @returns undefined also for a file that has no machine, or can't be read as one */
export function misspeltTargetIn(file: string, read: ReadSource): UnsupportedMachineError | undefined {
  try {
    const { config } = argumentsOf(file, read);
    const [first] = mistakesIn(config, config, config);
    return first;
  } catch {
    return undefined;
  }
}

/** The refusal behind an error that loading or checking the machines of this checkout has thrown, if there is one. */
export function refusalBehind(error: unknown): UnsupportedMachineError | undefined {
  if (error instanceof UnsupportedMachineError) return error;
  const [, name] = /(?:Child state|Initial state|Invalid target:)(?: node)? ['"]#?([^'"]*)/.exec(String(error)) ?? [];
  if (name === undefined) return undefined;
  const root = join(import.meta.dirname, '../../..');
  const read = (file: string): string => readFileSync(join(root, file), 'utf8');
  for (const stored of readdirSync(join(root, 'machines'), { recursive: true, encoding: 'utf8' })) {
    const file = `machines/${stored.replaceAll(sep, '/')}`;
    const found = /\/[\w-]+\.ts$/.test(file) && read(file).includes(name) && misspeltTargetIn(file, read);
    if (found) return found;
  }
  return undefined;
}
