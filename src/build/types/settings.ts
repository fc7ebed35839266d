/** The source of src/config/settings.ts: the configuration as it is written (`ServerSettings`), and as a server gets it
 *  (`Config` and its parts). Both have every key of the schema. Not here: where the second differs from the first
 *  (completed.ts). @module */
import { configSchema, resolved, schemaAt, type SchemaNode } from '../../config/config-schema.ts';
import {
  accountLimits,
  consumed,
  filled,
  interfaces,
  notes,
  optionalGroups,
  otherDomains,
  ownTypes,
} from './completed.ts';
import { blockOf, commentOf, objectOf, typeOf } from './schema-type.ts';

const isPath = (node: SchemaNode): boolean => (node.anyOf ?? [node]).some(({ format }) => format === 'path');

function hasDefault(node: SchemaNode): boolean {
  const { properties, default: value } = resolved(node);
  return properties === undefined ? value !== undefined : Object.values(properties).some(hasDefault);
}

function completedTypeOf(key: string, node: SchemaNode): string {
  const own = ownTypes[key] ?? interfaces[key]?.name;
  if (own !== undefined) return own;
  if (key === 'accounts') return `AccountLimits & ${membersOf(key, node, (name) => !accountLimits.includes(name))}`;
  if (node.properties !== undefined) return membersOf(key, node);
  return node.$ref === '#/$defs/port' ? 'Port' : typeOf(node);
}

function membersOf(group: string, schema: SchemaNode, isWanted?: (name: string) => boolean): string {
  const { properties = {}, required = [] } = schema;
  const members = Object.entries(properties).flatMap(([name, written]) => {
    const [key, node] = [group === '' ? name : `${group}.${name}`, resolved(written)];
    if (consumed.includes(key) || isWanted?.(name) === false) return [];
    const description = [node.description, notes[key], isPath(node) && 'The path is absolute.'].filter(Boolean);
    const comment = commentOf({ ...node, description: description.join(' ') });
    const isSet =
      required.includes(name) || filled.includes(key) || (hasDefault(node) && !optionalGroups.includes(key));
    return `${comment}readonly ${name}${isSet ? '' : '?'}: ${completedTypeOf(key, node)};`;
  });
  return blockOf(members);
}

const interfaceOf = (name: string, about: string, members: string): string =>
  `${commentOf({ description: about }).replace(' */', '\n *  @public */')}export interface ${name} ${members}`;

function partOf([key, { name, about }]: readonly [string, { name: string; about: string }]): string {
  const node = schemaAt(key.endsWith('[]') ? [key.slice(0, -2), 0] : [key]) ?? {};
  return interfaceOf(name, about, membersOf(key, node));
}

// `createServer` serves one domain.
const programKeys = Object.fromEntries(
  Object.entries(configSchema.properties ?? {}).filter(([key]) => key !== 'domains' && key !== 'siblingServices'),
);

export const settingsSource = (): string => `import type { ChatEventType } from '../core/application/chat-event.ts';
import type { AccountLimits, ContactAddresses, PrivacyLimits, RoomLimits, RoomsConfig } from '../core/config/config.ts';
import type { Groups } from '../core/state/groups.ts';
import type { Endpoint } from '../runtime/dns/endpoint.ts';
import type { Limits } from '../runtime/limits.ts';
import type { ProxyProtocolOptions } from '../runtime/listeners/listener.ts';

/** The keys of the configuration file, as they are written. docs/reference/config.md has the allowed values. */
export interface ServerSettings ${objectOf({ ...configSchema, properties: programKeys })}

/** A port to listen on; 0 is any free one, false is none. */
export type Port = number | false;

/** How much is logged. */
export type LogLevel = ${typeOf(schemaAt(['logLevel']) ?? {})};

${interfaceOf(
  'Config extends OtherDomains',
  'Everything a server needs to know, complete and checked. `docs/reference/config.md` has a row for each key.',
  membersOf('', configSchema, (name) => !otherDomains.includes(name)),
)}

${interfaceOf(
  'OtherDomains',
  'The part of the configuration that is about other domains.',
  membersOf('', configSchema, (name) => otherDomains.includes(name)),
)}

${Object.entries(interfaces).map(partOf).join('\n\n')}`;
