/** The golden state × event matrix of each machine: every cell says whether the event moves the
 *  machine, leaves it where it is, is ignored, or is refused (answered with an error). @module */
import { existsSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { goldenFileOf } from '../../docs/tools/matrices.ts';
import { catalogue } from '../../machines/catalogue.ts';
import { nodesOf } from '../../machines/engine/interpreter.ts';
import { reachedBy } from '../../src/inspector/data/matrix.ts';

describe('golden state × event matrix; after an intended change, run npm run generate', () => {
  for (const entry of catalogue) {
    test(`${entry.name}: every cell has its answer (${entry.spec})`, async () => {
      const { path, text } = goldenFileOf(entry);
      expect(existsSync(path), path).toBe(true);
      await expect(text).toMatchFileSnapshot(path);
    });
  }
});

test('the matrix of visit, whose counters are bounded together, has every transition', () => {
  const entry = catalogue.find(({ name }) => name === 'visit')!;
  const { machine } = entry.step;
  const taken = new Set<unknown>(
    reachedBy(entry).flatMap((state) => entry.alphabet.flatMap((event) => machine.getTransitionData(state, event))),
  );
  const all = nodesOf(machine.root).flatMap(({ transitions }) => [...transitions.values()].flat());
  expect([all.length > 0, all.filter((each) => !taken.has(each)).length]).toEqual([true, 0]);
});
