/** Each run plays the same cases: fast-check has a seed (setup.ts), and no test draws from a source without one. Random
 *  bytes for keys and nonces decide no case. @module */
import { globSync, readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

test('seeds: a property that names no seed plays the same cases each time', async () => {
  const play = async (): Promise<readonly number[]> => {
    const cases: number[] = [];
    await fc.assert(fc.property(fc.integer(), (each) => void cases.push(each)));
    return cases;
  };
  expect(await play()).toEqual(await play());
  expect(new Set(await play()).size).toBeGreaterThan(1);
});

test('seeds: no test draws a number without a seed, or changes the seed of the others', () => {
  const unseeded = /\bMath\.random\(|\brandomInt\(|\bseed\b.*\bDate\.now\(|[cC]onfigureGlobal\(/;
  const tests = `${import.meta.dirname}/..`;
  const files = globSync('**/*.{ts,js}', { cwd: tests });
  const found = files.filter((file) => unseeded.test(readFileSync(`${tests}/${file}`, 'utf8')));
  expect(found).toEqual(['support/setup.ts']);
});
