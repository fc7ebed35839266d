/** Every scenario against a stanza host, unless its line `# Needs:` names a feature that is the embedder's, or it is
 *  only for a whole server. @module */
import { globSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { hostFor, isForHosts } from './host.ts';
import { readScenario, runScenario } from './scenario.ts';

/** What neither a stanza host nor the guide's recipes have. */
const features = [
  ...['archive', 'blocking of stored messages', 'discovery', 'flexible retrieval', 'last activity'],
  ...['privacy lists', 'private storage', 'push', 'rooms of the same server', 'vCards'],
];

const scenarios = globSync(['*.txt', 'federated/*.txt'], { cwd: import.meta.dirname }).map((file) => {
  const text = readFileSync(`${import.meta.dirname}/${file}`, 'utf8');
  const needs = /^# Needs: (.*)/m.exec(text)?.[1]?.split(', ') ?? [];
  return { file, text, needs: needs.filter((each) => each !== 'rooms'), ...readScenario(text) };
});

describe.each([
  ['at once', false],
  ['late', true],
])('scenarios, on a stanza host whose callbacks answer %s', (_, isLate) => {
  for (const { file, text, title, lines } of scenarios.filter(({ needs }) => needs.length === 0))
    test.runIf(isForHosts(text))(`${file}: ${title}`, async () => {
      const world = await hostFor(text, isLate);
      await runScenario(lines, world);
      await world.dispose();
      expect(world.errors).toEqual([]);
    });
});

describe("scenarios that need an embedder's feature", () => {
  for (const { file, text, needs, lines } of scenarios.filter((each) => each.needs.length > 0))
    test(`${file} fails on a stanza host without ${needs.join(' and ')}`, async () => {
      const world = await hostFor(text);
      expect(features).toEqual(expect.arrayContaining(needs));
      await expect(runScenario(lines, world)).rejects.toThrow(/^line \d+/);
      await world.dispose();
    });
});
