/** Reads the long texts (CLOB) of an HSQLDB database. A row has only the number of such a text. The table `LOB_IDS`
 *  has its length, and `LOBS` the blocks of the file `.lobs` that hold it, in UTF-16. @module */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { exists, InputError, limits } from '../syntax/input.ts';
import type { Tables } from './tables.ts';

/** HSQLDB's own tables that locate the texts, which no script defines. */
export const lobTables = {
  lobs: ['block_addr', 'block_count', 'block_offset', 'lob_id'],
  lob_ids: ['lob_id', 'lob_length', 'lob_usage_count', 'lob_type'],
} as const;

/** Its others, which list free blocks and compressed parts. */
export const otherLobTables = ['blocks', 'parts'];

export function defineLobTables(tables: Tables): void {
  for (const [table, names] of Object.entries(lobTables)) {
    const columns = names.map((name) => ({ name, type: 'bigint', default: null }));
    tables.create(table, columns);
  }
}

/** Puts each text in the place of its number, and removes a row whose text is not in the file.
 *  @param blockSize in bytes
 *  @throws InputError if the file is needed and missing */
export function resolveLobs(
  file: string,
  blockSize: number,
  tables: Tables,
  onLost: (reason: string, table: string) => void,
): void {
  let descriptor: number | undefined;
  try {
    for (const [table, { columns }] of tables.all) {
      for (const { name } of columns.filter(({ type }) => type === 'clob')) {
        tables.replace(table, name, (id) => {
          const text = readLob((descriptor ??= open(file)), blockSize, tables, id);
          if (text === undefined) onLost(`a row whose text is not in ${basename(file)}, or is too long`, table);
          return text;
        });
      }
    }
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

function open(file: string): number {
  if (exists(file) && statSync(file).isFile()) return openSync(file, 'r');
  throw new InputError(file, undefined, 'this file is missing, and has the long texts; copy the whole folder');
}

const countOf = (text = ''): number => (/^\d{1,10}$/.test(text) ? Number(text) : NaN);

function readLob(descriptor: number, blockSize: number, tables: Tables, id: string): string | undefined {
  const length = countOf(tables.find('lob_ids', { lob_id: id })?.['lob_length']);
  if (!(length <= limits.length)) return undefined;
  const bytes = Buffer.alloc(2 * length);
  let filled = 0;
  for (const { block_addr: address, block_count: count } of tables.rows('lobs', { lob_id: id }, 'block_offset')) {
    const [position, size] = [
      countOf(address) * blockSize,
      Math.min(countOf(count) * blockSize, bytes.length - filled),
    ];
    if (Number.isNaN(position + size) || readSync(descriptor, bytes, filled, size, position) < size) return undefined;
    filled += size;
  }
  return filled === bytes.length ? bytes.swap16().toString('utf16le') : undefined;
}
