/** What the stores of a hub in SQLite and in PostgreSQL ask of their database. Both have three tables: states, messages
 *  and members. The store's own rows and the logs of rooms are there too, under reserved names (keys.ts), so a role
 *  needs no rights on any other table. @module */

/** 1 is the schema that has no version row. 2 adds the numbers of log entries. */
export const SCHEMA_VERSION = 2;

/** @throws Error if this release can't read the schema */
export function checkVersion(version: number): void {
  if (version <= SCHEMA_VERSION) return;
  throw new Error(`The store is of a newer release of Waystate (schema ${version}; this one has ${SCHEMA_VERSION})`);
}

/** One statement, with its arguments. `ids` is a JSON array. */
export type Statement =
  | readonly ['add', name: string, id: string, json: string, limit: number]
  | readonly ['append', name: string, id: string, json: string, number: number]
  | readonly ['find', name: string, id: string]
  | readonly ['remove', name: string, ids: string]
  | readonly ['trim' | 'entries', name: string, first: number, last: number]
  | readonly ['save', name: string, state: string]
  | readonly ['state' | 'deleteState' | 'messages', name: string]
  | readonly ['join' | 'leave', name: string, room: string]
  | readonly ['heads', prefix: string]
  | readonly ['members'];

const READS: ReadonlySet<Statement[0]> = new Set(['find', 'entries', 'state', 'messages', 'heads', 'members']);
export const isWrite = ([kind]: Statement): boolean => !READS.has(kind);

/** A row of an answer. `key` is an id or a name, and `value` a message, a state or a room. */
export type Row = Readonly<Partial<Record<'key' | 'value' | 'number' | 'place', unknown>>>;

/** Thrown for a transaction of an epoch that is over. */
export class FencedOut extends Error {
  constructor() {
    super('Another hub has taken the store');
  }
}

export interface Database {
  /** Whether it knows the statement `append`. */
  readonly takesLogEntries: boolean;
  /** Carries statements out as one transaction, and gives the rows of each.
   *  @param epoch that of the caller, which the transaction checks first; undefined for a caller that is no owner
   *  @throws FencedOut */
  transact(statements: readonly Statement[], epoch: string | undefined): Row[][] | Promise<Row[][]>;
  /** Whether an error may be that of one statement, so that the others would work without it. */
  isRefusal(error: unknown): boolean;
  /** Begins an epoch, unless another owner lives. After a failure it may be called again with the same one.
   *  @param onFenced is called if the database finds between transactions that the epoch is over
   *  @returns the other owner, if there is one */
  claim(epoch: string, onFenced: () => void): string | undefined | Promise<string | undefined>;
  /** Ends the claim, if there is one. It ends in time even if the database is away. */
  release(): void | Promise<void>;
}
