/** The scenarios with stops, time and faults of the store, against the core and against a stanza host. @module */
import { readFileSync, readdirSync } from 'node:fs';
import { describe, test } from 'vitest';
import { ControlledCore } from '../../support/world/controlled-core.ts';
import { StanzaHostWorld } from '../../support/world/stanza-host.ts';
import { readScenario, runScenario } from '../scenario.ts';

describe.each([
  ['the core', async () => new ControlledCore()],
  ['a stanza host', () => StanzaHostWorld.start()],
])('scenarios of faults, on %s', (_, start) => {
  for (const file of readdirSync(import.meta.dirname).filter((name) => name.endsWith('.txt'))) {
    const { title, lines } = readScenario(readFileSync(`${import.meta.dirname}/${file}`, 'utf8'));
    test(`${file}: ${title}`, async () => {
      const world = await start();
      await runScenario(lines, world);
      await world.dispose();
    });
  }
});
