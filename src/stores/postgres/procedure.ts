/** The shape of an operation that the database carries out by itself, so that a whole group takes one round trip.
 *  Variables of PL/pgSQL begin with an underscore, which no column does; `r` is the request. Not here: the table of all
 *  of them (procedures.ts). @module */
import type { StoreOperation, StoreOperations, StoreReply } from '../../core/store/store.ts';

/** @internal */
export interface Procedure<O extends StoreOperation> {
  /** A block of PL/pgSQL that returns `jsonb`. To refuse a request it returns before it has written anything, and
   *  `reply` throws. */
  readonly sql: string;
  /** Fields that `r` has in addition to the request's parameters, or instead of them. */
  readonly send?: (request: StoreOperations[O]['request']) => object;
  /** Makes the reply of what the block has returned, where they differ. */
  readonly reply?: (answer: never, request: StoreOperations[O]['request']) => StoreReply<O>;
}

/** The procedures of the operations whose names begin with a noun.
 *  @internal */
export type ProceduresOf<Noun extends string> = {
  readonly [O in Extract<StoreOperation, `${Noun}.${string}`>]: Procedure<O>;
};

/** Whether a process has the database to itself, or others write at the same time.
 *  @internal */
export type Use = 'alone' | 'shared';

/** The statement that makes a function.
 *  @internal */
export const define = (head: string, block: string): string =>
  `CREATE OR REPLACE FUNCTION ${head} LANGUAGE plpgsql AS $$ ${block} $$;\n`;

/** The settings of a function that reads. A plan that is made for an empty table stays, and must not sort a full one.
 *  @internal */
export const planning = 'STABLE SET enable_sort = off SET jit = off';

/** A block that returns one value, or null where the query has no row.
 *  @internal */
export const one = (query: string): string => `BEGIN RETURN to_jsonb((${query})); END`;

/** A block that returns a list.
 *  @internal */
export const all = (query: string): string => `BEGIN RETURN to_jsonb(ARRAY(${query})); END`;

/** A block that returns whether a statement has found a row.
 *  @internal */
export const found = (statement: string): string => `BEGIN ${statement}; RETURN to_jsonb(FOUND); END`;

/** The number of the account that a request names.
 *  @internal */
export const accountId = "(SELECT id FROM account WHERE jid = r->>'account')";

/** A statement that answers a list with `beyondAscii`, from a column of `account` or `room`.
 *  @internal */
export const ifBeyondAscii = (column: string, table: 'account' | 'room'): string => `
  IF r ? 'beyondAscii' THEN RETURN to_jsonb(ARRAY(
    SELECT ${column} FROM ${table}
    WHERE length(jid) <> octet_length(jid) AND substr(jid, strpos(jid, '@') + 1) = r->>'domain'));
  END IF;`;

/** A list of a request, as an array of texts.
 *  @internal */
export const texts = (name: string): string => `ARRAY(SELECT jsonb_array_elements_text(r->'${name}'))`;

/** A block that adds rows to `_page` until there is one more than fits. PostgreSQL counts code points, which are never
 *  more than the code units that the limit means: so it reads enough, and `fitting` (../operations.ts) makes the cut.
 *  @internal */
export const paging = (query: string): string => `
  DECLARE _row record; _length bigint := 0;
  BEGIN
    FOR _row IN ${query} LOOP
      _page := array_append(_page, jsonb_strip_nulls(to_jsonb(_row)));
      _length := _length + length(_row.xml);
      EXIT WHEN cardinality(_page) > (r->'limit')::bigint OR (cardinality(_page) > 1 AND _length > (r->'maxLength')::bigint);
    END LOOP;
  END;`;

/** A `paging` block that reads from the end that the request asks for.
 *  @internal */
export const pagingBy = (query: string, ...columns: readonly string[]): string => `
  IF (r->'isLast')::boolean THEN ${paging(`${query} ORDER BY ` + `${columns.map((column) => `${column} DESC`).join()} ` + `LIMIT (r->'limit')::bigint + 1`)}
  ELSE ${paging(`${query} ORDER BY ${columns.join()} LIMIT (r->'limit')::bigint + 1`)}
  END IF;`;

/** Parses a record. Records are stored and sent as text, since `jsonb` would sort their keys.
 *  @internal */
export const parsed = <T>(text: string | null): T => JSON.parse(text ?? 'null') as T;

/** A JSON replacer that clamps numbers and repairs strings: JSON has no Infinity, and UTF-8 no lone surrogate.
 *  @internal */
export function representable(_key: string, value: unknown): unknown {
  if (typeof value === 'number') return Math.max(Number.MIN_SAFE_INTEGER, Math.min(value, Number.MAX_SAFE_INTEGER));
  return typeof value === 'string' ? value.toWellFormed() : value;
}

/** Refuses a request.
 *  @internal */
export function refuse(reason: Error): never {
  throw reason;
}
