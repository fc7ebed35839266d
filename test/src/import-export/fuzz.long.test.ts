/** Parsers read back what was written, and any input ends in a result or a message that names the file. @module */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { SaxesParser } from 'saxes';
import { expect, test } from 'vitest';
import { parseErlang } from '../../../src/import-export/syntax/erlang.ts';
import type { Term } from '../../../src/import-export/syntax/erlang.ts';
import { InputError, Malformed, readStatements } from '../../../src/import-export/syntax/input.ts';
import { parseLua } from '../../../src/import-export/syntax/lua.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { runs } from '../../support/effort.ts';
import { ejabberd, exported, folderWith, importPath, openfire, prosody, serverData, wholeUser } from './fixtures.ts';
import type { Files } from './fixtures.ts';

const seed = 227;
const bytes = fc.uint8Array().map((array) => Buffer.from(array).toString('latin1'));
const quoted = (text: string, radix: number): string =>
  text.replace(/[^ !#-&(-[\]-~]/g, (byte) => `\\${byte.charCodeAt(0).toString(radix).padStart(3, '0')}`);

/** A term, and one of the ways to write it. */
const { term } = fc.letrec<{ term: readonly [Term, string] }>((tie) => {
  const several = fc.tuple(fc.array(tie('term'), { maxLength: 4 }), fc.constantFrom(',', ' ,\r\n\t', ', % note\n'));
  const joined = (terms: readonly (readonly [Term, string])[], comma: string) =>
    terms.map(([, text]) => text).join(comma);
  return {
    term: fc.oneof(
      { maxDepth: 4 },
      fc.integer().map((number) => [number, String(number)] as const),
      bytes.map((text) => [text, `<<"${quoted(text, 8)}">>`] as const),
      bytes.map((text) => [text, `<<${Buffer.from(text, 'latin1').join()}>>`] as const),
      bytes.map((atom) => [{ atom }, `'${quoted(atom, 8)}'`] as const),
      several.map(([terms, comma]) => [terms.map(([each]) => each), `[${joined(terms, comma)}]`] as const),
      several.map(([terms, comma]) => [{ tuple: terms.map(([each]) => each) }, `{${joined(terms, comma)}}`] as const),
    ),
  };
});

test('Erlang: any term is read as it was written', async () => {
  const holds = ([value, text]: readonly [Term, string]) => void expect(parseErlang(`${text}.\n`)).toEqual([value]);
  await fc.assert(fc.property(term, holds), { seed, numRuns: runs(2_000) });
});

test('Erlang: what only other tables have is read too', () => {
  expect(parseErlang('[1.5e-3,#{a => "\\e\\x{20AC}"},<<"\\"\\n"/utf8>>,<0.1.2>,#Ref<0.1>,fun m:f/1|b].')).toEqual([
    [0.0015, [{ tuple: [{ atom: 'a' }, '\x1b\xe2\x82\xac'] }], '"\n'].concat(
      ['<0.1.2>', '#Ref<0.1>', 'fun m:f/1', 'b'].map((atom) => ({ atom })) as never[],
    ),
  ]);
});

test('Lua: any bytes are read as they were written', async () => {
  const holds = (text: string) => void expect(parseLua(`return "${quoted(text, 10)}"`)).toEqual([text]);
  await fc.assert(fc.property(bytes, holds), { seed, numRuns: runs(1_000) });
});

const pieces = [...'{}[]<>,.|"\'\\#%-;=()/\n\0\xff1xa ', '<<', '>>', '=>', 'x{', 'return ', 'item(', '--[[', 'nil'];

test.each([
  ['Erlang', parseErlang],
  ['Lua', parseLua],
])('%s: any text is read, or refused with a line that it has', async (_name, parse) => {
  const holds = (text: string): void => {
    try {
      parse(text);
    } catch (error) {
      expect(error).toBeInstanceOf(Malformed);
      expect((error as Malformed).linesDown).toBeLessThan(text.split('\n').length);
    }
  };
  await fc.assert(fc.property(fc.string({ unit: fc.constantFrom(...pieces) }), holds), { seed, numRuns: runs(4_000) });
});

test('a statement may end anywhere near the end of a chunk', () => {
  const file = join(folderWith({}), 'list');
  for (let length = 65_528; length <= 65_538; length += 1) {
    const statements = [`${'a'.repeat(length)});\r\n`, 'b);\n', 'c'];
    writeFileSync(file, statements.join(''));
    const read: string[][] = [];
    readStatements(
      file,
      ');',
      () => {},
      (...given) => read.push(given),
    );
    expect(read).toEqual(statements.map((statement, index) => [statement, `${file}:${index + 1}`]));
  }
});

const replacements = [
  '',
  '""',
  '{}',
  '[]',
  '<<>>',
  'true',
  '-1',
  '1e999',
  '"a:b"',
  '<<"a:b">>',
  '__proto__',
  '&',
  '\\0',
  'é',
];

test.each<[string, Files]>([
  ['XEP-0227', { a: serverData(wholeUser) }],
  ['Openfire', { a: openfire.replace(/<Password>two.*/, '') }],
  ['Prosody', { ...prosody, 'localhost/accounts/romeo.dat': 'return {}' }],
  ['ejabberd', { a: ejabberd }],
])('%s: with a changed token an export is refused, or gives well-formed accounts', async (_format, files) => {
  const folder = folderWith(files);
  const path = 'a' in files ? join(folder, 'a') : folder;
  const outcomes = new Set<string>();
  const holds = async (name: string, at: number, replacement: string): Promise<void> => {
    const tokens = (files[name] as string).split(/(<<"[^"]*">>|"[^"]*"|\w+)/);
    // Half of the changes are inside a string, so that they reach the code behind the parser.
    const strings = [...tokens.keys()].filter((index) => tokens[index]?.includes('"'));
    const inString = at % 2 === 0 ? strings[(at / 2) % strings.length] : undefined;
    const index = inString ?? (at >> 1) % tokens.length;
    const changed = inString === undefined ? replacement : tokens[index]?.replace(/(?<=").*(?=")/s, () => replacement);
    writeFileSync(join(folder, name), tokens.with(index, changed ?? '').join(''));
    const store = memoryStore();
    const error = await importPath(path, store).then(
      () => undefined,
      (thrown: unknown) => thrown,
    );
    writeFileSync(join(folder, name), files[name] as string);
    if (error !== undefined && !(error instanceof InputError)) throw error;
    outcomes.add(error === undefined ? 'imported' : 'refused');
    const accounts = await store.perform({ op: 'account.list', domain: 'localhost' });
    if (error !== undefined) expect(accounts).toEqual([]);
    for (const account of accounts) new SaxesParser({ xmlns: true }).write(await exported(store, account)).close();
  };
  const changes = [
    fc.constantFrom(...Object.keys(files)),
    fc.noBias(fc.nat(9_999)),
    fc.constantFrom(...replacements),
  ] as const;
  await fc.assert(fc.property(...changes, holds), { seed, numRuns: runs(200) });
  expect([...outcomes].sort()).toEqual(['imported', 'refused']);
});
