/** The code in the pages is what it is called: a block that names a file is an excerpt of it, word for word; TypeScript and
 *  JavaScript compile under the project's own strict options, JSON is JSON, a configuration is one that the server takes, XML is
 *  well-formed, and a command is one that there is. @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'jsonc-parser';
import type { ParseError } from 'jsonc-parser';
import { SaxesParser } from 'saxes';
import { describe, expect, test } from 'vitest';
import { checkSource } from '../../../src/config/config-check.ts';
import { fileSource } from '../../../src/config/config-source.ts';
import { commandsIn, faultOf } from './commands.ts';
import { faultsIn } from './compiled.ts';
import { codeBlocks, pages, root } from './pages.ts';
import type { CodeBlock } from './pages.ts';

/** What is not checked here, and why. */
const unchecked: Readonly<Record<string, string>> = {
  text: 'what a program prints, or a picture in letters',
  diff: 'applied to a copy of the checkout (change-a-machine.full.test.ts)',
  mermaid: 'made from a machine by docs/tools/generate.ts, and compared with it (generate.test.ts)',
};

/** What is wrong with a block, by its language; compiled ones are looked at together. */
const faultsOf: Readonly<Record<string, (code: string) => readonly string[]>> = {
  json: jsonFaults,
  // In the pages JSON with comments is a configuration.
  jsonc: configFaults,
  xml: xmlFaults,
  sh: commandFaults,
  '': commandFaults,
  // A job for somebody's CI: what is not ours in it, nobody here knows.
  ini: unitFaults,
};
const compiles = ['ts', 'js'];

const nameOf = ({ page, line }: CodeBlock): string => `${page}:${line}`;
const named = codeBlocks.map((block) => ({ name: nameOf(block), ...block }));

/** Where a block is compiled: beside nothing, so that it must import what it needs. */
const fileOf = (block: CodeBlock): string => `${nameOf(block).replaceAll(/[/:]/g, '_')}.${block.language}`;

describe('docs: code', () => {
  test('every language is checked, or excused', () => {
    // test/system/examples/jvm.long.test.ts compiles the Java.
    const known = [...Object.keys(faultsOf), ...compiles, 'python', 'java', ...Object.keys(unchecked)];
    expect(named.filter(({ language }) => !known.includes(language)).map(({ name, language }) => `${name}: ${language}`)).toEqual([]);
  });

  const isExcerpt = ({ language, note }: CodeBlock): boolean =>
    language === 'python' || (compiles.includes(language) && note !== '');

  test.each(named.filter(isExcerpt))('$name is what $note says', ({ note, code }) => {
    expect(readFileSync(join(root, note), 'utf8')).toContain(code);
  });

  test('every other block of TypeScript or JavaScript compiles', async () => {
    const own = codeBlocks.filter(({ language, note }) => compiles.includes(language) && note === '');
    expect(await faultsIn(new Map(own.map((block) => [fileOf(block), block.code])))).toEqual([]);
    expect(own.length).toBeGreaterThan(3);
  });

  test('a block that misuses the package is found out', async () => {
    const code = "import { parseJid } from 'waystate/core';\nparseJid(7);\n";
    expect(await faultsIn(new Map(['a.ts', 'b.js'].map((name) => [name, code])))).toEqual([
      expect.stringMatching(/a\.ts\(2,\d+\): .*'number' is not assignable/),
      expect.stringMatching(/b\.js\(2,\d+\): .*'number' is not assignable/),
    ]);
  });

  test.each(named.filter(({ language }) => language in faultsOf))('$name is sound ($language)', ({ language, code }) => {
    expect(faultsOf[language]?.(code)).toEqual([]);
  });

  test.each(pages)('$path: every command in its sentences is one', ({ text }) => {
    const spans = [...text.replace(/^```[\s\S]*?^```$/gm, '').matchAll(/`((?:npm|npx|node|waystate) [a-z-][^`\n]*)`/g)].map(([, command = '']) => command);
    expect(spans.flatMap(commandFaults)).toEqual([]);
  });

  test.each<[string, string, string, string]>([
    ['json', 'JSON with a comma too many', '{"a": 1,}', 'the text is not JSON'],
    ['jsonc', 'a configuration with a key that there is not', '{"domian": "capulet.lit"}', 'domian is not a key'],
    ['xml', 'a stanza that is not closed', '<message><body>Ay me!</message>', 'unexpected close tag'],
    ['sh', 'a script that there is not', 'npm run wherefore', 'there is no script wherefore'],
    ['sh', 'an option that a script does not have', 'npm run properties -- --onyl x', 'properties/commands/run.ts has no option --onyl'],
    ['sh', 'an option without --', 'npm start --memory', 'npm keeps --memory for itself; -- belongs before it'],
    ['sh', 'a command that waystate does not have', 'waystate account rename juliet@capulet.lit', 'waystate account has no command rename'],
    ['sh', 'an option that waystate does not have', 'npm start -- --port 5222', 'waystate serve has no option --port'],
    ['sh', 'a file that there is not', 'cd waystate && node docs/tools/generate.js', 'there is no file docs/tools/generate.js'],
    ['sh', 'a program that nobody knows', 'wget -q romeo', 'wget is not known here'],
  ])('%s: %s is found out', (language, _what, code, fault) => {
    expect(faultsOf[language]?.(code).join()).toContain(fault);
  });
});

/** One value, or one on each line. */
function jsonFaults(code: string): readonly string[] {
  const isJson = (text: string): boolean => {
    const errors: ParseError[] = [];
    parse(text, errors, { disallowComments: true });
    return errors.length === 0;
  };
  return isJson(code) || code.trim().split('\n').every(isJson) ? [] : ['the text is not JSON'];
}

function configFaults(code: string): readonly string[] {
  try {
    checkSource(fileSource(code, 'the block'));
    return [];
  } catch (error) {
    return [(error as Error).message];
  }
}

/** Any number of elements: a stream is cut where it pleases the page. */
function xmlFaults(code: string): readonly string[] {
  const faults: string[] = [];
  const parser = new SaxesParser({ fragment: true });
  parser.on('error', ({ message }) => faults.push(message));
  parser.write(code).close();
  return faults;
}

function commandFaults(code: string): readonly string[] {
  return commandsIn(code).map(faultOf).filter((fault) => fault !== undefined);
}

/** Of a unit of systemd, what it starts. */
function unitFaults(code: string): readonly string[] {
  return [...code.matchAll(/^ExecStart=(.*)$/gm)].flatMap(([, command = '']) => commandFaults(command));
}
