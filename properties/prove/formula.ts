/** The expressions of the machines (src/machine-formats/expression.ts) as formulas over numbers without bounds, written
 *  in SMT-LIB. What is known already is worked out, so a formula holds only what is open. Not here: which machine says
 *  what (formula-table.ts). @module */
import { evaluate, operationOf } from '../../src/machine-formats/expression.ts';
import type { Expression } from '../../src/machine-formats/expression.ts';
import { UnprovableError } from './unprovable.ts';

/** Of an `Object`, which may also be a text, a formula only says whether it is there. */
export type Sort = 'Int' | 'Bool' | 'Object';

/** A formula: a text in SMT-LIB, of a number or of a truth. */
export class Formula {
  readonly text: string;
  readonly sort: Sort;
  constructor(text: string, sort: Sort = 'Bool') {
    this.text = text;
    this.sort = sort;
  }
}

/** What is known, or a formula. */
export type Value = null | boolean | number | string | Formula;

/** What an expression reads. */
export interface Given {
  readonly event: Readonly<Record<string, unknown>>;
  readonly context: Readonly<Record<string, Value>>;
  readonly state: () => string;
  /** Gives each answer in a way of its own. Without a condition, both are possible in every state. */
  readonly decide: (condition?: Value) => boolean;
}

const isOpen = (value: unknown): value is Formula => value instanceof Formula;

/** Writes a value.
 *  @example
 *  textOf(-1); // '(- 1)' */
export function textOf(value: Value): string {
  if (isOpen(value)) return value.text;
  if (typeof value === 'number' && !Number.isSafeInteger(value))
    throw new UnprovableError(`it has the number ${value}; use whole numbers`);
  if (typeof value === 'number') return value < 0 ? `(- ${-value})` : String(value);
  // An object, or a text, is there.
  return String(value !== null && value !== false);
}

export const not = (value: Value): Value => (isOpen(value) ? new Formula(`(not ${value.text})`) : !value);
export const plus = (value: Value, more: Value): Value => new Formula(`(+ ${textOf(value)} ${textOf(more)})`, 'Int');

export const sortOf = (value: unknown): Sort =>
  isOpen(value) ? value.sort : typeof value === 'number' ? 'Int' : typeof value === 'boolean' ? 'Bool' : 'Object';

/** Writes an expression as a formula.
 *  @throws UnprovableError when there is none for it
 *  @example
 *  const context = { owed: new Formula('route.owed', 'Int') };
 *  textOf(formulaOf({ '>': [{ var: 'context.owed' }, 0] }, { ...given, context })); // '(> route.owed 0)' */
export function formulaOf(expression: Expression, given: Given): Value {
  const { name, parts: operands = [] } = operationOf(expression) ?? {};
  if (name === undefined) return expression as Value;
  if (name === 'var') return read(String(operands[0]), given);
  if (name === 'object') return new Formula('true', 'Object');
  const [first = null, ...rest] = operands;
  const value = formulaOf(first, given);
  const lazy =
    (part: Expression = null) =>
    (): Value =>
      formulaOf(part, given);
  if (name === 'if') return choice(value, lazy(rest[0]), lazy(rest[1]), given);
  if (name === 'and') return rest.length === 0 ? value : choice(value, lazy({ and: rest }), () => value, given);
  if (name === 'or') return rest.length === 0 ? value : choice(value, () => value, lazy({ or: rest }), given);
  const parts = [value, ...rest.map((part) => formulaOf(part, given))];
  if (parts.some(isOpen)) return written(name, parts, given);
  return evaluate({ [name]: parts } as unknown as Expression, { event: {}, context: {}, state: '' }) as Value;
}

function read(path: string, { event, context, state }: Given): Value {
  if (path === 'state') return state();
  const [of, key = '', ...inner] = path.split('.');
  if (of !== 'event' && !(key in context))
    throw new UnprovableError(`it reads ${path}, which has no first value; give it one in the machine's context`);
  if (inner.length > 0) throw new UnprovableError(`it reads ${path}; use a field that is not nested`);
  return ((of === 'event' ? event : context)[key] ?? null) as Value;
}

/** Whether JavaScript takes a value for true. */
export function truthOf(value: Value, { decide }: Given): Value {
  if (!isOpen(value)) return Boolean(value);
  // A text that is there may be empty.
  if (value.sort === 'Object') return decide() && new Formula(value.text);
  return value.sort === 'Int' ? new Formula(`(distinct ${value.text} 0)`) : value;
}

function choice(value: Value, ifTrue: () => Value, ifFalse: () => Value, given: Given): Value {
  const condition = truthOf(value, given);
  if (!isOpen(condition)) return condition === true ? ifTrue() : ifFalse();
  const [yes, no] = [ifTrue(), ifFalse()];
  const sort = sortOf(yes);
  if (sort !== sortOf(no) || sort === 'Object') return given.decide(condition) ? yes : no;
  if (no === condition) return all([condition, yes]);
  if (yes === condition) return not(all([not(condition), not(no)]));
  return new Formula(`(ite ${condition.text} ${textOf(yes)} ${textOf(no)})`, sort);
}

/** `===` of two values, one of which is open. */
function isSame(first: Value, second: Value, given: Given): Value {
  if (!isOpen(first)) return isSame(second, first, given);
  if (second === null) return first.sort === 'Object' && not(first);
  if (first.sort === 'Object' || (isOpen(second) && second.sort === 'Object')) return given.decide();
  if (first.sort !== sortOf(second)) return false;
  return second === true ? first : new Formula(`(= ${first.text} ${textOf(second)})`);
}

function written(name: string, parts: readonly Value[], given: Given): Value {
  const [first = null, second = null] = parts;
  if (name === '!') return not(truthOf(first, given));
  if (name === '===') return isSame(first, second, given);
  if (name === '!==') return not(isSame(first, second, given));
  if (name === 'in') return given.decide();
  if (parts.length !== 2 || parts.some((part) => sortOf(part) !== 'Int'))
    throw new UnprovableError(
      `its ${name} needs two numbers; give each field that it reads a number as its first value`,
    );
  const [a, b] = parts.map(textOf);
  if (name === 'max') return new Formula(`(ite (>= ${a} ${b}) ${a} ${b})`, 'Int');
  if (['+', '-'].includes(name)) return new Formula(`(${name} ${a} ${b})`, 'Int');
  if (['<', '>', '<=', '>='].includes(name)) return new Formula(`(${name} ${a} ${b})`);
  throw new UnprovableError(`there is no formula for ${name}; use comparisons, +, - and Math.max`);
}

/** That all of them hold. */
export function all(parts: readonly Value[]): Value {
  const open = parts.filter(isOpen);
  if (parts.some((part) => !isOpen(part) && (part === false || part === null || part === 0))) return false;
  const [first] = open;
  return first === undefined
    ? true
    : open.length === 1
      ? first
      : new Formula(`(and ${open.map(({ text }) => text).join(' ')})`);
}

/** That a variable has one of some values. */
export function isOneOf(variable: string, values: readonly string[]): string {
  const each = values.map((value) => `(= ${variable} ${value})`);
  return each.length <= 1 ? (each[0] ?? 'false') : `(or ${each.join(' ')})`;
}

/** A record with the same keys and other values. */
export function mapValues<A, B>(record: Readonly<Record<string, A>>, map: (value: A, key: string) => B) {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]));
}
