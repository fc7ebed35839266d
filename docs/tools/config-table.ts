/** The table of all keys in docs/reference/config.md, made from the schema. Not here: who writes it (declared.ts).
 *  @module */
import { allowedText, configKeys, type SchemaNode } from '../../src/config/config-schema.ts';

/** The table, in Markdown.
 *  @example
 *  console.log(configTable()); // | Key | Default | Allowed | Meaning | … */
export function configTable(): string {
  const rows = [...configKeys].map(
    ([key, node]) => `| ${[`\`${key}\``, defaultText(node), allowedText(node), node.description ?? ''].join(' | ')} |`,
  );
  return ['| Key | Default | Allowed | Meaning |', '|---|---|---|---|', ...rows].join('\n');
}

function defaultText(node: SchemaNode): string {
  if (node.default === undefined) return '–';
  if (!Array.isArray(node.default) || node.default.length === 0) return `\`${JSON.stringify(node.default)}\``;
  const others = (node.items?.enum ?? []).filter((value) => !(node.default as unknown[]).includes(value));
  return others.length === 0 ? 'all' : `all but ${others.map((value) => `\`${String(value)}\``).join(', ')}`;
}
