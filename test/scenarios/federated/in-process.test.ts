/** Every scenario of two servers, against two cores and two clusters in this process. @module */
import { readFileSync, readdirSync } from 'node:fs';
import { describe, test } from 'vitest';
import { TwoServers } from '../../support/world/two-servers.ts';
import { readScenario, runScenario } from '../scenario.ts';

describe.each(['servers', 'clusters'])('scenarios of two %s, in process', (kind) => {
  for (const file of readdirSync(import.meta.dirname).filter((name) => name.endsWith('.txt'))) {
    const { title, lines } = readScenario(readFileSync(`${import.meta.dirname}/${file}`, 'utf8'));
    test(`${file}: ${title}`, async () => {
      const world = new TwoServers(kind === 'clusters');
      await runScenario(lines, world);
      await world.dispose();
    });
  }
});
