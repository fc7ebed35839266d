/** Holds the tables of a database in a temporary SQLite database, so that a log can change their rows, they can be
 *  joined in any order, and memory stays bounded. No name or text from the input becomes part of a statement: tables
 *  and columns are numbered. @module */
import { DatabaseSync } from 'node:sqlite';
import type { StatementSync } from 'node:sqlite';
import { Malformed } from '../syntax/input.ts';

/** Numbers are kept as they were written. */
export type Value = string | null;

/** A row by the names of its columns, in lower case. NULL is undefined, like a column that a version lacks. */
export type Row = Readonly<Record<string, string | undefined>>;

export interface Column {
  readonly name: string;
  /** The first word of its type. */
  readonly type: string;
  readonly default: Value;
}

/** Which rows are meant: those with these values. */
export type Conditions = readonly (readonly [column: string, value: Value])[];

interface Table {
  readonly id: string;
  /** In the order in which a row lists its values. */
  readonly columns: (Column & { readonly id: string })[];
}

export const mostColumns = 200;

/** The columns of all tables together, since each takes memory, also after it is dropped. */
const mostIds = 1_900;

/** The first columns of a key tell its rows apart well enough, and the later ones may be long texts. */
const indexedColumns = 3;

/** Node cuts a text off at NUL, which no text of XMPP has. */
const storable = (value: Value): Value => (value?.includes('\0') ? value.replaceAll('\0', '\ufffd') : value);

/** The tables of one database. Methods that take the name of a table or column throw Malformed if there is none. */
export class Tables {
  /** How many rows each table has that is not kept. */
  readonly others = new Map<string, number>();
  readonly #wanted: ReadonlySet<string>;
  readonly #tables = new Map<string, Table>();
  readonly #database = new DatabaseSync('');
  readonly #statements = new Map<string, StatementSync>();
  readonly #indexes = new Set<string>();
  #ids = 0;

  /** @param wanted the names of the tables that are kept, in lower case */
  constructor(wanted: Iterable<string>) {
    this.#wanted = new Set(wanted);
    // The transaction is never committed, since the database ends with the import.
    this.#database.exec('PRAGMA journal_mode = OFF; PRAGMA cache_size = -4096; BEGIN');
  }

  wants(name: string): boolean {
    return this.#wanted.has(name);
  }

  /** The tables that exist, by name. */
  get all(): ReadonlyMap<string, { readonly columns: readonly Column[] }> {
    return this.#tables;
  }

  /** Counts rows that are added to a table that is not kept, or with a negative number removed. */
  countOther(name: string, rows: number): void {
    // The tables of other programs may be countless, and the report names only a few.
    const key = this.others.size < 1_000 || this.others.has(name) ? name.slice(0, 64) : '…';
    this.others.set(key, (this.others.get(key) ?? 0) + rows);
  }

  create(name: string, columns: readonly Column[]): void {
    if (this.#tables.has(name)) throw new Malformed(`the table ${name} is there twice; give one database at a time`);
    if (columns.length === 0) throw new Malformed(`the table ${name} has no columns`);
    const table = { id: this.#nextId(), columns: columns.map((column) => ({ ...column, id: this.#nextId() })) };
    this.#database.exec(`CREATE TABLE ${table.id} (${table.columns.map(({ id }) => id).join()})`);
    this.#tables.set(name, table);
  }

  drop(name: string): void {
    this.#tables.delete(name);
    this.others.delete(name);
  }

  /** @param before the column in front of which it goes; by default it is the last */
  addColumn(name: string, column: Column, before?: string): void {
    const table = this.#table(name);
    const place = before === undefined ? table.columns.length : table.columns.indexOf(this.#column(name, before));
    const id = this.#nextId();
    this.#database.exec(`ALTER TABLE ${table.id} ADD ${id}`);
    if (column.default !== null) this.#prepared(`UPDATE ${table.id} SET ${id} = ?`).run(storable(column.default));
    table.columns.splice(place, 0, { ...column, id });
  }

  dropColumn(name: string, column: string): void {
    const { columns } = this.#table(name);
    if (columns.length === 1) throw new Malformed(`the table ${name} has no columns`);
    columns.splice(columns.indexOf(this.#column(name, column)), 1);
  }

  /** @param columns those that the rows list; by default all
   *  @returns a function that adds a row, and throws Malformed if that has more or fewer values */
  inserter(name: string, columns?: readonly string[]): (values: readonly Value[]) => void {
    const table = this.#table(name);
    const ids = (columns?.map((column) => this.#column(name, column)) ?? table.columns).map(({ id }) => id);
    const insert = this.#prepared(`INSERT INTO ${table.id} (${ids.join()}) VALUES (${ids.map(() => '?').join()})`);
    return (values) => {
      if (values.length !== ids.length) throw new Malformed(`a row does not match the columns of the table ${name}`);
      insert.run(...values.map(storable));
    };
  }

  /** Removes one row, as a line of a log does, also where a table without a key has it twice. */
  delete(name: string, conditions: Conditions): void {
    const { id } = this.#table(name);
    const first = `SELECT rowid FROM ${id} ${this.#where(name, conditions)} LIMIT 1`;
    this.#prepared(`DELETE FROM ${id} WHERE rowid = (${first})`).run(...conditions.map(([, value]) => storable(value)));
  }

  /** Replaces each value of a column that is not NULL; with undefined its row is removed. */
  replace(name: string, column: string, replacement: (value: string) => string | undefined): void {
    const [table, { id }] = [this.#table(name).id, this.#column(name, column)];
    const next = this.#prepared(`SELECT rowid, ${id} FROM ${table} WHERE rowid > ? AND ${id} NOT NULL ORDER BY 1`);
    for (let row = next.get(0); row !== undefined; row = next.get(row['rowid'] as number)) {
      const [rowid, value] = [row['rowid'] as number, replacement(row[id] as string)];
      if (value === undefined) this.#prepared(`DELETE FROM ${table} WHERE rowid = ?`).run(rowid);
      else this.#prepared(`UPDATE ${table} SET ${id} = ? WHERE rowid = ?`).run(storable(value), rowid);
    }
  }

  /** The rows of a table; none if it does not exist. Loops may be nested only for different tables.
   *  @param where the values that the rows have
   *  @param order a column of numbers; rows that it does not order, or all if there is none, come as they were added */
  *rows(name: string, where: Readonly<Record<string, string>> = {}, order?: string): Generator<Row> {
    const table = this.#tables.get(name);
    if (table === undefined) return;
    const sorted = table.columns.find((column) => column.name === order);
    const orderBy = `ORDER BY ${sorted === undefined ? '' : `CAST(${sorted.id} AS INTEGER), `}rowid`;
    const select = this.#prepared(`SELECT * FROM ${table.id} ${this.#where(name, Object.entries(where))} ${orderBy}`);
    for (const stored of select.iterate(...Object.values(where))) {
      const row: Record<string, string | undefined> = {};
      for (const { name: column, id } of table.columns) row[column] = (stored[id] as Value) ?? undefined;
      yield row;
    }
  }

  /** The first of {@link rows}. */
  find(name: string, where: Readonly<Record<string, string>> = {}): Row | undefined {
    const [row] = this.rows(name, where);
    return row;
  }

  /** The number of {@link rows}. */
  count(name: string, where: Readonly<Record<string, string>> = {}): number {
    if (!this.#tables.has(name)) return 0;
    const from = `${this.#table(name).id} ${this.#where(name, Object.entries(where))}`;
    return this.#prepared(`SELECT count(*) AS count FROM ${from}`).get(...Object.values(where))?.['count'] as number;
  }

  close(): void {
    this.#database.close();
  }

  /** Makes an index for the conditions too, so that no search reads a whole table. */
  #where(name: string, conditions: Conditions): string {
    if (conditions.length === 0) return '';
    const ids = conditions.map(([column]) => this.#column(name, column).id);
    const indexed = ids.slice(0, indexedColumns).join();
    if (!this.#indexes.has(indexed))
      this.#database.exec(`CREATE INDEX ${this.#nextId()} ON ${this.#table(name).id} (${indexed})`);
    this.#indexes.add(indexed);
    return `WHERE ${ids.map((id) => `${id} IS ?`).join(' AND ')}`;
  }

  #table(name: string): Table {
    const table = this.#tables.get(name);
    if (table === undefined) throw new Malformed(`CREATE TABLE is missing for ${name}; dump the schema with the data`);
    return table;
  }

  #column(name: string, column: string): Table['columns'][number] {
    const found = this.#table(name).columns.find((each) => each.name === column);
    if (found === undefined) throw new Malformed(`the table ${name} has no column ${column.slice(0, 64)}`);
    return found;
  }

  #nextId(): string {
    if (this.#ids === mostIds) throw new Malformed('the tables have too many columns');
    return `n${(this.#ids += 1)}`;
  }

  #prepared(sql: string): StatementSync {
    return this.#statements.getOrInsertComputed(sql, () => this.#database.prepare(sql));
  }
}
