/** What a piece of a machine's source stands for while its event and context are unknown. @module */
import { operation } from '../expression.ts';
import type { Expression } from '../expression.ts';
import { refuse } from './refusal.ts';

/** Members and constants are read at their first use, so a file may have any other code beside its machine. */
export type Lazy = () => Value;

export interface Member {
  readonly place: string;
  readonly span?: Span;
  /** Anything but `true` after a spread with a condition. */
  readonly isPresent: Expression;
  readonly value: Lazy;
}

/** The lines of an object literal or of a member, from 1. */
export interface Span {
  readonly file: string;
  readonly first: number;
  readonly last: number;
}

export type Members = ReadonlyMap<string, Member>;

export type Value =
  | { readonly kind: 'expression'; readonly expression: Expression }
  /** `isSpreadOnly`: the result of `condition && { … }`, which is no object if the condition fails. */
  | { readonly kind: 'object'; readonly members: Members; readonly isSpreadOnly?: true; readonly span?: Span }
  | { readonly kind: 'array'; readonly items: readonly Value[] }
  /** `arity`: the number of its parameters that have no default. */
  | { readonly kind: 'function'; readonly arity?: number; call(args: readonly Value[], place: string): Value }
  /** The result of a function of XState, or of `stepOf`. */
  | { readonly kind: 'call'; readonly name: string; readonly args: readonly Value[] };

export const scalar = (expression: Expression): Value => ({ kind: 'expression', expression });

export const objectOf = (values: Readonly<Record<string, Value>>, place: string): Value => ({
  kind: 'object',
  members: new Map(Object.entries(values).map(([key, value]) => [key, { place, isPresent: true, value: () => value }])),
});

/** The path of a value that is `event`, `context` or a part of them. */
export const variableOf = (value: Value): string | undefined =>
  value.kind === 'expression' ? (value.expression as { readonly var?: string } | null)?.var : undefined;

export function expressionOf(value: Value, place: string): Expression {
  if (value.kind === 'expression' && variableOf(value)?.includes('.') !== false) return value.expression;
  if (value.kind !== 'object' || value.isSpreadOnly)
    refuse(place, 'This value has no form in an export. Use a number, a string, a boolean, or an object of these.');
  return { object: [...value.members].flatMap(([key, member]) => [key, expressionOfMember(member)]) };
}

/** @param otherwise what stands for the member if it is absent */
export const expressionOfMember = ({ place, isPresent, value }: Member, otherwise: Expression = null): Expression =>
  operation('if', isPresent, expressionOf(value(), place), otherwise);

export const membersOf = (value: Value, place: string): Members =>
  value.kind === 'object'
    ? value.members
    : refuse(place, 'The keys of this value are unknown. Write each of them out.');

/** The value of `condition ? yes : no`. */
export function choice(condition: Expression, yes: Value, no: Value, place: string): Value {
  if (typeof condition !== 'object' || condition === null) return condition ? yes : no;
  if (yes.kind !== 'object' || no.kind !== 'object' || yes.isSpreadOnly || no.isSpreadOnly)
    return scalar(operation('if', condition, expressionOf(yes, place), expressionOf(no, place)));
  const keys = new Set([...yes.members.keys(), ...no.members.keys()]);
  const memberAt = (key: string) => chosenMember(condition, yes.members.get(key), no.members.get(key));
  return { kind: 'object', members: new Map([...keys].map((key) => [key, memberAt(key)])) };
}

/** One of two members of the same key, of which one may be missing. */
export function chosenMember(condition: Expression, yes: Member | undefined, no: Member | undefined): Member {
  const { place, value } = (yes ?? no) as Member;
  return {
    place,
    isPresent: operation('if', condition, yes?.isPresent ?? false, no?.isPresent ?? false),
    value: yes && no ? () => choice(condition, yes.value(), no.value(), place) : value,
  };
}

/** The value of `value ?? fallback`. */
export function orElse(value: Value, fallback: Value, place: string): Value {
  if (value.kind !== 'expression') return value;
  return choice(operation('===', value.expression, null), fallback, value, place);
}

/** The value of `owner[key]`. */
export function memberOf(owner: Value, key: string, place: string): Value {
  const path = variableOf(owner);
  if (path !== undefined && key !== 'length' && path.split('.').length < 3) return scalar({ var: `${path}.${key}` });
  if (owner.kind === 'array' && key === 'includes') return includesOf(owner.items);
  if (owner.kind === 'call' && owner.name === 'setup' && key === 'createMachine')
    return { kind: 'function', call: (args) => ({ kind: 'call', name: key, args: [...owner.args, ...args] }) };
  const member = owner.kind === 'object' ? owner.members.get(key) : undefined;
  if (member !== undefined) return choice(member.isPresent, member.value(), scalar(null), place);
  const item = owner.kind === 'array' ? owner.items[Number(key)] : undefined;
  return item ?? refuse(place, `\`${key}\` can't be read here. Let the event or the context carry that fact.`);
}

const includesOf = (items: readonly Value[]): Value => ({
  kind: 'function',
  call([sought = scalar(null)], place) {
    const isItem = (item: Value) => operation('===', expressionOf(sought, place), expressionOf(item, place));
    return scalar(operation('or', false, ...items.map(isItem)));
  },
});
