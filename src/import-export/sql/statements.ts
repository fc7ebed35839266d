/** The statements that dumps and HSQLDB's files have in common: those that define a table and add rows. They are read
 *  as data, and nothing in them is run. Each function throws Malformed for what it doesn't understand, and never quotes
 *  a value, which could be a password. @module */
import { limits, Malformed, tooLong } from '../syntax/input.ts';
import type { Lexer, Token } from './lexer.ts';
import { mostColumns } from './tables.ts';
import type { Column, Tables, Value } from './tables.ts';

/** The words with which an entry of CREATE TABLE begins that is no column. */
const constraints = new Set(['constraint', 'primary', 'unique', 'foreign', 'check', 'key', 'index', 'fulltext']);

const constants = new Map(Object.entries({ null: null, true: '1', false: '0' }));

const isSymbol = ({ kind, text }: Token, symbol: string): boolean => kind === 'symbol' && text === symbol;

/** Whether a token ends a statement. */
export const isEnd = (token: Token): boolean => token.kind === 'end' || isSymbol(token, ';');

export const isConstraint = ({ kind, text }: Token): boolean => kind === 'word' && constraints.has(text);

/** Reads the name of a table or column, and drops its schema. */
export function readName(lexer: Lexer): string {
  for (;;) {
    const { kind, text } = lexer.next();
    if (kind !== 'word' && kind !== 'name') throw new Malformed('expected is a name');
    if (!lexer.accept('.')) return text;
  }
}

/** Reads entries that a separator keeps apart: at most as many as a table has columns. */
export function readSeparated<T>(lexer: Lexer, separator: string, read: (lexer: Lexer) => T): T[] {
  const entries: T[] = [];
  do {
    if (entries.push(read(lexer)) > mostColumns) throw new Malformed(`a table has more than ${mostColumns} columns`);
  } while (lexer.accept(separator));
  return entries;
}

/** Reads a list in parentheses. */
export function readList<T>(lexer: Lexer, read: (lexer: Lexer) => T): T[] {
  lexer.expect('(');
  const entries = readSeparated(lexer, ',', read);
  lexer.expect(')');
  return entries;
}

const bytesOfHex = (hex: string): string => Buffer.from(hex, 'hex').toString('latin1');

export function readValue(lexer: Lexer): Value {
  // MySQL names the character set of a string, as in `_binary '…'`, and writes bytes as `0x…` or `X'…'`.
  if (lexer.peek().kind === 'word' && lexer.peek().text.startsWith('_')) lexer.next();
  const [sign, isHex] = [lexer.accept('-') ? '-' : '', lexer.accept('x')];
  const { kind, text } = lexer.next();
  if (kind === 'number') return text.startsWith('0x') ? bytesOfHex(text.slice(2)) : sign + text;
  if (kind === 'string') return isHex ? bytesOfHex(text) : text;
  const constant = kind === 'word' ? constants.get(text) : undefined;
  if (constant === undefined) throw new Malformed(kind === 'end' ? 'a statement is cut off' : 'expected is a value');
  return constant;
}

/** Skips a token, or all of a part in parentheses. */
function skipTerm(lexer: Lexer): void {
  let depth = 0;
  do {
    const token = lexer.next();
    if (isEnd(token)) throw new Malformed('a statement is cut off');
    depth += Number(isSymbol(token, '(')) - Number(isSymbol(token, ')'));
  } while (depth > 0);
}

/** Reads the definition of a column, up to HSQLDB's `BEFORE` or the end of the entry.
 *  @returns undefined for a constraint */
export function readColumn(lexer: Lexer): Column | undefined {
  const name = isConstraint(lexer.peek()) ? undefined : readName(lexer);
  const type = lexer.peek().text;
  let value: Value = null;
  for (let token = lexer.peek(); !isEnd(token); token = lexer.peek()) {
    if (isSymbol(token, ',') || isSymbol(token, ')') || (token.kind === 'word' && token.text === 'before')) break;
    if (!lexer.accept('default')) skipTerm(lexer);
    else if (['string', 'number'].includes(lexer.peek().kind) || isSymbol(lexer.peek(), '-')) value = readValue(lexer);
  }
  return name === undefined ? undefined : { name, type, default: value };
}

/** Reads what follows CREATE, up to the end of a table's columns. Anything but a table that is kept is left unread. */
export function readCreate(lexer: Lexer, tables: Tables): void {
  ['memory', 'cached', 'text', 'unlogged'].some((kind) => lexer.accept(kind));
  if (!lexer.accept('table')) return;
  if (lexer.accept('if')) for (const word of ['not', 'exists']) lexer.expect(word);
  const name = readName(lexer);
  if (!tables.wants(name)) return;
  const columns = readList(lexer, readColumn).filter((column) => column !== undefined);
  tables.create(name, columns);
}

/** Reads what follows INSERT, up to the end of its rows.
 *  @param decode makes a text of a value as the lexer gives it */
export function readInsert(lexer: Lexer, tables: Tables, decode: (value: string) => string): void {
  for (const modifier of ['low_priority', 'delayed', 'ignore']) lexer.accept(modifier);
  lexer.expect('into');
  const name = readName(lexer);
  if (!tables.wants(name)) {
    while (!lexer.accept('values')) skipTerm(lexer);
    for (let isMore = isSymbol(lexer.peek(), '('); isMore; isMore = lexer.accept(',')) {
      skipTerm(lexer);
      tables.countOther(name, 1);
    }
    return;
  }
  const insert = tables.inserter(name, isSymbol(lexer.peek(), '(') ? readList(lexer, readName) : undefined);
  let length = 0;
  const readText = (): Value => {
    const value = readValue(lexer);
    if ((length += value?.length ?? 0) > limits.length) throw new Malformed(tooLong);
    return value && decode(value);
  };
  lexer.expect('values');
  do {
    length = 0;
    insert(readList(lexer, readText));
  } while (lexer.accept(','));
  // Only PostgreSQL's ON CONFLICT may follow. Anything else could be rows after a lost comma.
  if (!lexer.accept('on') && !isEnd(lexer.peek())) throw new Malformed('expected is "," or the end of the statement');
}
