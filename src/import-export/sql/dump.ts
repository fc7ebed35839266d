/** Reads the tables of a plain-text dump of PostgreSQL, MySQL or MariaDB. @module */
import { byteChunksOf, InputError, Malformed, utf8Of } from '../syntax/input.ts';
import type { Bytes, OnRead } from '../syntax/input.ts';
import { Lexer, postgresByteOf } from './lexer.ts';
import { isEnd, readCreate, readInsert, readList, readName } from './statements.ts';
import type { Tables } from './tables.ts';

export type DumpDialect = 'postgres' | 'mysql';

/** Whose dump a file is, by its first bytes; undefined if it is none. */
export function dumpDialectOf(start: Bytes): DumpDialect | undefined {
  if (/^(?:-- PostgreSQL database (?:cluster )?dump|SET (?:statement_timeout|client_encoding) = )/m.test(start))
    return 'postgres';
  return /^(?:-- (?:MySQL|MariaDB) dump|\/\*M?!\d{5}|CREATE TABLE (?:IF NOT EXISTS )?`)/m.test(start)
    ? 'mysql'
    : undefined;
}

/** The first words of statements that change no row. */
const harmless = new Set([
  ...['alter', 'analyze', 'begin', 'change', 'comment', 'commit', 'drop', 'flush', 'grant', 'lock', 'refresh'],
  ...['revoke', 'security', 'select', 'start', 'stop', 'unlock', 'use'],
]);

/** The encodings whose names in a dump are not those of `TextDecoder`. MySQL's latin1 is Windows-1252, as there. */
const encodings: Readonly<Record<string, string>> = {
  ...{ utf8mb3: 'utf8', utf8mb4: 'utf8', binary: 'utf8', sql_ascii: 'utf8', unicode: 'utf8' },
  ...{ win1250: 'cp1250', win1251: 'cp1251', win1252: 'cp1252', latin9: 'iso-8859-15' },
};

/** Reads a dump.
 *  @returns what may have been lost when it was made, as sentences
 *  @throws InputError for the first mistake, and for a dump that is cut off */
export function readDump(file: string, dialect: DumpDialect, tables: Tables, onRead: OnRead): string[] {
  const reader = new DumpReader(byteChunksOf(file, onRead), dialect, tables);
  try {
    return reader.read();
  } catch (error) {
    throw error instanceof Malformed ? new InputError(file, reader.lexer.line, error.message) : error;
  } finally {
    reader.lexer.close();
  }
}

class DumpReader {
  readonly lexer: Lexer;
  readonly #tables: Tables;
  #decode = utf8Of;
  /** Whether a comment has begun a dump that none has ended yet. */
  #isOpen = false;
  /** MySQL's character set of the dump, and whether a table that is kept can have characters beyond it. */
  #characterSet = 'utf8mb4';
  #hasAllCharacters = false;

  constructor(chunks: Iterable<Bytes>, dialect: DumpDialect, tables: Tables) {
    this.lexer = new Lexer(chunks, dialect, (comment) => this.#readComment(comment));
    this.#tables = tables;
  }

  read(): string[] {
    while (this.lexer.peek().kind !== 'end') this.#readStatement();
    if (this.#isOpen) throw new Malformed('the dump is cut off: its closing comment is missing. Make it again');
    if (!this.#hasAllCharacters || ['utf8mb4', 'binary'].includes(this.#characterSet)) return [];
    return [
      `The dump is in ${this.#characterSet}, so it has "?" in the place of emoji. To keep them, make it with `
        + '--default-character-set=utf8mb4.',
    ];
  }

  #readComment(comment: string): void {
    if (/^-- (?:PostgreSQL database dump complete|Dump completed)/.test(comment)) this.#isOpen = false;
    else if (/^-- (?:PostgreSQL database|MySQL|MariaDB) dump/.test(comment)) this.#isOpen = true;
    const characterSet = /^\/\*!\d+ SET NAMES (\w+)/.exec(comment)?.[1];
    if (characterSet !== undefined) this.#setEncoding((this.#characterSet = characterSet));
  }

  #readStatement(): void {
    const { lexer } = this;
    if (lexer.accept(';')) return;
    // A command of psql takes one line, and so does a warning of mysqldump that went into the file.
    if (['\\', 'mysqldump', 'mariadb', 'warning'].some((start) => lexer.accept(start))) return void lexer.readLine();
    if (lexer.accept('delimiter')) return this.#skipRoutines();
    if (lexer.accept('copy')) return this.#readCopy();
    const known = this.#tables.all.size;
    if (lexer.accept('insert') || lexer.accept('replace')) readInsert(lexer, this.#tables, this.#decode);
    else if (lexer.accept('create')) readCreate(lexer, this.#tables);
    else if (lexer.accept('set')) this.#readSetting();
    else if (!harmless.has(lexer.next().text)) throw new Malformed('this is no statement of a dump');
    while (!isEnd(lexer.peek()))
      if (lexer.next().text === 'utf8mb4' && this.#tables.all.size > known) this.#hasAllCharacters = true;
    lexer.expect(';');
  }

  #readSetting(): void {
    const { lexer } = this;
    if (lexer.accept('names') || (lexer.accept('client_encoding') && lexer.accept('=')))
      this.#setEncoding(lexer.next().text);
    else if (lexer.accept('standard_conforming_strings') && lexer.accept('='))
      lexer.hasEscapes = lexer.next().text === 'off';
  }

  #setEncoding(name: string): void {
    const label = name.toLowerCase();
    const encoding = Object.hasOwn(encodings, label) ? encodings[label] : label;
    // In other encodings the second byte of a character can look like a backslash.
    if (encoding === 'utf8' || encoding === 'utf-8') this.#decode = utf8Of;
    else if (/^(?:latin[12]|cp125[0-8]|iso-8859-15)$/.test(encoding ?? '')) {
      const decoder = new TextDecoder(encoding);
      this.#decode = (bytes) => decoder.decode(Buffer.from(bytes, 'latin1'));
    } else throw new Malformed(`the encoding ${name.slice(0, 20)} is not supported; make the dump in UTF-8`);
  }

  /** The statements in MySQL's triggers and procedures are not part of the data. */
  #skipRoutines(): void {
    for (let line = `DELIMITER${this.lexer.readLine()}`; line.trim() !== 'DELIMITER ;'; line = this.lexer.readLine())
      if (line === '') throw new Malformed('a statement is cut off');
  }

  #readCopy(): void {
    const { lexer } = this;
    const name = readName(lexer);
    const isKept = this.#tables.wants(name);
    const columns = isKept && lexer.peek().text === '(' ? readList(lexer, readName) : undefined;
    const insert = isKept ? this.#tables.inserter(name, columns) : undefined;
    while (!isEnd(lexer.peek()) && !lexer.accept('from')) lexer.next();
    for (const word of ['stdin', ';']) lexer.expect(word);
    lexer.readLine();
    for (let line; (line = lexer.readLine()).trimEnd() !== '\\.';) {
      if (!line.endsWith('\n')) throw new Malformed(`the rows of the table ${name.slice(0, 64)} are cut off`);
      if (insert === undefined) this.#tables.countOther(name, 1);
      else insert(fieldsOf(line).map((field) => field && this.#decode(field)));
    }
  }
}

/** The values of a row of COPY. Tabs and line breaks within a value are escaped. */
function fieldsOf(line: Bytes): (Bytes | null)[] {
  const unescaped = (field: Bytes): Bytes =>
    field.replace(/\\([0-7]{1,3}|x[\dA-Fa-f]{1,2}|[^])/g, (_, escape: string) => postgresByteOf(escape));
  const fields = line.slice(0, line.endsWith('\r\n') ? -2 : -1).split('\t');
  return fields.map((field) => (field === '\\N' ? null : unescaped(field)));
}
