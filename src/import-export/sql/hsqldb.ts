/** Reads the tables of an HSQLDB database, as HSQLDB does when it starts: the script of the last checkpoint, and then
 *  the transactions that the log has as committed. Both files have a statement in each line. Not here: large objects
 *  (hsqldb-lobs.ts). @module */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { byteChunksOf, exists, InputError, Malformed } from '../syntax/input.ts';
import type { Bytes, OnRead } from '../syntax/input.ts';
import { defineLobTables, resolveLobs } from './hsqldb-lobs.ts';
import { Lexer } from './lexer.ts';
import { isConstraint, isEnd, readColumn, readCreate, readInsert } from './statements.ts';
import { readName, readSeparated, readValue } from './statements.ts';
import type { Tables, Value } from './tables.ts';

/** Whether a file is a script, by its first bytes. */
export const isHsqldbScript = (start: Bytes): boolean =>
  /^\s*(?:SET DATABASE UNIQUE NAME HSQLDB|CREATE SCHEMA PUBLIC AUTHORIZATION DBA)/.test(start);

/** Is told of a row that the database does not have whole.
 *  @param place a file and line, or a table */
export type OnLost = (reason: string, place: string) => void;

/** The first words of statements that change no row. */
const harmless = new Set(['checkpoint', 'comment', 'commit', 'connect', 'disconnect', 'grant', 'revoke', 'rollback']);

const checkpoint = 'start the old server and stop it in order';

/** Reads a database. The files beside the script have its name with other extensions.
 *  @returns what may be missing, as sentences
 *  @throws InputError for the first mistake, and for a missing file */
export function readHsqldb(script: string, tables: Tables, onRead: OnRead, onLost: OnLost): string[] {
  const stem = script.replace(/\.script$/, '');
  const [properties = ''] = exists(`${stem}.properties`) ? byteChunksOf(`${stem}.properties`) : [];
  const state = /^modified=(\S*)/m.exec(properties)?.[1];
  // A checkpoint was interrupted after it had written the new script, which has all of the log.
  const isRenewed = state?.startsWith('yes-new-files') ?? false;
  const log = `${stem}.log`;
  if (state === 'yes' && !exists(log))
    throw new InputError(log, undefined, 'this file is missing, and has the latest changes; copy the whole folder');
  const hasLog = !isRenewed && state !== 'no' && exists(log) && statSync(log).size > 0;
  // Version 1 logs single statements without COMMIT.
  if (hasLog && /^version=1\./m.test(properties))
    throw new InputError(log, undefined, `the log of HSQLDB 1 can't be read; ${checkpoint}`);
  defineLobTables(tables);
  const current = isRenewed && exists(`${script}.new`) ? `${script}.new` : script;
  let kibibytes = 32;
  readLines(current, onRead, (line) => {
    kibibytes = Number(/^SET FILES LOB SCALE (\d\d?)\s/.exec(line)?.[1] ?? kibibytes);
    readStatement(line, tables);
  });
  if (hasLog) replay(log, tables, onRead, onLost);
  resolveLobs(`${stem}.lobs`, kibibytes * 1_024, tables, onLost);
  if (state !== undefined || hasLog) return [];
  return [
    'The script came without the rest of its folder. If the old server was running or killed, changes are missing.',
  ];
}

/** Passes each line of a file to `read`, with its line break if it has one. */
function readLines(file: string, onRead: OnRead | undefined, read: (line: Bytes, number: number) => void): void {
  const lexer = new Lexer(byteChunksOf(file, onRead), 'hsqldb');
  let number = 1;
  try {
    for (let line; (line = lexer.readLine()) !== ''; number += 1) read(line, number);
  } catch (error) {
    throw error instanceof Malformed ? new InputError(file, number, error.message) : error;
  } finally {
    lexer.close();
  }
}

/** Passes each statement of a log to `read`, with its session. A line names that only where it changes. */
function readLog(
  log: string,
  onRead: OnRead | undefined,
  read: (statement: Bytes, session: string, number: number) => void,
): void {
  let session = '';
  readLines(log, onRead, (line, number) => {
    const [mark = '', named = session] = /^\/\*C(\d+)\*\//.exec(line) ?? [];
    const statement = line.slice(mark.length);
    session = named;
    // A kill can tear the last line.
    if (line.endsWith('\n') || statement.trim() === 'COMMIT') read(statement, session, number);
  });
}

const isChange = (statement: Bytes): boolean => /^(?:INSERT|DELETE) /.test(statement);

/** The log is read twice, so that no transaction has to be held in memory until its end. */
function replay(log: string, tables: Tables, onRead: OnRead, onLost: OnLost): void {
  /** The first line of each session's open transaction. */
  const open = new Map<string, number>();
  /** The last line of each transaction that was not committed, by its first. */
  const discarded = new Map<number, number>();
  readLog(log, undefined, (statement, session, number) => {
    const first = open.get(session);
    if (first === undefined) return void (isChange(statement) && open.set(session, number));
    const isRolledBack = /^(?:ROLLBACK|DISCONNECT)\s*$/.test(statement);
    if (isRolledBack) discarded.set(first, number);
    if (isRolledBack || statement.trim() === 'COMMIT') open.delete(session);
  });
  for (const first of open.values()) {
    discarded.set(first, Infinity);
    onLost('a change that was not committed when the old server ended', `${basename(log)}:${first}`);
  }
  const skippedUntil = new Map<string, number>();
  readLog(log, onRead, (statement, session, number) => {
    const last = discarded.get(number);
    if (last !== undefined) skippedUntil.set(session, last);
    if (!isChange(statement) || number > (skippedUntil.get(session) ?? 0)) readStatement(statement, tables);
  });
}

/** HSQLDB escapes line breaks, all beyond ASCII, and a backslash that stands before `u`. */
const unescaped = (line: Bytes): string =>
  line.replace(/\\u([\dA-Fa-f]{4})/g, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)));

function readStatement(line: Bytes, tables: Tables): void {
  const lexer = new Lexer([unescaped(line)], 'hsqldb');
  if (lexer.accept('insert')) readInsert(lexer, tables, (text) => text);
  else if (lexer.accept('delete')) readDelete(lexer, tables);
  else if (lexer.accept('create')) readCreate(lexer, tables);
  else if (lexer.accept('alter')) readAlter(lexer, tables);
  else if (lexer.accept('set')) readSetting(lexer, tables);
  else if (lexer.accept('drop')) readDrop(lexer, tables);
  else if (!isEnd(lexer.peek()) && !harmless.has(lexer.peek().text))
    throw new Malformed("this is no statement of HSQLDB's files");
}

function readDelete(lexer: Lexer, tables: Tables): void {
  lexer.expect('from');
  const name = readName(lexer);
  if (!tables.wants(name)) return tables.countOther(name, -1);
  lexer.expect('where');
  const conditions = readSeparated(lexer, 'and', (): [string, Value] => {
    const column = readName(lexer);
    if (!lexer.accept('is')) lexer.expect('=');
    return [column, readValue(lexer)];
  });
  if (!isEnd(lexer.peek())) throw new Malformed('expected is "AND" or the end of the statement');
  tables.delete(name, conditions);
}

/** An upgrade of the old server changes its tables, and the log has that until the next checkpoint. */
function readAlter(lexer: Lexer, tables: Tables): void {
  if (!lexer.accept('table')) return;
  const name = readName(lexer);
  const { text: action } = lexer.next();
  if (!tables.wants(name) && action !== 'rename') return;
  if (isConstraint(lexer.peek())) return;
  lexer.accept('column');
  if (action === 'drop') return tables.dropColumn(name, readName(lexer));
  const column = action === 'add' ? readColumn(lexer) : undefined;
  if (column !== undefined) return tables.addColumn(name, column, lexer.accept('before') ? readName(lexer) : undefined);
  if (action === 'alter') readName(lexer);
  if (action === 'rename' || lexer.accept('rename')) throw new Malformed(`a table or column is renamed; ${checkpoint}`);
}

function readDrop(lexer: Lexer, tables: Tables): void {
  if (!lexer.accept('table')) return;
  if (lexer.accept('if')) lexer.expect('exists');
  tables.drop(readName(lexer));
}

/** INDEX and SOURCE say where in another file the rows of a table are. */
function readSetting(lexer: Lexer, tables: Tables): void {
  if (!lexer.accept('table')) return;
  const name = readName(lexer);
  if (tables.wants(name) && (lexer.accept('index') || lexer.accept('source')))
    throw new Malformed(`the rows of ${name} are in another file; run SET TABLE ${name} TYPE MEMORY in HSQLDB first`);
}
