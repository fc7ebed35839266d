/** Every scenario with sockets and homes on three nodes. @module */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { readScenario, runScenario } from '../../../scenarios/scenario.ts';
import { Clustered } from '../../../support/world/clustered.ts';

const folder = join(import.meta.dirname, '../../../scenarios');

describe.each([
  [1, 'off'],
  [2, 'off'],
  [12, 'off'],
  [2, 'on'],
  [12, 'on'],
])('scenarios, on three nodes with %i shards and the archive %s', (shards, archive) => {
  for (const file of readdirSync(folder).filter((name) => name.endsWith('.txt'))) {
    const { title, lines } = readScenario(readFileSync(join(folder, file), 'utf8'));
    test(`${file}: ${title}`, async () => {
      const world = new Clustered({ shards, config: archive === 'on' ? { archive: {} } : {} });
      await runScenario(lines, world);
      await world.dispose();
    });
  }
});
