/** A broken file is named with its line and imports nothing; a file saved on Windows imports the same. @module */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { InputError, limits } from '../../../src/import-export/syntax/input.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { ejabberd, exported, folderWith, imported, importPath, juliet, openfire, prosody } from './fixtures.ts';
import { scramXml, serverData, wholeUser } from './fixtures.ts';
import type { Files } from './fixtures.ts';

const good = `<user name="juliet">${scramXml().replaceAll('\n', '')}</user>`;
const include = (href: string): string =>
  serverData(`${good}\n<include xmlns="http://www.w3.org/2001/XInclude" href="${href}"/>`);
const withRoster = (lua: string): Files => ({ ...prosody, 'localhost/roster/romeo.dat': lua });
const dump = (more: string): Files => ({ d: `{tables,[{passwd,[{attributes,[us,password]}]}]}.\n${more}` });
const long = (): string => 'x'.repeat(limits.length + 1);

test.each<[string, () => Files, RegExp]>([
  ['XML that is cut short', () => ({ a: serverData(`${good}\n<user name="b">`).slice(0, -21) }), /a:2: unclosed tag/],
  [
    'a wrong end tag',
    () => ({ a: serverData(`${good}\n\n<user name="b"></x>`) }),
    /a:3: unexpected close tag \(column 19/,
  ],
  ['a user without a name', () => ({ a: serverData(`${good}\n<user/>`) }), /a:2: a user has no attribute name/],
  ['an entity', () => ({ a: `<!DOCTYPE a [<!ENTITY e SYSTEM "b">]>\n${serverData('&e;')}` }), /a:2: undefined entity/],
  ['a code page', () => ({ a: Buffer.from(serverData(`${good}\n<user name="é"/>`), 'latin1') }), /a:2: .*as UTF-8/],
  ['deep XML', () => ({ a: serverData(`${good}\n${'<a>'.repeat(9_999)}`) }), /a:2: .*nested more than 256/],
  ['long XML', () => ({ a: serverData(`${good}\n<user name="${long()}`) }), /a:2: .*longer than 16 MiB/],
  ['an include above the folder', () => ({ a: include('../b.xml') }), /a:2: .*outside the folder/],
  ['an encoded include above it', () => ({ a: include('%2e%2e/b.xml') }), /a:2: .*outside the folder/],
  ['an absolute include', () => ({ a: include('/b.xml') }), /a:2: .*outside the folder/],
  ['an include by URL', () => ({ a: include('file:b.xml') }), /a:2: .*outside the folder/],
  ['a missing include', () => ({ a: include('b.xml') }), /a:2: the included file b.xml is missing/],
  ['an include of itself', () => ({ a: include('a') }), /a:2: a includes itself/],
  ['an empty file among others', () => ({ 'a.xml': serverData(good), 'b.xml': '' }), /b.xml:1: this is not XEP-0227/],
  ['another kind of file', () => ({ a: 'name,password' }), /a:1: this is not XEP-0227/],
  ['another domain', () => ({ a: serverData(good, 'other.test') }), /no account at localhost; it has other.test/],
  ['Lua that is cut short', () => withRoster('return {\n["a"] = {\n'), /romeo.dat:3: this is not valid Lua/],
  ['Lua code', () => withRoster('return {\n a = os.exit() }'), /romeo.dat:2: this is Lua code/],
  ['an empty Lua file', () => withRoster(''), /romeo.dat:1: a table is expected/],
  ['deep Lua', () => withRoster(`return ${'{'.repeat(300)}${'}'.repeat(300)}`), /romeo.dat:1: .*nested more than 256/],
  ['very deep Lua', () => withRoster(`return ${'{'.repeat(99_999)}`), /romeo.dat:1: .*nested more than 256/],
  ['long Lua', () => withRoster(`return "${long()}"`), /romeo.dat:1: .*longer than 16 MiB/],
  ['a term that is cut short', () => dump('{passwd,\n{<<"a'), /d:3: a term is cut short/],
  ['Erlang code', () => dump('{passwd,\n\n halt()}.\n'), /d:4: "}" is expected/],
  ['a record of another shape', () => dump('{passwd,a,b}.\n'), /d:2: a tuple is expected/],
  ['a deep term', () => dump('['.repeat(99_999)), /d:2: .*nested more than 256/],
  ['a long term', () => dump(`<<"${long()}`), /d:2: .*longer than 16 MiB/],
])('broken: %s is named, and nothing is imported', async (_title, files, message) => {
  const store = memoryStore();
  const error = await imported(files(), store).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(InputError);
  expect((error as Error).message).toMatch(message);
  expect(await store.perform({ op: 'account.list', domain: 'localhost' })).toEqual([]);
});

test('broken: an include does not leave the folder by a symbolic link', async () => {
  const folder = folderWith({ 'export/a.xml': include('link'), 'b.xml': '<user xmlns="urn:xmpp:pie:0" name="b"/>' });
  symlinkSync(join(folder, 'b.xml'), join(folder, 'export/link'));
  await expect(importPath(join(folder, 'export'), memoryStore())).rejects.toThrow(/a.xml:2: .*outside the folder/);
});

const crlf = (text: string): string => text.replaceAll('\n', '\r\n');

describe.each<[string, Files]>([
  ['XEP-0227', { a: serverData(wholeUser) }],
  ['Openfire', { a: openfire.replace(/<Password>two.*/, '') }],
  ['Prosody', prosody],
  ['ejabberd', { a: ejabberd }],
])('%s', (_format, files) => {
  test.each<[string, (text: string) => Uint8Array]>([
    ['CRLF and a byte-order mark', (text) => Buffer.from(`\ufeff${crlf(text)}`)],
    ['UTF-16', (text) => Buffer.from(`\ufeff${crlf(text)}`, 'utf16le')],
    ['no line break at the end', (text) => Buffer.from(text.trimEnd())],
  ])('saved with %s gives the same account', async (_title, save) => {
    const saved = Object.fromEntries(Object.entries(files).map(([name, text]) => [name, save(text as string)]));
    const [plain, other] = [await imported(files), await imported(saved)];
    expect([other.counts, other.skipped]).toEqual([plain.counts, plain.skipped]);
    expect(await exported(other.store, juliet)).toBe(await exported(plain.store, juliet));
  });
});

test('XML that declares a code page is read in it', async () => {
  const { store } = await imported({ a: Buffer.from(openfire.replace('UTF-8', 'windows-1252'), 'latin1') });
  expect(await exported(store, juliet)).toContain('name="Roméo"');
});
