/** What is said of a core that is wrong on purpose. Not here: the cores (wrong-cores.ts, wrong-archives.ts). @module */
import type { CoreMaker } from './world.ts';

/** A core that does something wrong. */
export interface WrongCore {
  /** Stable: traces and the command line refer to it. */
  readonly name: string;
  /** What it does, after "a core that". */
  readonly about: string;
  readonly make: CoreMaker;
  /** The names of theorems that must not survive it. */
  readonly refutes: readonly string[];
  /** How long a dialogue is at most that shows it, where it takes more than a few acts to get there. */
  readonly longest?: number;
  /** Within how many histories it is refuted, where that takes many. */
  readonly within?: number;
}
