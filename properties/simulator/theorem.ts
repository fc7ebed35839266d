/** A theorem of the simulation: a statement, and a judge that sees what clients send and read. @module */
import type { Context } from './specification/context.ts';
import type { Statement } from './specification/statements.ts';
import type { Judge } from './judge.ts';
import type { Obligations } from './obligations.ts';
import type { World } from './world.ts';

export type { Statement };

export interface Theorem extends Statement {
  /** Makes the judge of one history; absent where the specification judges.
   *  @param specified what the specification has made of the log so far */
  readonly judge?: (world: World, ledger: Obligations, specified: Context) => Judge;
}
