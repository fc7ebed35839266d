/** A theorem of the simulation: a statement, and a judge that sees what clients send and read. @module */
import type { Judge } from './judge.ts';
import type { World } from './world.ts';

/** Counts one occurrence of the theorem's premise; with a fault, the theorem is broken. */
export type Check = (fault?: string | false) => void;

/** What is always true, in words. */
export interface Statement {
  /** As in docs/explanation/what-is-proved.md. */
  readonly number: string;
  readonly name: string;
  readonly statement: string;
  /** Where nothing is claimed. */
  readonly exempt: string;
  readonly spec: readonly string[];
}

export interface Theorem extends Statement {
  /** Makes the judge of one history. */
  readonly judge: (world: World, check: Check) => Judge;
}
