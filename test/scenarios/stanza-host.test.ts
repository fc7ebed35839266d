/** Every scenario against a stanza host, unless its line `# Needs:` names a feature that is the embedder's. @module */
import { globSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { StanzaHostWorld } from '../support/world/stanza-host.ts';
import { readScenario, runScenario } from './scenario.ts';

/** What a stanza host leaves to its embedder. */
const features = [
  ...['archive', 'blocking', 'carbons', 'client state', 'discovery', 'flexible retrieval', 'last activity'],
  ...['privacy lists', 'private storage', 'push', 'rooms', 'roster changes'],
];

const scenarios = globSync(['*.txt', 'federated/*.txt'], { cwd: import.meta.dirname }).map((file) => {
  const text = readFileSync(`${import.meta.dirname}/${file}`, 'utf8');
  return { file, needs: /^# Needs: (.*)/m.exec(text)?.[1]?.split(', ') ?? [], ...readScenario(text) };
});

describe.each([
  ['at once', false],
  ['late', true],
])('scenarios, on a stanza host whose callbacks answer %s', (_, isLate) => {
  for (const { file, title, lines } of scenarios.filter(({ needs }) => needs.length === 0))
    test(`${file}: ${title}`, async () => {
      const world = await StanzaHostWorld.start({ isLate });
      await runScenario(lines, world);
      await world.dispose();
      expect(world.errors).toEqual([]);
    });
});

describe("scenarios that need an embedder's feature", () => {
  for (const { file, needs, lines } of scenarios.filter((each) => each.needs.length > 0))
    test(`${file} fails on a stanza host without ${needs.join(' and ')}`, async () => {
      const world = await StanzaHostWorld.start();
      expect(features).toEqual(expect.arrayContaining(needs));
      await expect(runScenario(lines, world)).rejects.toThrow(/^line \d+/);
      await world.dispose();
    });
});
