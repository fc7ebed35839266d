/** How a released test that fails today is listed. The lists: corrected.ts and unpromised.ts. @module */
import type { Commit } from '../history.ts';

export interface Difference {
  readonly reason: string;
  /** The commits in whose run the tests fail. A file that several have runs with the oldest of them, and with the
   *  last release. */
  readonly commits: readonly Commit[];
  /** By the end of a file's name, without `.test.ts`: a part of each test's title. */
  readonly tests: Readonly<Record<string, readonly string[]>>;
}
