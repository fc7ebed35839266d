/** Small Openfire databases for localhost, with the tables of the samples. @module */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { imported } from '../fixtures.ts';
import type { Files } from '../fixtures.ts';

export const samples = join(import.meta.dirname, 'samples');

/** The files of a sample's folder for localhost, with one character for each byte. */
export function folderOf(sample: 'stopped' | 'killed'): Record<string, string> {
  const names = readdirSync(join(samples, sample));
  return Object.fromEntries(names.map((name) => [name, textOf(join(sample, name))]));
}

/** The same for one file. */
export const textOf = (sample: string): string =>
  readFileSync(join(samples, sample), 'latin1').replaceAll('delta.example', 'localhost');

export const bytesOf = (files: Readonly<Record<string, string>>): Files =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [name, Buffer.from(text, 'latin1')]));

type Cell = string | number | null;

/** Rows by table. A table that the samples lack gets the columns of its rows. */
export type Rows = Readonly<Record<string, readonly Readonly<Record<string, Cell>>[]>>;

const definitions = textOf('stopped/openfire.script')
  .replace('CLOB(1G)', 'VARCHAR(16777216)')
  .split('\n')
  .filter((line) => /^CREATE (?:SCHEMA|MEMORY)/.test(line));

/** A value as HSQLDB writes it. */
export const literalOf = (cell: Cell): string =>
  typeof cell === 'string'
    ? `'${cell.replaceAll("'", "''").replace(/\\(?=u)|[^ -~]/g, (unit) => `\\u${hexOf(unit)}`)}'`
    : String(cell).toUpperCase();

const hexOf = (unit: string): string => unit.charCodeAt(0).toString(16).padStart(4, '0');

/** A script with these rows, and by default the users juliet, romeo and nurse. */
export function scriptOf(rows: Rows, properties: Readonly<Record<string, string>> = {}): string {
  const named = Object.entries({ 'xmpp.domain': 'localhost', ...properties });
  const tables = {
    ofUser: ['juliet', 'romeo', 'nurse'].map((username) => ({ username })),
    ...rows,
    ofProperty: [...named.map(([name, propValue]) => ({ name, propValue })), ...(rows['ofProperty'] ?? [])],
  };
  const lines = Object.entries(tables).flatMap(([table, list]) => {
    const isDefined = definitions.some((line) => line.includes(`.${table.toUpperCase()}(`));
    const columns = [...new Set(list.flatMap(Object.keys))].map((column) => `${column} VARCHAR(9)`);
    const inserts = list.map(
      (row) => `INSERT INTO ${table}(${Object.keys(row).join()}) VALUES(${Object.values(row).map(literalOf).join()})`,
    );
    return isDefined ? inserts : [`CREATE MEMORY TABLE PUBLIC.${table}(${columns.join()})`, ...inserts];
  });
  return `${[...definitions, ...lines].join('\n')}\n`;
}

/** Imports such a script. */
export const importedRows = (rows: Rows, properties?: Readonly<Record<string, string>>, files: Files = {}) =>
  imported({ 'openfire.script': scriptOf(rows, properties), 'openfire.properties': 'modified=no', ...files });
