/** Works out a formula for given values, without the solver. Not here: values that are known in part (partly.ts).
 *  @module */
import { termOf } from './terms.ts';
import type { Term } from './terms.ts';

/** A state of a machine is its name, such as `route.open`. */
export type Constant = boolean | number | string;
export type Constants = Readonly<Record<string, Constant>>;

type Evaluation = (values: Constants) => Constant;

const isAscending = (numbers: number[], isOrdered: (one: number, next: number) => boolean): boolean =>
  numbers.slice(1).every((next, index) => isOrdered(numbers[index] as number, next));

/** Those that the proofs write. */
const operators: Readonly<Record<string, (parts: number[]) => Constant>> = {
  and: (parts) => parts.every(Boolean),
  or: (parts) => parts.some(Boolean),
  not: ([part]) => !part,
  '=>': ([premise, conclusion]) => !premise || Boolean(conclusion),
  ite: ([condition, yes, no]) => (condition ? yes : no) as Constant,
  '=': (parts) => parts.every((part) => part === parts[0]),
  distinct: ([one, other]) => one !== other,
  '+': (parts) => parts.reduce((sum, part) => sum + part),
  '-': (parts) => (parts.length === 1 ? [0, ...parts] : parts).reduce((rest, part) => rest - part),
  '/': (parts) => parts.reduce((rest, part) => rest / part),
  to_int: ([part = 0]) => Math.floor(part),
  to_real: ([part = 0]) => part,
  '<': (parts) => isAscending(parts, (one, next) => one < next),
  '<=': (parts) => isAscending(parts, (one, next) => one <= next),
  '>': (parts) => isAscending(parts, (one, next) => one > next),
  '>=': (parts) => isAscending(parts, (one, next) => one >= next),
};

function compile(term: Term): Evaluation {
  if (typeof term === 'string') {
    const literal = term === 'true' || (term !== 'false' && (/^[\d.]+$/.test(term) ? Number(term) : term));
    return (values) => values[term] ?? literal;
  }
  const [operator, parts] = [operators[String(term[0])], term.slice(1).map(compile)];
  if (operator === undefined) throw new Error(`There is no evaluation of ${String(term[0])}.`);
  return (values) => operator(parts.map((part) => part(values)) as number[]);
}

const compiled = new Map<string, Evaluation>();

/** @param values a name that is not among them stands for itself
 *  @example
 *  evaluate('(ite (= route route.open) (+ owed 1) 0)', { route: 'route.open', owed: 2 }); // 3 */
export function evaluate(formula: string, values: Constants = {}): Constant {
  let evaluation = compiled.get(formula);
  if (evaluation === undefined) compiled.set(formula, (evaluation = compile(termOf(formula))));
  return evaluation(values);
}
