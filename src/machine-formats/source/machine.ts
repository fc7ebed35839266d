/** The guards, updates and parameters of a machine as expressions, derived from the text of its file.
 *  Spec: DESIGN D21. Not here: the translation of a function (translate.ts). @module */
import type { AnyStateMachine } from 'xstate';
import { inlineGuardsOf } from '../../../machines/engine/guards.ts';
import { operation } from '../expression.ts';
import type { Expression, MachineExpressions, Named } from '../expression.ts';
import { readModule } from './modules.ts';
import type { ReadSource } from './modules.ts';
import { refuse } from './refusal.ts';
import { dottedName } from './syntax-tree.ts';
import { placeOf, translate } from './translate.ts';
import { expressionOf, expressionOfMember, membersOf, objectOf, scalar } from './values.ts';
import type { Member, Members, Value } from './values.ts';

/** The arguments of `setup` and of `createMachine`, for the machine that the file passes to `stepOf`. */
export function argumentsOf(file: string, read: ReadSource): { place: string; setup: Value; config: Value } {
  const { scope, constants } = readModule(file, read);
  const calls = constants.filter((node) => node.type === 'CallExpression' && dottedName(node.callee) === 'stepOf');
  const call = calls.length === 1 ? calls[0] : undefined;
  const step = call && translate(call, scope);
  const machine = step?.kind === 'call' ? step.args[0] : undefined;
  const [setup, config] = machine?.kind === 'call' && machine.name === 'createMachine' ? machine.args : [];
  const place = call ? placeOf(call, scope) : `${file}:1`;
  if (setup && config) return { place, setup, config };
  refuse(place, 'Write one `const step… = stepOf(machine)`, for a machine of `setup({ … }).createMachine({ … })`.');
}

/** @param file within the checkout, such as `machines/route.ts`
 *  @param machine the one that the file makes; it gives the names of the inline guards
 *  @throws UnsupportedMachineError; SyntaxError */
export function readExpressions(file: string, read: ReadSource, machine: AnyStateMachine): MachineExpressions {
  const { place, setup, config } = argumentsOf(file, read);
  const [guards, actions] = ['guards', 'actions'].map((key) => {
    const part = membersOf(setup, place).get(key);
    return part === undefined ? new Map() : membersOf(part.value(), part.place);
  }) as [Members, Members];
  const complete = [...guards].filter(([, { value }]) => !needsParams(value()));
  const all = new Map([...complete, ...inlineGuardsIn(config, machine)]);
  return {
    guards: mapMembers(all, (guard) => guardOf(guard.value(), guards, guard.place)),
    updates: mapMembers(new Map([...actions].filter(([name]) => name.startsWith('note'))), updateOf),
    params: Object.fromEntries(paramsIn(config)),
  };
}

/** `FILE:LINE` of a part of a machine, or of the nearest part around it.
 *  @param path `setup` or `config`, and then keys and indexes */
export function placeIn(file: string, read: ReadSource, [root, ...path]: readonly string[]): string {
  const found = argumentsOf(file, read);
  let { place } = found;
  let next = (): Value | undefined => (root === 'setup' ? found.setup : found.config);
  for (const key of path) {
    const value = next();
    const member = value?.kind === 'object' ? value.members.get(key) : undefined;
    place = member?.place ?? place;
    next = () => (value?.kind === 'array' ? value.items[Number(key)] : member?.value());
  }
  return place;
}

const mapMembers = <T>(members: Members, map: (member: Member, key: string) => T): Record<string, T> =>
  Object.fromEntries([...members].map(([key, member]) => [key, map(member, key)]));

/** What XState takes a value for: a function is called with the context and the event. */
function resolved(value: Value, place: string, params = scalar(null)): Value {
  const args = objectOf({ context: scalar({ var: 'context' }), event: scalar({ var: 'event' }) }, place);
  return value.kind === 'function' ? value.call([args, params], place) : value;
}

/** Such a guard has an expression for each of its uses, and none of its own. */
const needsParams = (guard: Value): boolean => guard.kind === 'function' && (guard.arity ?? 0) > 1;

/** @param guard a name, or `{ type, params }` */
function namedGuardOf(guard: Value, all: Members, place: string): Expression {
  const partOf = (key: string) => (guard.kind === 'object' ? guard.members.get(key)?.value() : undefined);
  const [name, params] = [expressionOf(partOf('type') ?? guard, place), partOf('params')];
  const named = all.get(name as string) ?? refuse(place, `Declare the guard ${JSON.stringify(name)} in \`setup\`.`);
  const value = named.value();
  if (value.kind !== 'function') return guardOf(value, all, named.place);
  if (params === undefined && needsParams(value)) refuse(place, 'This guard needs `params`. Write `{ type, params }`.');
  return expressionOf(resolved(value, named.place, params && resolved(params, place)), named.place);
}

function guardOf(guard: Value, all: Members, place: string): Expression {
  if (guard.kind === 'function') return expressionOf(resolved(guard, place), place);
  if (guard.kind === 'expression' || guard.kind === 'object') return namedGuardOf(guard, all, place);
  const { name, args: [first] = [] } = guard.kind === 'call' ? guard : {};
  if (name === 'stateIn' && first) return { '===': [{ var: 'state' }, stateOf(first, place)] };
  if (name === 'not' && first) return operation('!', guardOf(first, all, place));
  if ((name === 'and' || name === 'or') && first?.kind === 'array')
    return operation(name, ...first.items.map((each) => guardOf(each, all, place)));
  refuse(place, 'Write the guard as a function of `context` and `event`.');
}

function stateOf(value: Value, place: string): string {
  const name = value.kind === 'expression' && value.expression;
  if (typeof name === 'string' && !name.startsWith('#')) return name;
  const [only] = value.kind === 'object' && value.members.size === 1 ? value.members : [];
  if (only === undefined) refuse(place, 'Give `stateIn` the name of a state, or `{ parent: child }`.');
  return `${only[0]}.${stateOf(only[1].value(), place)}`;
}

function updateOf({ value, place }: Member): Named {
  const action = value();
  const assignment = action.kind === 'call' && action.name === 'assign' ? action.args[0] : undefined;
  if (assignment === undefined) refuse(place, 'Write an action whose name begins with `note` as `assign({ … })`.');
  return mapMembers(membersOf(resolved(assignment, place), place), (member, key) => {
    const result = (): Value => resolved(member.value(), member.place);
    return expressionOfMember({ ...member, value: result }, { var: `context.${key}` });
  });
}

/** Below these keys there is no state, transition or action. */
const leaves = new Set(['meta', 'description', 'context', 'tags', 'target', 'guard', 'invoke', 'entry', 'exit']);

/** Each member of a state, a transition or an action that has a key, with its path. */
function* membersAt(wanted: string, value: Value, path: readonly string[] = []): Generator<[string[], Member]> {
  if (value.kind === 'array')
    for (const [index, item] of value.items.entries()) yield* membersAt(wanted, item, [...path, String(index)]);
  for (const [key, member] of value.kind === 'object' ? value.members : []) {
    const isState = path.at(-1) === 'states';
    if (key === wanted && !isState) yield [[...path, key], member];
    else if (isState || !leaves.has(key)) yield* membersAt(wanted, member.value(), [...path, key]);
  }
}

function* paramsIn(config: Value): Generator<readonly [string, Named]> {
  for (const [path, { value, place }] of membersAt('params', config)) {
    if (value().kind !== 'function') continue;
    yield [path.join('/'), mapMembers(membersOf(resolved(value(), place), place), (each) => expressionOfMember(each))];
  }
}

function* inlineGuardsIn(config: Value, machine: AnyStateMachine): Generator<readonly [string, Member]> {
  for (const [path, member] of membersAt('guard', config)) {
    const guard = path.reduce<unknown>(
      (part, key) => (part as Record<string, unknown> | undefined)?.[key],
      machine.config,
    );
    const name = inlineGuardsOf(machine).get(guard);
    if (name !== undefined) yield [name, member];
  }
}
