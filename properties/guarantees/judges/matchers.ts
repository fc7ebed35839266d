/** The assertions of the two guarantees. They are not vitest's, because the package depends on no test runner.
 *  @module */
import { AssertionError } from 'node:assert';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';

export type Matchers = Record<'toBe' | 'toEqual' | 'toContain' | 'toBeGreaterThan', (expected: unknown) => void>;

/** @param name begins the message of a failure */
export function matchersOf(actual: unknown, name: string): Matchers {
  const matcher = (verb: string, holds: (expected: unknown) => boolean) => (expected: unknown) => {
    if (holds(expected)) return;
    const message = `${name}: expected ${fc.stringify(actual)} to ${verb} ${fc.stringify(expected)}`;
    throw new AssertionError({ message });
  };
  return {
    toBe: matcher('be', (expected) => actual === expected),
    toEqual: matcher('equal', (expected) => isDeepStrictEqual(actual, expected)),
    toContain: matcher('contain', (expected) => Array.isArray(actual) && actual.includes(expected)),
    toBeGreaterThan: matcher('be greater than', (expected) => Number(actual) > Number(expected)),
  };
}
