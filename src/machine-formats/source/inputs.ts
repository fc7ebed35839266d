/** The states and events on which a machine's functions are compared with their expressions (agreement.ts). @module */
import { createRequire } from 'node:module';
import type * as t from '@babel/types';
import type * as FastCheck from 'fast-check';
import type { CatalogueEntry } from '../../../machines/catalogue.ts';
import type { Snapshot } from '../../../machines/engine/interpreter.ts';
import { valueOf } from '../../../machines/engine/states.ts';
import type { MachineExpressions } from '../expression.ts';
import { childrenOf, writtenKey } from './syntax-tree.ts';
import type { Cell } from './transitions.ts';

export type Fields = Readonly<Record<string, unknown>>;

export interface Input {
  readonly state: Snapshot;
  readonly context: Fields;
  readonly event: Fields;
}

/** A server whose machines are unchanged starts without fast-check. */
export const fastCheck = () => createRequire(import.meta.url)('fast-check') as typeof FastCheck;

const CONTEXTS_PER_STATE = 12;

const within = (node: t.Node): t.Node[] => [node, ...childrenOf(node).flatMap(within)];

/** For each field that the event types of a file declare, as `TYPE FIELD`: whether it may be missing. */
export function declaredFields(program: t.Node): ReadonlyMap<string, boolean> {
  const fields = new Map<string, boolean>();
  for (const node of within(program)) {
    if (node.type !== 'TSTypeLiteral' && node.type !== 'TSInterfaceBody') continue;
    const members = childrenOf(node).filter((each) => each.type === 'TSPropertySignature');
    const types = members.filter(({ key }) => writtenKey(key, false) === 'type').flatMap(within);
    for (const { value } of types.filter((each) => each.type === 'StringLiteral')) {
      for (const member of members) {
        const name = `${value} ${writtenKey(member.key, false)}`;
        const isOptional = member.optional === true || within(member).some(({ type }) => type === 'TSUndefinedKeyword');
        fields.set(name, isOptional || fields.get(name) === true);
      }
    }
  }
  return fields;
}

/** The first few contexts with which the examples reach each state. */
function reachedBy({ step, alphabet }: CatalogueEntry): Snapshot[] {
  const reached = [step.initial as Snapshot];
  const seen = new Map<string, Set<string>>();
  for (const from of reached) {
    for (const event of alphabet) {
      try {
        const state = step(from, event).state as Snapshot;
        const [value, context] = [JSON.stringify(state.value), JSON.stringify(state.context)];
        const contexts = seen.get(value) ?? new Set();
        if (contexts.has(context) || contexts.size === CONTEXTS_PER_STATE) continue;
        seen.set(value, contexts.add(context));
        reached.push(state);
      } catch {
        // The comparison finds the function that throws, and gives its line.
      }
    }
  }
  return reached;
}

const scalarsIn = (value: unknown): unknown[] =>
  typeof value !== 'object' || value === null ? [value] : 'var' in value ? [] : Object.values(value).flatMap(scalarsIn);

/** Gives the inputs of each cell. Numbers lie around the machine's constants, and a field of an event is missing at
 *  times, unless its type requires it. */
export function inputsOf(entry: CatalogueEntry, all: MachineExpressions, declared: ReadonlyMap<string, boolean>) {
  const fc = fastCheck();
  const { machine, initial } = entry.step;
  const [reached, constants] = [reachedBy(entry), [...new Set([0, '', ...scalarsIn(all)])]];
  const others: Readonly<Partial<Record<string, readonly unknown[]>>> = {
    number: constants.flatMap((each) => (typeof each === 'number' ? [each, each - 1, each + 1] : [])),
    string: constants.filter((each) => typeof each === 'string'),
    boolean: [false, true],
  };
  const like = (value: unknown) => fc.oneof(fc.constant(value), fc.constantFrom(...(others[typeof value] ?? [value])));
  const varied = (fields: Fields, isRequired: (key: string) => boolean) =>
    fc.record(Object.fromEntries(Object.entries(fields).map(([key, value]) => [key, like(value)])), {
      requiredKeys: Object.keys(fields).filter(isRequired),
      noNullPrototype: true,
    });
  const eventLike = ({ type, ...fields }: Fields) =>
    varied(fields, (key) => declared.get(`${String(type)} ${key}`) === false).map((data) => ({ type, ...data }));

  return ({ node, type }: Cell): FastCheck.Arbitrary<Input> => {
    const value = valueOf(node.path);
    const states = reached.filter((state) => state.matches(value));
    if (states.length === 0) states.push(machine.resolveState({ value, context: initial.context } as never));
    const examples = (entry.alphabet as readonly Fields[]).filter((each) => type === '' || each['type'] === type);
    const event = fc.oneof(...(examples.length > 0 ? examples : [{ type }]).map(eventLike));
    const inputIn = (state: Snapshot) =>
      fc.record({ state: fc.constant(state), context: varied((state.context ?? {}) as Fields, () => true), event });
    return fc.oneof(...states.map(inputIn));
  };
}
