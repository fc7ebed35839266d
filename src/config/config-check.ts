/** The checks of a configuration: each source against the schema, then the sources together. What a
 *  check finds becomes one ConfigError, the first in the order of the text. @module */
import { ConfigError, type Mistake, type Place } from './config-error.ts';
import { allowedText, configSchema, mayBeSecretAt, pathText, schemaAt } from './config-schema.ts';
import type { KeyPath, SchemaNode } from './config-schema.ts';
import type { ConfigSource, JsonObject } from './config-source.ts';
import { nearestKey } from './nearest-key.ts';
import { faultsOf, type Fault } from './schema-check.ts';

/** Checks one source.
 *  @param all the sources that it is combined with: a key that its groups need may stand in any of them
 *  @throws ConfigError `config-unknown-key`, `config-bad-value` or `config-conflict`. */
export function checkSource(source: ConfigSource, all: readonly ConfigSource[] = []): void {
  // Groups are merged, and a list replaces another.
  const isSetElsewhere = ({ kind, path, missing }: Fault): boolean => {
    const group = kind === 'needs another key' ? path.slice(0, -1) : path;
    if (missing === undefined || group.some((step) => typeof step === 'number')) return false;
    return all.some(({ value }) => valueAt(value, [...group, missing]) !== undefined);
  };
  refuseFirst(faultsOf(source.value, configSchema).filter((fault) => !isSetElsewhere(fault)), source, []);
  if (source.value['memory'] === true && source.value['data'] !== undefined) {
    conflict(source, ['memory'], `contradicts ${source.place(['data']).subject}`, 'Keep one of them.');
  }
}

/** Each fault costs a search through the text, so a file with very many has only its first ones compared. */
const mostFaults = 50;

/** Checks a source against a schema.
 *  @param root the key of the configuration whose value the source is, if it is not the whole configuration
 *  @throws ConfigError for the first mistake */
export function checkAgainst(source: ConfigSource, schema: SchemaNode, root: KeyPath = []): void {
  refuseFirst(faultsOf(source.value, schema), source, root);
}

function refuseFirst(faults: readonly Fault[], source: ConfigSource, root: KeyPath): void {
  const found = faults.slice(0, mostFaults).map((fault) => mistakeOf(fault, source, root));
  const [first] = found.sort(([, one], [, other]) => order(one) - order(other));
  if (first) throw new ConfigError({ ...first[0], key: keyIn(source, first[0].key) }, first[1]);
}

/** Reports that a key, right on its own, can't stand beside another. */
export function conflict(source: ConfigSource, path: KeyPath, problem: string, hint: string): never {
  const key = keyIn(source, pathText(path));
  throw new ConfigError({ code: 'config-conflict', key, problem, hint }, source.place(path, 'key'));
}

/** The source whose value of a key is in use. */
export const sourceOf = (sources: readonly ConfigSource[], path: KeyPath): ConfigSource | undefined =>
  sources.findLast(({ value }) => valueAt(value, path) !== undefined);

const keyIn = ({ root = [] }: ConfigSource, key: string): string => [pathText(root), key].filter(Boolean).join('.');

const order = (place: Place): number => (place.line ?? 0) * 1e6 + (place.column ?? 0);

function mistakeOf({ kind, path, missing = '' }: Fault, source: ConfigSource, root: KeyPath): [Mistake, Place] {
  const key = pathText(path);
  switch (kind) {
    case 'value': return repeatedEntry(path, source, root) ?? badValue(path, source, root);
    case 'lacks a key': return badValue(path, source, root, `lacks ${missing}`);
    case 'unknown key': return unknownKey(path, source);
    case 'name of a key': return [{ code: 'config-bad-value', key, problem: 'has an invalid name', allowed: 'a domain name such as example.org' }, source.place(path, 'key')];
    case 'needs another key': return [{ code: 'config-conflict', key, problem: `needs ${pathText([...path.slice(0, -1), missing])} too` }, source.place(path, 'key')];
  }
}

function unknownKey(path: KeyPath, source: ConfigSource): [Mistake, Place] {
  const key = pathText(path);
  const isDotted = String(path.at(-1)).includes('.');
  const suggestion = nearestKey(isDotted ? path.join('.') : key);
  const mistake: Mistake = { code: 'config-unknown-key', key, problem: 'is not a key', ...(suggestion && { suggestion }) };
  const hint = isDotted && suggestion?.includes('.') === true && `Nest it: ${nestedText(suggestion)}.`;
  return [{ ...mistake, ...(hint && { hint }) }, source.place(path, 'key')];
}

/** `ports.c2s` as `{ "ports": { "c2s": ... } }`. */
const nestedText = (key: string): string =>
  key.split('.').reduceRight((inner, name) => `{ "${name}": ${inner} }`, '...');

/** The mistake of a list that has an entry twice, at the second one. */
function repeatedEntry(path: KeyPath, source: ConfigSource, root: KeyPath): [Mistake, Place] | undefined {
  const list = valueAt(source.value, path);
  const node = schemaAt([...root, ...path]);
  if (!Array.isArray(list) || !(node?.anyOf ?? [node]).some((choice) => choice?.uniqueItems)) return undefined;
  const seen = new Set<unknown>();
  const index = list.findIndex((entry) => seen.size === seen.add(entry).size);
  if (index < 0) return undefined;
  const at = [...path, index];
  const problem = `is ${shownAt(at, source, root)}, which the list has already`;
  return [{ code: 'config-bad-value', key: pathText(at), problem, hint: 'Remove one of the two.' }, source.place(at)];
}

function badValue(
  path: KeyPath, source: ConfigSource, root: KeyPath, problem = `is ${shownAt(path, source, root)}`,
): [Mistake, Place] {
  const node = schemaAt([...root, ...path]);
  const allowed = node && { allowed: allowedText(node, source.none) };
  return [{ code: 'config-bad-value', key: pathText(path), problem, ...allowed }, source.place(path)];
}

const valueAt = (value: unknown, path: KeyPath): unknown =>
  path.reduce<unknown>((inner, step) => (inner as JsonObject | undefined)?.[step], value);

/** A value in a message; what may hold a secret is not shown. */
function shownAt(path: KeyPath, { value }: ConfigSource, root: KeyPath): string {
  return root.length === 0 && path.length > 0 && mayBeSecretAt(path) ? 'wrong' : shown(valueAt(value, path));
}

/** A value as the operator wrote it, no longer than a line. */
function shown(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
}
