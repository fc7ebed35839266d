/** A database is read whole as people bring it, or the message names the cause. @module */
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { folderWith, imported, importPath } from '../fixtures.ts';
import { bytesOf, folderOf, samples, scriptOf, textOf } from './databases.ts';

const [stopped, killed] = [folderOf('stopped'), folderOf('killed')];
const [postgres, inserts, mariadb] = ['postgres.sql', 'postgres-inserts.sql', 'mariadb.sql'].map(textOf) as [
  string,
  string,
  string,
];
const [script = '', log = ''] = [stopped['openfire.script'], killed['openfire.log']];
const whole = { account: 6, 'offline message': 3, 'PEP item': 7, 'room message': 3 };
const utf16 = (text: string): string =>
  Buffer.from(`\ufeff${Buffer.from(text, 'latin1').toString().replaceAll('\n', '\r\n')}`, 'utf16le').toString('latin1');
const lowerCased = mariadb.replace(/`of\w+`/g, (name) => name.toLowerCase());
const routine = 'DELIMITER ;;\nCREATE PROCEDURE p() BEGIN SELECT 1; DELETE FROM ofUser; END ;;\nDELIMITER ;\n';

test.each<[string, Record<string, string>]>([
  ['pg_dump through PowerShell', { a: utf16(postgres) }],
  ['mariadb-dump through PowerShell', { a: utf16(mariadb) }],
  ['names in lower case, a warning and a routine', { a: `mysqldump: [Warning] It's so.\n${lowerCased}${routine}` }],
  ['a function', { a: `${inserts}CREATE FUNCTION f() AS $x$ a; 'b $x$;\n` }],
  ['a log from Windows', { ...killed, 'openfire.log': log.replaceAll('\n', '\r\n') }],
  ['a stale log', { ...stopped, 'openfire.log': log }],
  [
    'an interrupted checkpoint',
    { ...killed, 'openfire.script.new': script, 'openfire.properties': 'modified=yes-new-files\n' },
  ],
])('%s is read whole', async (_, files) => {
  const { counts, disabled } = await imported(bytesOf(files), memoryStore(), true);
  expect([counts, disabled]).toMatchObject([whole, ['erin@localhost']]);
});

test.each(['.', 'embedded-db', 'embedded-db/openfire.script', 'embedded-db/openfire.log'])(
  'the path %s leads to the script and its log',
  async (path) => {
    const files = Object.fromEntries(Object.entries(killed).map(([name, text]) => [`embedded-db/${name}`, text]));
    const { disabled } = await importPath(join(folderWith(bytesOf(files)), path), memoryStore(), true);
    expect(disabled).toEqual(['erin@localhost']);
  },
);

const without = (files: Record<string, string>, name: string): Record<string, string> =>
  Object.fromEntries(Object.entries(files).filter(([each]) => each !== name));
const upTo = (text: string, end: string): string => text.slice(0, text.indexOf(end));

test.each<[RegExp, Record<string, string>]>([
  [/openfire.log: this file is missing/, without(killed, 'openfire.log')],
  [/openfire.lobs: this file is missing/, without(stopped, 'openfire.lobs')],
  [/log of HSQLDB 1/, { ...killed, 'openfire.properties': 'version=1.8.0\n' }],
  [/log:2: this is no statement/, { ...killed, 'openfire.log': 'COMMIT\n\0\0\0\nCOMMIT\n' }],
  [/log:1: .* is renamed/, { ...killed, 'openfire.log': 'ALTER TABLE a RENAME TO ofUser\n' }],
  [/script:\d+: a string has no end/, { ...stopped, 'openfire.script': upTo(script, 'Please') }],
  [/rows of ofuser are in another file/, { a: `${scriptOf({})}SET TABLE PUBLIC.OFUSER INDEX '2 0 1'\n` }],
  [/ofroster has no column sub/, { a: scriptOf({}).replace(',SUB ', ',OTHER ') }],
  [/a:\d+: the rows of the table ofroster are cut off/, { a: upTo(postgres, 'Please') }],
  [/the dump is cut off/, { a: upTo(postgres, 'COPY public.ofuserflag') }],
  [/the dump is cut off/, { a: upTo(mariadb, 'LOCK TABLES `ofUserFlag`') }],
  [/is there twice/, { a: mariadb + mariadb }],
  [/CREATE TABLE is missing/, { a: inserts.replace(/^CREATE TABLE[^;]*;/gm, '') }],
  [/a row does not match/, { a: postgres.replace('erin\tlockout', 'erin lockout') }],
  [/not in UTF-8/, { a: mariadb.replaceAll('\xc3\xbc', '\xfc') }],
  [/encoding sjis is not supported/, { a: mariadb.replace('NAMES utf8mb4', 'NAMES sjis') }],
  [/not Openfire's database/, { a: postgres.replaceAll('.of', '.other') }],
  [/pg_restore/, { a: 'PGDMP\x01\x0e\0' }],
  [/gunzip/, { a: gzipSync(postgres).toString('latin1') }],
])('refused: %s', async (message, files) => {
  await expect(imported(bytesOf(files))).rejects.toThrow(message);
});

test('a database of another domain names that', async () => {
  await expect(importPath(join(samples, 'stopped'), memoryStore())).rejects.toThrow(/delta\.example.*--domain/);
});

test('the report says what a dump, a lone script or the file of long texts may lack', async () => {
  const narrow = mariadb
    .replace('NAMES utf8mb4', 'NAMES latin1')
    .replace(/CREATE TABLE `ofUserFlag`[^]*?UNLOCK/, 'UNLOCK');
  const { warnings } = await imported(bytesOf({ a: narrow }), memoryStore(), true);
  expect(warnings.join()).toMatch(/emoji.* ofuserflag/);
  expect((await imported({ a: scriptOf({}) })).warnings).toEqual([expect.stringContaining('without the rest')]);
  const short = { ...stopped, 'openfire.lobs': stopped['openfire.lobs']?.slice(0, 5 * 32_768 + 10) ?? '' };
  const { skipped, counts } = await imported(bytesOf(short), memoryStore(), true);
  expect(skipped).toContain('1 other record: a row whose text is not in openfire.lobs, or is too long');
  expect(counts['PEP item']).toBe(6);
});
