/** The two properties refute the two behaviours of Openfire, and fast-check shrinks each to its plainest case.
 *  @module */
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { tellArticle } from '../../../properties/guarantees/article.ts';
import { GUARANTEE_HISTORIES, runGuarantees } from '../../../properties/guarantees/spawn.ts';
import { storyText } from '../../../properties/random/story/text.ts';
import { decodeTrace } from '../../../src/core/traces/trace.ts';

test('a route that lasts only as long as presence loses a message, and the goodbye of a remote room', () => {
  const { isHolding, output } = runGuarantees(2, GUARANTEE_HISTORIES, '--openfire');
  expect(isHolding).toBe(false);
  const files = [...output.matchAll(/see it: npm run waystate -- inspect (\S+guarantee-\S+)/g)].map(
    ([, file = '']) => file,
  );
  const traces = files.map((file) => decodeTrace(readFileSync(file, 'utf8')));
  const stories = traces.flatMap(({ header }) => header.story ?? []);
  expect(stories.map(({ steps, ending }) => [...steps.slice(1).map(({ label }) => label), ending])).toEqual([
    ['Juliet writes m1 to Romeo', 'Romeo was owed message m1, and it never came.'],
    [
      'Juliet becomes available',
      'Juliet asks to join the room hall',
      'Juliet closes the stream',
      'Juliet was owed the goodbye of the room hall, and it never came.',
    ],
  ]);
  expect(output).toMatch(/--path first:[^]*--path second:[^]*Both guarantees fail\.$/);
  for (const story of stories) expect(output).toContain(storyText(story));
  const routes = traces.map(({ steps }) =>
    steps
      .flatMap(({ transitions }) => transitions)
      .filter(({ machine, of, from, to }) => machine === 'route' && of === 'juliet@verona.test/phone' && from !== to)
      .map(({ to }) => to),
  );
  expect(routes).toEqual([['closed'], ['closed', 'open', 'closed']]);
});

test('the article’s cases hold, and with the bug they fail in a few steps', async () => {
  const told = async (): Promise<string[]> => {
    const stories = [];
    for await (const story of tellArticle()) stories.push(story);
    return stories;
  };
  expect((await told()).map((story) => story.split('\n')[1])).toEqual(['  holds', '  holds', '  holds']);
  vi.stubEnv('WAYSTATE_OPENFIRE', '1');
  onTestFinished(() => void vi.unstubAllEnvs());
  const stories = await told();
  expect(stories).toEqual([
    expect.stringMatching(/Juliet writes m1 to Romeo[^]*Romeo was owed message m1, and it never came/),
    expect.stringMatching(/Juliet becomes unavailable[^]*owed the goodbye of the room hall, and it never came/),
    expect.stringMatching(/Juliet goes invisible[^]*owed the goodbye of the room hall, and it never came/),
  ]);
  expect(stories.map((story) => story.match(/^ {2}[1-9] {2}/gm)?.length)).toEqual([1, 3, 3]);
});
