/** The inputs and transitions that a run need not reach, each with its reason. All others must occur in every run.
 *  @module */

export interface Exception {
  /** Matches names as `npm run properties -- --coverage` lists them. */
  readonly pattern: RegExp;
  /** `impossible`: the server never does it. `elsewhere`: it needs surroundings that the simulation lacks, and other
   *  tests have. `rare`: it occurs, but not in every run; `--thorough` must reach it. */
  readonly kind: 'impossible' | 'elsewhere' | 'rare';
  readonly reason: string;
}

export const exceptions: readonly Exception[] = [];
