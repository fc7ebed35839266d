/** A theorem of the simulation: a statement, and a judge that sees what clients send and read. @module */
import type { Context } from '../specification/context.ts';
import type { ExcuseName } from './excuses.ts';
import type { Judge } from './judge.ts';
import type { Obligations } from './obligations.ts';
import type { World } from './world.ts';

/** What is always true, in words. */
export interface Statement {
  /** As in docs/explanation/what-is-proved.md. */
  readonly number: string;
  readonly name: string;
  readonly statement: string;
  /** What clients or the operator can choose so that nothing is owed. A failure is no such choice. */
  readonly unless?: string;
  /** The excuses that its judge may cite. */
  readonly excuses: readonly ExcuseName[];
  readonly spec: readonly string[];
}

export interface Theorem extends Statement {
  /** Makes the judge of one history; absent where the specification judges.
   *  @param specified what the specification has made of the log so far */
  readonly judge?: (world: World, ledger: Obligations, specified: Context) => Judge;
}
