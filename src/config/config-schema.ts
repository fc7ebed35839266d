/** The schema of the configuration, read as a list of keys. Everything that is said about a key (its
 *  default, what it allows, what it is for) is said once, in config.schema.json, and taken from here
 *  by the checks, the help of the command line and the reference page. @module */
import { urlText } from '../stores/postgres/url.ts';
import { printable } from '../support/printable.ts';
import schema from './config.schema.json' with { type: 'json' };
import { delayDefaults } from './delay-defaults.ts';

/** The part of JSON Schema that config.schema.json uses. */
export interface SchemaNode {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly uniqueItems?: boolean;
  readonly items?: SchemaNode;
  readonly anyOf?: readonly SchemaNode[];
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly required?: readonly string[];
  /** Keys that can't stand without others. */
  readonly dependentRequired?: Readonly<Record<string, readonly string[]>>;
  readonly propertyNames?: SchemaNode;
  /** What an object of any names has under each of them. */
  readonly additionalProperties?: boolean | SchemaNode;
  readonly default?: unknown;
  readonly examples?: readonly unknown[];
  readonly description?: string;
  /** The value is a secret, or may be one by mistake: no message or log has it, and forms hide it. */
  readonly writeOnly?: boolean;
}

/** The path of a value in the configuration. */
export type KeyPath = readonly (string | number)[];

/** The document itself. */
export const configSchema: SchemaNode = withDelays(schema as SchemaNode, []);

function withDelays(node: SchemaNode, path: readonly string[]): SchemaNode {
  const delay = delayDefaults[path.join('.')];
  if (node.properties === undefined) return delay === undefined ? node : { ...node, default: delay };
  const members = Object.entries(node.properties).map(([name, child]) => [name, withDelays(child, [...path, name])]);
  return { ...node, properties: Object.fromEntries(members) };
}

const definitions: Readonly<Record<string, SchemaNode>> = schema.$defs;

/** A node with what it refers to. */
export const resolved = (node: SchemaNode): SchemaNode => {
  const definition = node.$ref && definitions[node.$ref.slice('#/$defs/'.length)];
  return definition ? { ...definition, ...node } : node;
};

/** Each key that holds a value, in the order of the schema; groups such as `limits` are left out. */
export const configKeys: ReadonlyMap<string, SchemaNode> = new Map(leaves(configSchema, []));

function leaves(node: SchemaNode, path: readonly string[]): [string, SchemaNode][] {
  const inside = Object.entries(node.properties ?? {}).flatMap(([name, child]) => leaves(child, [...path, name]));
  // A key such as `store` is a value or a group.
  return node.properties === undefined || Array.isArray(node.type) ? [[path.join('.'), resolved(node)], ...inside] : inside;
}

/** The defaults that a node of the schema has, in the shape of its values. */
type DefaultsOf<Node> = Node extends { readonly default: infer Value }
  ? Value
  : Node extends { readonly properties: infer Members }
    ? { readonly [Name in keyof Members as Members[Name] extends Defaulted ? Name : never]: DefaultsOf<Members[Name]> }
    : never;
type Defaulted = { readonly default: unknown } | { readonly properties: unknown };

/** The default of each key, such as `defaults.auth.tokenDays`. Its
 *  type is left out of the published declarations, which would otherwise import the JSON file.
 *  @internal */
export const defaults = defaultsOf(configSchema) as DefaultsOf<typeof schema>;

function defaultsOf({ properties, default: value }: SchemaNode): unknown {
  if (properties === undefined) return value;
  const members = Object.entries(properties).map(([name, node]) => [name, defaultsOf(resolved(node))] as const);
  const present = members.filter(([, inner]) => inner !== undefined);
  return present.length === 0 ? undefined : Object.fromEntries(present);
}

/** Whether a value that is written at a path may have a secret: it is at, below or around a key with `writeOnly`. */
export const mayBeSecretAt = (path: KeyPath): boolean =>
  hasSecret(schemaAt(path) ?? {}) || path.some((_, end) => schemaAt(path.slice(0, end))?.writeOnly === true);

const hasSecret = ({ writeOnly, properties = {}, items }: SchemaNode): boolean =>
  writeOnly === true || [...Object.values(properties), ...(items ? [items] : [])].some(hasSecret);

/** The keys of the objects that a list or a table holds, such as `components[].domain`. */
export const innerKeys: readonly string[] = [...configKeys].flatMap(([key, node]) => {
  const entry = objectIn(node.items ?? entryOf(node));
  return Object.keys(entry?.properties ?? {}).map((name) => `${key}[].${name}`);
});

/** What the schema says about the value at a path; undefined where no such value can be. */
export function schemaAt(path: KeyPath): SchemaNode | undefined {
  let node: SchemaNode | undefined = configSchema;
  for (const step of path) {
    const next: SchemaNode | undefined = typeof step === 'number' ? itemsOf(node) : memberOf(node, step);
    if (next === undefined) return undefined;
    node = resolved(next);
  }
  return node;
}

const itemsOf = (node: SchemaNode): SchemaNode | undefined =>
  node.items ?? node.anyOf?.find((choice) => choice.items)?.items;

function memberOf(node: SchemaNode, name: string): SchemaNode | undefined {
  const named = [node, objectIn(node)].find((each) => Object.hasOwn(each?.properties ?? {}, name));
  return named?.properties?.[name] ?? (node.anyOf ?? [node]).map(entryOf).find(Boolean);
}

function entryOf({ additionalProperties }: SchemaNode): SchemaNode | undefined {
  return typeof additionalProperties === 'object' ? additionalProperties : undefined;
}

/** The object among what a node allows. */
function objectIn(node: SchemaNode | undefined): SchemaNode | undefined {
  return node?.anyOf?.find((choice) => choice.properties) ?? node;
}

/** A path as it is written in messages and in the reference: `auth.mechanisms[1]`, `s2s.targets["s2.test"]`. */
export const pathText = (path: KeyPath): string => path.reduce<string>((text, step) => {
  if (typeof step === 'number') return `${text}[${step}]`;
  const name = step.length > 80 ? `${step.slice(0, 77)}...` : step;
  if (text !== '' && /[^\w$]/.test(step)) return `${text}[${JSON.stringify(name)}]`;
  return text ? `${text}.${name}` : printable(name);
}, '');

const formats: Readonly<Record<string, string>> = {
  language: 'a language tag such as en or pt-BR',
  domainpart: 'a domain name such as example.org',
  account: 'an account such as juliet@example.org',
  member: 'an account such as juliet@example.org or @all',
  address: 'an IP address or localhost',
  subnet: 'an IP address, or a network such as 10.0.0.0/8',
  loopback: 'a loopback address such as 127.0.0.1',
  hostname: 'the host name or the IP address of a server',
  target: 'an address such as 127.0.0.3:5269',
  origin: 'an origin such as https://example.org',
  path: 'a path (in JSON, write each backslash twice)',
  postgres: urlText,
  nats: 'a URL such as nats://127.0.0.1:4222 or tls://nats.example.org',
  node: 'a name of up to 63 letters, digits, hyphens and underscores',
  website: 'an address such as https://example.org/files',
  uri: 'a URI such as mailto:admin@example.org or xmpp:admin@example.org',
  websocket: 'an address such as wss://example.org/xmpp-websocket',
};

/** What a key allows, in words that fit after "it must be".
 *  @param none how the value `false` of a port is written: `false` in a file, `off` in an option. */
export function allowedText(node: SchemaNode, none = 'false'): string {
  if (node.anyOf) return node.anyOf.map((choice) => allowedText(choice, none)).join(', or ');
  if (typeof node.type === 'object') return node.type.map((type) => allowedText({ ...node, type }, none)).join(', or ');
  if (node.enum) return node.enum.length > 1 ? `one of ${node.enum.join(', ')}` : String(node.enum[0]);
  if (node.const === false) return none;
  if (node.type === 'boolean') return 'true or false';
  if (node.type === 'integer') return `a whole number from ${node.minimum ?? 0} to ${node.maximum ?? 'any'}`;
  if (node.items) return `${shapeOf(node)}, each entry ${allowedText(node.items)}`;
  const entry = entryOf(node);
  if (entry) return `an object with, for each ${node.propertyNames?.format === 'domainpart' ? 'domain' : 'name'}, ${allowedText(entry)}`;
  if (node.required && node.properties) return `an object with ${Object.keys(node.properties).join(', ')}`;
  if (node.type === 'object') return 'an object';
  return formats[node.format ?? ''] ?? lengthOf(node);
}

const lengthOf = ({ minLength = 1 }: SchemaNode): string => (minLength > 1 ? `a text of at least ${minLength} characters` : 'a non-empty text');

const shapeOf = ({ minItems, uniqueItems }: SchemaNode): string =>
  `a ${minItems ? 'non-empty ' : ''}list${uniqueItems ? ' without duplicates' : ''}`;

/** The first sentence of what a key is for. */
export const summary = (node: SchemaNode): string => /^.*?\.(?= [A-Z]|$)/.exec(node.description ?? '')?.[0] ?? '';
