/** Whether a formula can still hold when only some of its variables are known, and those only in part: what can't be
 *  need not be looked at. The solver would find out the same, later. @module */
import { conjunctsOf, termOf } from './terms.ts';
import type { Term } from './terms.ts';

/** By variable, the values that it can have. */
export type Known = ReadonlyMap<string, readonly string[]>;

/** Undefined when it depends on what isn't known. */
type Truth = boolean | undefined;
type Asked = (known: Known) => Truth;

/** Reads a formula, so that it can be asked many times.
 *  @returns whether it can hold, as far as it is about the variable that has become known last
 *  @example
 *  const canHold = partly('(=> (= session session.ended) (= route route.closed))');
 *  canHold(
 *    new Map([
 *      ['session', ['session.ended']],
 *      ['route', ['route.open', 'route.detached']],
 *    ]),
 *    'route',
 *  ); // false */
export function partly(formula: string): (known: Known, last: string) => boolean {
  const conjuncts = conjunctsOf(termOf(formula));
  const byVariable = new Map<string, readonly Asked[]>();
  return (known, last) => {
    const asked = byVariable.getOrInsertComputed(last, () =>
      conjuncts.filter((term) => mentions(term, last)).map(compiled),
    );
    return asked.every((ask) => ask(known) !== false);
  };
}

const mentions = (term: Term, variable: string): boolean =>
  typeof term === 'string' ? term === variable : term.some((part) => mentions(part, variable));

function compiled(term: Term): Asked {
  if (typeof term === 'string') return oneOf(term, 'true');
  const [operator, ...parts] = term;
  const [first = '', second = ''] = parts;
  switch (operator) {
    case 'and':
      return both(parts.map(compiled));
    case 'or':
      return amongSome(parts) ?? not(both(parts.map((part) => not(compiled(part)))));
    case 'not':
      return not(compiled(first));
    case '=>':
      return not(both([compiled(first), not(compiled(second))]));
    case '=':
      return typeof first === 'string' && typeof second === 'string'
        ? oneOf(first, second)
        : same(compiled(first), compiled(second));
    default:
      return () => undefined;
  }
}

function oneOf(variable: string, ...wanted: readonly string[]): Asked {
  if (variable === 'true' || variable === 'false') return () => wanted.includes(variable);
  return (known) => {
    const values = known.get(variable);
    if (values === undefined) return undefined;
    return values.every((value) => wanted.includes(value))
      ? true
      : values.some((value) => wanted.includes(value))
        ? undefined
        : false;
  };
}

/** That one variable has one of several values is known when all that it can have are among them, though none alone
 *  is. */
function amongSome(parts: readonly Term[]): Asked | undefined {
  const [variable] = parts.map((part) => part[1]);
  const values = parts.flatMap(([operator, name, value]) =>
    operator === '=' && name === variable && typeof value === 'string' ? [value] : [],
  );
  return typeof variable === 'string' && values.length === parts.length ? oneOf(variable, ...values) : undefined;
}

const opposite = (truth: Truth): Truth => (truth === undefined ? undefined : !truth);
const not =
  (asked: Asked): Asked =>
  (known) =>
    opposite(asked(known));
const same =
  (one: Asked, other: Asked): Asked =>
  (known) => {
    const [a, b] = [one(known), other(known)];
    return a === undefined || b === undefined ? undefined : a === b;
  };
const both =
  (all: readonly Asked[]): Asked =>
  (known) => {
    let truth: Truth = true;
    for (const asked of all) {
      const each = asked(known);
      if (each === false) return false;
      if (each === undefined) truth = undefined;
    }
    return truth;
  };
