/** All events of a machine, with formulas for what they bring. The fields are those that the machine's guards and
 *  updates read, so a new one needs no entry anywhere. Not here: when each can happen (resource.ts). @module */
import { operationOf } from '../../src/machine-formats/expression.ts';
import type { Expression } from '../../src/machine-formats/expression.ts';
import type { Table } from '../../src/machine-formats/table.ts';
import { Formula } from './formula.ts';
import type { Sort, Value } from './formula.ts';

/** An event whose fields may be formulas; an absent one is null. */
export type AnyEvent = { readonly type: string } & Readonly<Record<string, Value>>;

/** A field of an event, and a value of the kind that an expression compares it with or takes it for. */
type Use = readonly [field: string, like: unknown];

const variableIn = (expression: Expression): readonly string[] => {
  const { name, parts = [] } = operationOf(expression) ?? {};
  return name === 'var' ? String(parts[0]).split('.') : [];
};

/** @param like a value of the kind that is expected of the expression; undefined if any will do */
function usesIn(expression: Expression, like: unknown, context: Readonly<Record<string, unknown>>): readonly Use[] {
  const { name, parts = [] } = operationOf(expression) ?? {};
  const [of, field = '', inner] = variableIn(expression);
  if (name === 'var') return of === 'event' && field !== 'type' ? [[field, inner === undefined ? like : {}]] : [];
  const likeAt = (index: number): unknown => {
    if (name === '!' || (name === 'if' && index === 0)) return true;
    if (name === 'if' || name === 'and' || name === 'or') return like;
    if (name === 'object') return undefined;
    if (name !== '===' && name !== '!==' && name !== 'in') return 0;
    const other = parts[1 - index] ?? null;
    const [whose, key = ''] = variableIn(other);
    return whose === 'context' ? context[key] : operationOf(other) === undefined ? other : undefined;
  };
  return parts.flatMap((part, index) => usesIn(part, likeAt(index), context));
}

function usesOf({ cells, guards, updates, context }: Table, type: string): readonly Use[] {
  const initial = context as Readonly<Record<string, unknown>>;
  const branches = Object.values(cells).flatMap((row) => row[type] ?? []);
  const names = new Set(
    branches.flatMap(({ guard, do: deeds }) => [
      guard,
      ...deeds.flatMap((deed) => ('update' in deed ? deed.update : [])),
    ]),
  );
  const used = <T>(all: Readonly<Record<string, T>>): T[] =>
    Object.entries(all).flatMap(([name, each]) => (names.has(name) ? [each] : []));
  // To be stored where false has been is no comparison with false.
  const likeOf = (key: string): unknown => initial[key] === false || initial[key];
  return [
    ...used(guards).flatMap((guard) => usesIn(guard, true, initial)),
    ...used(updates).flatMap((update) =>
      Object.entries(update).flatMap(([key, value]) => usesIn(value, likeOf(key), initial)),
    ),
  ];
}

/** Values that together stand for all that a field can have. */
function valuesOf(field: string, likes: readonly unknown[], examples: readonly unknown[]): readonly Value[] {
  const known = [...likes, ...examples].flat().filter((each) => each !== null && each !== undefined);
  const texts = known.filter((each) => typeof each === 'string');
  if (texts.length > 0) return [...new Set([...texts, '', 'any other text']), null];
  const kinds = known.map((each) => typeof each);
  if (kinds.length === 0 || kinds.includes('object')) return [new Formula(`event.${field}`, 'Object')];
  const sort: Sort = kinds.includes('number') ? 'Int' : 'Bool';
  // Only these comparisons tell an absent field from every value.
  const absent = likes.includes(null) || likes.includes(false) ? [null] : [];
  return [new Formula(`event.${field}`, sort), ...absent];
}

/** Events that together stand for every event of a type.
 *  @param alphabet the catalogue's examples
 *  @example
 *  eventsOf(tableOf(presence), presence.alphabet, 'presence.available'); // with any priority, and without one */
export function eventsOf(table: Table, alphabet: readonly AnyEvent[], type: string): readonly AnyEvent[] {
  const uses = usesOf(table, type);
  const examples = alphabet.filter((event) => event.type === type);
  const fields = new Set([...uses.map(([field]) => field), ...examples.flatMap((event) => Object.keys(event))]);
  fields.delete('type');
  let events: readonly AnyEvent[] = [{ type }];
  for (const field of fields) {
    const likes = uses.filter(([name]) => name === field).map(([, like]) => like);
    const values = valuesOf(
      field,
      likes,
      examples.map((event) => event[field]),
    );
    events = events.flatMap((event) => values.map((value) => ({ ...event, [field]: value })));
  }
  return events;
}

/** The variables in some events, with their sorts in SMT-LIB. */
export const variablesIn = (events: readonly AnyEvent[]): Readonly<Record<string, string>> =>
  Object.fromEntries(
    events
      .flatMap((event) => Object.values(event))
      .flatMap((value) => (value instanceof Formula ? [[value.text, value.sort === 'Int' ? 'Int' : 'Bool']] : [])),
  );
