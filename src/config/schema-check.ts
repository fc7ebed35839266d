/** Validates a value against the schema of the configuration, by the part of JSON Schema that config.schema.json uses.
 *  A validator of all of it took a fifth of the time that a server needs to start, and 15 MB. A test compares the two.
 *  Not here: in which words a fault is told (config-check.ts). @module */
import { isIP } from 'node:net';
import { parseOwnBare, prepareDomainpart } from '../core/stanzas/jid.ts';
import { isLoopback } from '../runtime/address.ts';
import { readSubnet } from '../runtime/listeners/proxies.ts';
import { readUrl } from '../stores/postgres/url.ts';
import { resolved, type KeyPath, type SchemaNode } from './config-schema.ts';
import { isHostname, readTarget } from './target.ts';

/** A violation of the schema, and its place. */
export interface Fault {
  readonly kind: 'value' | 'unknown key' | 'name of a key' | 'lacks a key' | 'needs another key';
  readonly path: KeyPath;
  /** The key that is missing. */
  readonly missing?: string;
}

/** The check for each string format.
 *  @internal */
export const formats: Readonly<Record<string, (text: string) => boolean>> = {
  hostname: (text) => isIP(text) !== 0 || isHostname(text),
  target: (text) => readTarget(text) !== undefined,
  loopback: (text) => (text === 'localhost' || isIP(text) !== 0) && isLoopback(text),
  address: (text) => text === 'localhost' || isIP(text) !== 0,
  subnet: (text) => readSubnet(text) !== undefined,
  origin: (text) => URL.parse(text)?.origin === text,
  websocket: (text) => /^wss?:$/.test(URL.parse(text)?.protocol ?? ''),
  website: (text) => /^https?:$/.test(URL.parse(text)?.protocol ?? '') && !/[?#]/.test(text),
  postgres: (text) => readUrl(text) !== undefined,
  nats: (text) => /^(nats|tls):\/\/[^/?#\s]+\/?$/.test(text) && URL.canParse(text),
  node: (text) => /^[\w-]{1,63}$/.test(text),
  uri: (text) => /^[a-z][a-z0-9+.-]*:[^\s<>"]+$/i.test(text),
  path: (text) => !/\p{Cc}|^$/u.test(text),
  language: (text) => /^[a-z]{2,3}(-[a-z\d]{1,8}){0,6}$/i.test(text),
  domainpart: (text) => prepareDomainpart(text) !== undefined,
  account: (text) => parseOwnBare(text)?.includes('@') === true,
  member: (text) => text === '@all' || parseOwnBare(text)?.includes('@') === true,
};

/** Everything that is wrong with a value; nothing when it is allowed.
 *  @example
 *  faultsOf({ c2s: 70_000 }, { properties: { c2s: { type: 'integer', maximum: 65_535 } } }); // [{ kind: 'value', path: ['c2s'] }] */
export function faultsOf(value: unknown, written: SchemaNode, path: KeyPath = []): readonly Fault[] {
  const node = resolved(written);
  if (node.anyOf !== undefined) return faultsOfChoices(value, node.anyOf, path);
  const own: readonly Fault[] = isAllowed(value, node) ? [] : [{ kind: 'value', path }];
  if (Array.isArray(value))
    return [
      ...own,
      ...value.flatMap((item, index) => (node.items ? faultsOf(item, node.items, [...path, index]) : [])),
    ];
  return isObject(value) ? [...own, ...faultsInside(value, node, path)] : own;
}

/** Where an object is allowed beside a text, what is wrong inside it says more than that it is no text. */
function faultsOfChoices(value: unknown, choices: readonly SchemaNode[], path: KeyPath): readonly Fault[] {
  const found = choices.map((choice) => faultsOf(value, choice, path));
  if (found.some((faults) => faults.length === 0)) return [];
  const inside = found.flat().filter((fault) => fault.kind !== 'value' || fault.path.length > path.length);
  return inside.length > 0 ? inside : [{ kind: 'value', path }];
}

function faultsInside(value: Readonly<Record<string, unknown>>, node: SchemaNode, path: KeyPath): readonly Fault[] {
  const {
    properties = {},
    additionalProperties: others = true,
    propertyNames,
    required = [],
    dependentRequired = {},
  } = node;
  const keys = Object.keys(value).filter((key) => value[key] !== undefined);
  const lacks = (key: string): boolean => !keys.includes(key);
  const at = (key: string): KeyPath => [...path, key];
  const strange = keys.filter((key) => !Object.hasOwn(properties, key));
  return [
    ...required.filter(lacks).map((missing) => ({ kind: 'lacks a key', path, missing }) as const),
    ...keys
      .filter((key) => propertyNames && !isAllowed(key, propertyNames))
      .map((key) => ({ kind: 'name of a key', path: at(key) }) as const),
    ...strange.flatMap((key) =>
      others === false
        ? [{ kind: 'unknown key', path: at(key) } as const]
        : others === true
          ? []
          : faultsOf(value[key], others, at(key)),
    ),
    ...Object.entries(properties).flatMap(([key, property]) =>
      lacks(key) ? [] : faultsOf(value[key], property, at(key)),
    ),
    ...Object.entries(dependentRequired).flatMap(([key, needed]) =>
      lacks(key)
        ? []
        : needed.filter(lacks).map((missing) => ({ kind: 'needs another key', path: at(key), missing }) as const),
    ),
  ];
}

/** Whether a value meets the schema, without regard to its members. */
function isAllowed(value: unknown, node: SchemaNode): boolean {
  if (typeof node.type === 'object') return node.type.some((type) => isAllowed(value, { ...node, type }));
  if (node.type !== undefined && node.type !== typeOf(value) && !(node.type === 'integer' && Number.isInteger(value)))
    return false;
  if (node.enum !== undefined && !node.enum.includes(value)) return false;
  if (node.const !== undefined && node.const !== value) return false;
  if (typeof value === 'number') return value >= (node.minimum ?? -Infinity) && value <= (node.maximum ?? Infinity);
  if (typeof value === 'string')
    return (
      value.length >= (node.minLength ?? 0) && (node.format === undefined || formats[node.format]?.(value) === true)
    );
  if (!Array.isArray(value)) return true;
  const different = node.uniqueItems ? new Set(value.map((item) => JSON.stringify(item))).size : value.length;
  return (
    value.length >= (node.minItems ?? 0) && value.length <= (node.maxItems ?? Infinity) && different === value.length
  );
}

const typeOf = (value: unknown): string => (value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value);
const isObject = (value: unknown): value is Readonly<Record<string, unknown>> => typeOf(value) === 'object';
