/** The members of inputs and outputs as people read them, in forms and in a terminal. @module */
import type { Operation } from './operation.ts';
import type { Schema } from '../calls/schema.ts';

/** A member of an object's schema. */
export interface Member {
  readonly name: string;
  readonly schema: Schema<unknown>;
  readonly isRequired: boolean;
}

export const membersOf = ({ properties = {}, required = [] }: Schema<unknown>): readonly Member[] =>
  Object.entries(properties).map(([name, schema]) => ({ name, schema, isRequired: required.includes(name) }));

/** Whether a member is a list of objects. */
export const isEntryList = ({ schema }: Member): boolean => schema.items?.type === 'object';

/** Whether the console and clients offer an operation. */
export const hasForm = ({ scope, input }: Operation): boolean =>
  scope === undefined && !membersOf(input).some(isEntryList);

/** The words of a name: `last login` for `lastLogin`, `disabled` for `isDisabled`. */
export const wordsOf = (name: string): string =>
  name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`).replace(/^is /, '');

export const labelOf = (name: string): string => wordsOf(name).replace(/^./, (letter) => letter.toUpperCase());

/** Any value of an output, on one line unless its texts have several. */
export function textOf(value: unknown): string {
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  if (typeof value === 'string' || typeof value === 'number') return String(value);
  if (Array.isArray(value)) return value.map(textOf).join('; ');
  return entriesOf(value)
    .map(([name, member]) => `${wordsOf(name)}: ${textOf(member)}`)
    .join(', ');
}

/** The members of an object that have a value. */
export const entriesOf = (value: unknown): readonly (readonly [string, unknown])[] =>
  Object.entries(value ?? {}).filter(([, member]) => member !== undefined);

/** The value that a typed text stands for. What is no such value stays a text, and `perform` refuses it. */
export function valueOf(text: string, { type }: Schema<unknown>): unknown {
  if (type === 'integer') return /^\s*-?\d+\s*$/.test(text) ? Number(text) : text;
  if (type === 'boolean' && ['1', 'true', '0', 'false'].includes(text)) return text === '1' || text === 'true';
  return type === 'object' ? jsonIn(text) : text;
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
