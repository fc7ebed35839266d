/** A formula of SMT-LIB in its parts, and as people write one. Not here: what it is about (theorems.ts). @module */

/** A name or a number, or an operator with its parts. */
export type Term = string | readonly Term[];

/** Reads a formula.
 *  @example
 *  termOf('(not routed)'); // ['not', 'routed'] */
export function termOf(formula: string): Term {
  const tokens = formula.match(/[()]|[^\s()]+/g) ?? [];
  let at = 0;
  const next = (): Term => {
    const token = tokens[at++] ?? '';
    if (token !== '(') return token;
    const parts: Term[] = [];
    while (at < tokens.length && tokens[at] !== ')') parts.push(next());
    at += 1;
    return parts;
  };
  return next();
}

/** What must hold each for itself. */
export const conjunctsOf = (term: Term): readonly Term[] =>
  typeof term !== 'string' && term[0] === 'and' ? term.slice(1).flatMap(conjunctsOf) : [term];

/** Writes a formula in SMT-LIB again. */
export const textOfTerm = (term: Term): string =>
  typeof term === 'string' ? term : `(${term.map(textOfTerm).join(' ')})`;

const signs: Readonly<Record<string, string>> = {
  and: '∧',
  or: '∨',
  '=>': '→',
  '=': '=',
  distinct: '≠',
  '>=': '≥',
  '<=': '≤',
};

/** Writes a formula as people do.
 *  @example
 *  readable('(=> (or (= route route.open) (= ' + 'route route.detached)) routed)'); // 'route ∈ {open, detached} → routed' */
export const readable = (formula: string): string => written(termOf(formula));

function written(term: Term): string {
  if (typeof term === 'string') return term;
  const [operator, ...parts] = term;
  const states = statesIn(term);
  if (states !== undefined)
    return states.names.length === 1
      ? `${states.machine} = ${states.names[0]}`
      : `${states.machine} ∈ {${states.names.join(', ')}}`;
  const [first = '', second = '', third = ''] = parts;
  if (operator === 'not') return `¬${inner(first)}`;
  if (operator === 'ite') return `if ${written(first)} then ${written(second)} else ${written(third)}`;
  const isLogic = isLogical(term);
  return parts
    .map((part) => (isLogic && !isLogical(part) ? written(part) : inner(part)))
    .join(` ${signs[String(operator)] ?? String(operator)} `);
}

const inner = (term: Term): string => (typeof term === 'string' ? term : `(${written(term)})`);
const isLogical = (term: Term): boolean =>
  typeof term !== 'string' && ['and', 'or', '=>'].includes(String(term[0])) && statesIn(term) === undefined;

/** That a machine is in one of some states: `(= route route.open)`, or several of these. */
function statesIn(term: Term): { readonly machine: string; readonly names: readonly string[] } | undefined {
  if (typeof term === 'string') return undefined;
  const [operator, first = '', second = ''] = term;
  if (operator === '=')
    return typeof first === 'string' && typeof second === 'string' && second.startsWith(`${first}.`)
      ? { machine: first, names: [second.slice(first.length + 1)] }
      : undefined;
  if (operator !== 'or') return undefined;
  const all = term.slice(1).map(statesIn);
  const machine = all[0]?.machine;
  return machine !== undefined && all.every((each) => each?.machine === machine)
    ? { machine, names: all.flatMap((each) => each?.names ?? []) }
    : undefined;
}
