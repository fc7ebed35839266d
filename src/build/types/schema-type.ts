/** A JSON Schema as the source of a TypeScript type, with its descriptions as doc comments. @module */
import { resolved, type SchemaNode } from '../../config/config-schema.ts';

/** The type of the values that a schema allows. */
export function typeOf(written: SchemaNode): string {
  const node = resolved(written);
  const { anyOf, type, items = {} } = node;
  if (anyOf !== undefined) return anyOf.map(typeOf).join(' | ');
  if (typeof type === 'object') return type.map((each) => typeOf({ ...node, type: each })).join(' | ');
  const values = node.enum ?? (node.const === undefined ? undefined : [node.const]);
  if (values !== undefined) return values.map(literalOf).join(' | ');
  if (type === 'array') return listOf(items);
  if (type === 'object') return objectOf(node);
  return type === 'integer' ? 'number' : (type ?? 'unknown');
}

const literalOf = (value: unknown): string =>
  typeof value === 'string' ? `'${value.replaceAll(/['\\]/g, '\\$&')}'` : JSON.stringify(value);

function listOf(items: SchemaNode): string {
  const type = typeOf(items);
  // The members of an object are indented, so this finds only a union or a list at the top.
  return /^(\S.* \| |readonly )/m.test(type) ? `readonly (${type})[]` : `readonly ${type}[]`;
}

export function objectOf({ properties, required = [], additionalProperties }: SchemaNode): string {
  if (properties === undefined) {
    const entry = typeof additionalProperties === 'object' ? typeOf(additionalProperties) : 'unknown';
    return `Readonly<Record<string, ${entry}>>`;
  }
  const members = Object.entries(properties)
    .filter(([name]) => name !== '$schema')
    .map(([name, node]) => {
      const member = required.includes(name) ? `${name}: ${typeOf(node)}` : `${name}?: ${typeOf(node)} | undefined`;
      return `${commentOf(resolved(node))}readonly ${member};`;
    });
  return blockOf(members);
}

/** Members in braces. The build has no formatter where development dependencies are left out. */
export const blockOf = (members: readonly string[]): string => `{\n${members.join('\n').replaceAll(/^/gm, '  ')}\n}`;

export function commentOf({ description = '', default: usual }: SchemaNode): string {
  const text = [description, usual === undefined ? '' : `Default: \`${JSON.stringify(usual)}\`.`].join(' ').trim();
  // TypeDoc takes a bare @ for a tag, and braces for a link.
  const escaped = text.replaceAll(/`[^`]*`|[@{}]/g, (found) => (found.length > 1 ? found : `\\${found}`));
  const lines = escaped.match(/\S.{0,96}(?=\s|$)|\S+/g);
  return lines === null ? '' : `/** ${lines.join('\n *  ')} */\n`;
}
