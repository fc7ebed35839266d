/** The expressions of the machines (src/machine-formats/expression.ts) as formulas over numbers without bounds, written
 *  in SMT-LIB. What is known already is worked out, so a formula holds only what is open. Not here: which machine says
 *  what (src/machine-formats/portable.ts). @module */
import { evaluate } from '../../src/machine-formats/expression.ts';
import type { Expression } from '../../src/machine-formats/expression.ts';

/** A formula: a text in SMT-LIB, of a number or of a truth. */
export class Formula {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

/** What is known, or a formula. An object that may be null counts as whether it is there. */
export type Value = null | boolean | number | string | Formula;

/** What an expression reads. */
export interface Given {
  readonly event: Readonly<Record<string, unknown>>;
  readonly context: Readonly<Record<string, Value>>;
  readonly state: string;
}

/** SMT-LIB's names of the operators that are called otherwise there. */
const names: Readonly<Record<string, string>> = { '===': '=', '!==': 'distinct' };
const isOpen = (value: unknown): value is Formula => value instanceof Formula;

/** Writes a value.
 *  @example
 *  textOf(-1); // '(- 1)' */
export function textOf(value: Value): string {
  if (isOpen(value)) return value.text;
  if (typeof value === 'number') return value < 0 ? `(- ${-value})` : String(value);
  // An object, or a text, is there.
  return String(value !== null && value !== false);
}

export const not = (value: Value): Value => (isOpen(value) ? new Formula(`(not ${value.text})`) : !value);
export const plus = (value: Value, more: number): Value =>
  formulaOf({ '+': [{ var: 'context.value' }, more] }, { event: {}, context: { value }, state: '' });
export const choice = (condition: Value, yes: Value, no: Value): Value => {
  if (!isOpen(condition)) return condition === true ? yes : no;
  return textOf(yes) === textOf(no) ? yes : new Formula(`(ite ${condition.text} ${textOf(yes)} ${textOf(no)})`);
};

/** Writes an expression as a formula.
 *  @example
 *  textOf(
 *    formulaOf(
 *      { '>': [{ var: 'context.owed' }, 0] },
 *      { event: {}, context: { owed: new Formula('route.owed') }, state: 'open' },
 *    ),
 *  ); // '(> route.owed 0)' */
export function formulaOf(expression: Expression, given: Given): Value {
  if (typeof expression !== 'object' || expression === null || Array.isArray(expression)) return expression as Value;
  const [[name, operands] = ['', null]] = Object.entries(expression) as [string, Expression | readonly Expression[]][];
  if (name === 'var')
    return String(operands)
      .split('.')
      .reduce<unknown>((value, key) => (value as Record<string, unknown> | null)?.[key] ?? null, given) as Value;
  const parts = (Array.isArray(operands) ? (operands as readonly Expression[]) : [operands as Expression]).map((part) =>
    formulaOf(part, given),
  );
  if (!parts.some(isOpen))
    return evaluate({ [name]: parts } as unknown as Expression, { event: {}, context: {}, state: '' }) as Value;
  return written(name, parts);
}

function written(name: string, parts: readonly Value[]): Value {
  const [first = null, second = null, third = null] = parts;
  switch (name) {
    case 'and':
      return all(parts);
    case 'or':
      return not(all(parts.map(not)));
    case '!':
      return not(first);
    case 'if':
      return choice(first, second, third);
    case 'max':
      return new Formula(`(ite (>= ${textOf(first)} ${textOf(second)}) ${textOf(first)} ${textOf(second)})`);
    case '===':
    case '!==':
    case '<':
    case '>':
    case '<=':
    case '>=':
    case '+':
    case '-':
      return new Formula(`(${names[name] ?? name} ${textOf(first)} ${textOf(second)})`);
    default:
      throw new Error(`there is no formula for ${name}`);
  }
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
  return each.length === 1 ? String(each[0]) : `(or ${each.join(' ')})`;
}

/** A record with the same keys and other values. */
export function mapValues<A, B>(record: Readonly<Record<string, A>>, map: (value: A, key: string) => B) {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]));
}
