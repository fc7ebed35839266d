/** Writes the parts of the reference that follow from the declarations of keys, operations, commands and events.
 *  `npm run reference` runs it, and test/system/docs/declared.test.ts fails while a page is out of date. @module */
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { reloadableKeys } from '../../src/server/reload.ts';
import { configTable } from './config-table.ts';
import { hookTable } from './modules.ts';
import { operationTable, scopeTable } from './operations.ts';

const root = join(import.meta.dirname, '..', '..');

async function printedHelp(command: string): Promise<string> {
  const words = [join(root, 'src/cli/main.ts'), ...command.split(' ').filter(Boolean), '--help'];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, words);
  if (stderr !== '') throw new Error(`waystate ${command} --help: ${stderr}`);
  return stdout;
}

const exitCodes = /^Exit codes:\n(?: .*\n)+/m;
const option = /^ {2}(--\S+(?: <\w+>)?) .*\n(?: {3,}\S.*\n)*/gm;
const unwrapped = (text: string): string => text.replaceAll(/\s+/g, ' ');
let commonHelp: Promise<string> | undefined;

/** The page has the exit codes once, and explains an option of `serve` only there. */
async function helpOf(command = ''): Promise<string> {
  let help = await printedHelp(command);
  const common = unwrapped(await (commonHelp ??= printedHelp('serve')));
  const isCommon = (text: string): boolean => common.includes(unwrapped(text));
  if (command !== '') help = help.replace(exitCodes, (text) => (isCommon(text) ? '' : text));
  if (command !== 'serve') help = help.replace(option, (text, flag) => (isCommon(text) ? `  ${flag}\n` : text));
  return `\`\`\`text\n${help.trim()}\n\`\`\``;
}

/** The text of a part, by the word in its marker: `<!-- help: serve -->` … `<!-- end -->`. */
const parts: Readonly<Record<string, (argument?: string) => string | Promise<string>>> = {
  keys: configTable,
  reloadable: () =>
    reloadableKeys
      .map((key) => `\`${key}\``)
      .join(', ')
      .replaceAll(/(.{1,119})(?: |$)/g, '$1\n')
      .trimEnd(),
  operations: operationTable,
  scopes: scopeTable,
  modules: hookTable,
  help: helpOf,
};

export const pathOf = (page: string): string => join(root, 'docs', 'reference', page);

/** A page of the reference with its generated parts made anew. */
export async function regenerated(page: string): Promise<string> {
  let text = readFileSync(pathOf(page), 'utf8');
  const markers = new RegExp(`(<!-- (${Object.keys(parts).join('|')})(?:: ([^>]+))? -->).*?<!-- end -->`, 'gs');
  const found = [...text.matchAll(markers)];
  if (found.length === 0) throw new Error(`${page} has no generated part`);
  const fresh = await Promise.all(found.map(([, , word = '', argument]) => parts[word]?.(argument)));
  for (const [index, [old, marker]] of found.entries())
    text = text.replace(old, () => `${marker}\n\n${fresh[index]}\n\n<!-- end -->`);
  return text;
}

if (process.argv[1] === import.meta.filename)
  for (const page of ['config.md', 'operations.md', 'backend.md', 'cli.md', 'modules.md'])
    writeFileSync(pathOf(page), await regenerated(page));
