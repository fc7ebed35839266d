/** The readers of SQL give back what was written, and any input ends in a result or a message that names the file.
 *  @module */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { SaxesParser } from 'saxes';
import { expect, test } from 'vitest';
import { readDump } from '../../../../src/import-export/sql/dump.ts';
import { lobTables } from '../../../../src/import-export/sql/hsqldb-lobs.ts';
import { readHsqldb } from '../../../../src/import-export/sql/hsqldb.ts';
import { Lexer } from '../../../../src/import-export/sql/lexer.ts';
import type { Dialect } from '../../../../src/import-export/sql/lexer.ts';
import { Tables } from '../../../../src/import-export/sql/tables.ts';
import { InputError, limits, Malformed, tooLong } from '../../../../src/import-export/syntax/input.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { runs } from '../../../support/effort.ts';
import { exported, folderWith, importPath } from '../fixtures.ts';
import type { Files } from '../fixtures.ts';
import { bytesOf, folderOf, literalOf, textOf } from './databases.ts';

const seed = 4_075;

/** Reads the file `a.script`, with those beside it.
 *  @returns the values of the table `t` */
function valuesIn(folder: string, dialect: Dialect, files: Files): unknown[][] {
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  const [file, tables, ignore] = [join(folder, 'a.script'), new Tables(['t', ...Object.keys(lobTables)]), () => {}];
  try {
    if (dialect === 'hsqldb') readHsqldb(file, tables, ignore, ignore);
    else readDump(file, dialect, tables, ignore);
    return [...tables.rows('t')].map((row) => Object.values(row).map((value) => value ?? null));
  } finally {
    tables.close();
  }
}

const pieces = [...'\'"`\\;,()$#.\n\r\t\x1a%_NnuE0é🌹 ', '--', '/*', '*/', '\\u0041', '\n\\.\n', "''"];
const cell = fc.option(fc.string({ unit: fc.constantFrom(...pieces) }));
type Rows = readonly (readonly (string | null)[])[];

const letters: Readonly<Record<string, string>> = { '\n': 'n', '\r': 'r', '\t': 't', '\x1a': 'Z' };
const escaped = (text: string, what: RegExp): string => text.replace(what, (each) => `\\${letters[each] ?? each}`);
const insertOf = (write: (text: string) => string) => (rows: Rows) =>
  `INSERT INTO t VALUES ${rows.map((row) => `(${row.map((text) => (text === null ? 'NULL' : write(text)))})`)};\n`;

test.each<[string, Dialect, (rows: Rows) => string]>([
  ['HSQLDB', 'hsqldb', insertOf(literalOf)],
  ['MySQL', 'mysql', insertOf((text) => `'${escaped(text, /['"\\\n\r]/g).replaceAll('\x1a', '\\Z')}'`)],
  [
    'MySQL in hexadecimal',
    'mysql',
    insertOf((text) => `_binary ${text ? `0x${Buffer.from(text).toString('hex')}` : "X''"}`),
  ],
  ['PostgreSQL', 'postgres', insertOf((text) => `'${text.replaceAll("'", "''")}'`)],
  ['PostgreSQL with escapes', 'postgres', insertOf((text) => `E'${escaped(text, /['\\\n]/g)}'`)],
  [
    'COPY',
    'postgres',
    (rows) => {
      const lines = rows.map((row) => row.map((text) => (text === null ? '\\N' : escaped(text, /[\\\n\r\t]/g))));
      return `COPY public.t (a, b) FROM stdin;\n${lines.map((line) => line.join('\t')).join('\n')}\n\\.\n`;
    },
  ],
])('%s: any rows are read as they were written', async (_, dialect, write) => {
  const folder = folderWith({});
  const holds = (rows: Rows): void => {
    const script = `CREATE TABLE t (a text DEFAULT ',)', b varchar(9), PRIMARY KEY (a));\n${write(rows)}`;
    expect(valuesIn(folder, dialect, { 'a.script': script })).toEqual(rows);
  };
  await fc.assert(fc.property(fc.array(fc.tuple(cell, cell), { minLength: 1 }), holds), { seed, numRuns: runs(150) });
});

function tokensOf(chunks: Iterable<string>, dialect: Dialect): unknown[] {
  const [lexer, tokens] = [new Lexer(chunks, dialect), [] as unknown[]];
  try {
    while (lexer.peek().kind !== 'end') tokens.push(lexer.next(), lexer.line);
  } catch (error) {
    if (!(error instanceof Malformed)) throw error;
    tokens.push(error.message, lexer.line);
  }
  return tokens;
}

test.each(['hsqldb', 'postgres', 'mysql'] as const)('%s: tokens do not depend on where chunks end', async (dialect) => {
  const text = fc.string({ unit: fc.constantFrom(...pieces, '$a$', '0x1f', '1.5e-3', 'a'.repeat(99)), size: 'medium' });
  const holds = (whole: string): void =>
    void expect(tokensOf(whole.split(''), dialect)).toEqual(tokensOf([whole], dialect));
  await fc.assert(fc.property(text, holds), { seed, numRuns: runs(600) });
});

test('a value ends at the limit, although its file does not', () => {
  function* endless(): Generator<string> {
    for (yield "'"; ;) yield 'a'.repeat(limits.length / 16);
  }
  expect(tokensOf(endless(), 'postgres')).toEqual([tooLong, 1]);
});

test('HSQLDB: a log that is cut off anywhere gives the transactions that it has as committed', async () => {
  const folder = folderWith({});
  const step = fc.tuple(fc.nat(2), fc.constantFrom('INSERT', 'INSERT', 'DELETE', 'COMMIT', 'ROLLBACK'), fc.nat(1));
  const holds = (steps: readonly (readonly [number, string, number])[], cut: number): void => {
    // Each session has rows of its own, as the locks see to.
    const sessions = [0, 1, 2].map(() => ({ committed: [] as string[], seen: [] as string[] }));
    let [log, last, expected] = ['', -1, [] as string[]];
    for (const [number, verb, value] of steps) {
      const [session, text] = [sessions[number] as (typeof sessions)[number], `${number} ${value}`];
      if (verb === 'DELETE' && !session.seen.includes(text)) continue;
      const rest = { INSERT: ` INTO T VALUES('${text}',NULL)`, DELETE: ` FROM T WHERE A='${text}' AND B IS NULL` }[
        verb
      ];
      log += `${number === last ? '' : `/*C${(last = number)}*/`}${verb}${rest ?? ''}\n`;
      if (verb === 'INSERT') session.seen.push(text);
      else if (verb === 'DELETE') session.seen.splice(session.seen.indexOf(text), 1);
      else if (verb === 'COMMIT') session.committed = [...session.seen];
      else session.seen = [...session.committed];
      if (log.length - 1 <= cut) expected = sessions.flatMap(({ committed }) => committed);
    }
    const files = { 'a.script': 'CREATE MEMORY TABLE PUBLIC.T(A INT,B INT)\n', 'a.log': log.slice(0, cut) };
    expect(
      valuesIn(folder, 'hsqldb', files)
        .map(([text]) => text)
        .sort(),
    ).toEqual(expected.sort());
  };
  const given = [fc.array(step, { minLength: 20, maxLength: 40 }), fc.noBias(fc.nat(1_000))] as const;
  await fc.assert(fc.property(...given, holds), { seed, numRuns: runs(300) });
});

test('HSQLDB: a log changes columns, and a long text lies in blocks that are apart', () => {
  const text = 'ü🌹'.repeat(400);
  const bytes = Buffer.from(text, 'utf16le').swap16();
  const lobs = Buffer.concat([bytes.subarray(1_024), Buffer.alloc(3_072)], 3_072);
  const files = {
    'a.script': 'SET FILES LOB SCALE 1\nCREATE MEMORY TABLE PUBLIC.T(A INT,B CLOB(1G))\nINSERT INTO T VALUES(1,5)\n',
    'a.lobs': Buffer.concat([lobs, bytes.subarray(0, 1_024)]),
    'a.log': `ALTER TABLE t ADD COLUMN c INTEGER DEFAULT -1 NOT NULL BEFORE b\nALTER TABLE t DROP COLUMN a
INSERT INTO T VALUES(2,NULL)\nINSERT INTO LOB_IDS VALUES(5,${text.length},1,40)
INSERT INTO LOBS VALUES(0,2,1,5)\nINSERT INTO LOBS VALUES(3,1,0,5)\nCOMMIT\n`,
  };
  expect(valuesIn(folderWith({}), 'hsqldb', files)).toEqual([
    ['-1', text],
    ['2', null],
  ]);
});

const replacements = [
  '',
  "''",
  'NULL',
  '-1',
  '1e999',
  '999999999999999',
  '(',
  ';',
  '\t',
  '\\',
  '__proto__',
  '<',
  'a@b/',
];

test.each<[string, Record<string, string>]>([
  ['openfire.script', folderOf('stopped')],
  ['openfire.log', folderOf('killed')],
  ['postgres.sql', { 'postgres.sql': textOf('postgres.sql') }],
  ['mariadb.sql', { 'mariadb.sql': textOf('mariadb.sql') }],
])('%s: with changed tokens a database is refused, or gives well-formed accounts', async (name, files) => {
  const path = join(folderWith(bytesOf(files)), name);
  const tokens = (files[name] ?? '').split(/([\w@.]+|'|\n)/);
  const outcomes = new Set<string>();
  const holds = async (changes: readonly (readonly [number, string])[]): Promise<void> => {
    const changed = changes.reduce((all, [at, replacement]) => all.with(at % all.length, replacement), tokens);
    writeFileSync(path, changed.join(''), 'latin1');
    const store = memoryStore();
    const error = await importPath(path, store).then(
      () => undefined,
      (thrown: unknown) => thrown,
    );
    if (error !== undefined && !(error instanceof InputError)) throw error;
    outcomes.add(error === undefined ? 'imported' : 'refused');
    const accounts = await store.perform({ op: 'account.list', domain: 'localhost' });
    if (error !== undefined) expect(accounts).toEqual([]);
    for (const account of accounts) new SaxesParser({ xmlns: true }).write(await exported(store, account)).close();
  };
  const change = fc.tuple(fc.noBias(fc.nat(99_999)), fc.constantFrom(...replacements));
  await fc.assert(fc.property(fc.array(change, { minLength: 1, maxLength: 3 }), holds), {
    seed,
    numRuns: runs(75),
  });
  expect([...outcomes].sort()).toEqual(['imported', 'refused']);
});
