/** Group commit for the store of a hub: the calls of one turn of the event loop, and those that come during a
 *  transaction, share the next one. @module */
import { setImmediate } from 'node:timers';
import type { Database, Row, Statement } from './database.ts';

/** Bounds the memory and the time of one transaction. */
const MOST_CALLS = 500;

interface Call {
  readonly statements: readonly Statement[];
  readonly epoch: string | undefined;
  readonly resolve: (answers: Row[][]) => void;
  readonly reject: (error: unknown) => void;
  /** Its group was refused, so it gets a transaction of its own. */
  readonly isAlone?: boolean;
}

export class Groups {
  readonly #database: Database;
  readonly #calls: Call[] = [];
  #running: Promise<void> | undefined;

  constructor(database: Database) {
    this.#database = database;
  }

  /** Carries out all of these statements or none, and gives the rows of each once they are committed. */
  run(statements: readonly Statement[], epoch: string | undefined): Promise<Row[][]> {
    return new Promise((resolve, reject) => {
      if (this.#calls.push({ statements, epoch, resolve, reject }) === 1) setImmediate(() => void this.flush());
    });
  }

  /** Carries out the calls that wait. With a synchronous database they are committed when this returns. */
  async flush(): Promise<void> {
    while (this.#running !== undefined || this.#calls.length > 0) {
      this.#running ??= this.#commit(this.#nextGroup())?.finally(() => (this.#running = undefined));
      if (this.#running !== undefined) await this.#running;
    }
  }

  #nextGroup(): Call[] {
    const [first] = this.#calls;
    const end = this.#calls.findIndex(({ epoch }, index) => epoch !== first?.epoch || index === MOST_CALLS);
    return this.#calls.splice(0, first?.isAlone === true ? 1 : end < 0 ? Infinity : end);
  }

  #commit(group: readonly Call[]): Promise<void> | undefined {
    const answer = (rows: Row[][]): void => {
      for (const { statements, resolve } of group) resolve(rows.splice(0, statements.length));
    };
    const fail = (error: unknown): void => {
      if (group.length > 1 && this.#database.isRefusal(error))
        this.#calls.unshift(...group.map((call) => ({ ...call, isAlone: true })));
      else for (const { reject } of group) reject(error);
    };
    try {
      const statements = group.flatMap((call) => call.statements);
      const rows = this.#database.transact(statements, group[0]?.epoch);
      if (rows instanceof Promise) return rows.then(answer, fail);
      answer(rows);
    } catch (error) {
      fail(error);
    }
    return undefined;
  }
}
