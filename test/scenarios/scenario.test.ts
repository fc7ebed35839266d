/** A scenario is read alike from any editor, and can't pass without a step. @module */
import { expect, onTestFinished, test } from 'vitest';
import { InProcess } from '../support/world/in-process.ts';
import { readScenario, runScenario } from './scenario.ts';

const rows = ['# A title', '', 'juliet sends', '  <presence/>', 'juliet closes'];

test.each([
  ['LF', rows.join('\n')],
  ['CRLF', rows.join('\r\n')],
  ['CR', rows.join('\r')],
  ['a byte-order mark', `\uFEFF${rows.join('\n')}`],
])('a scenario with %s has its title, steps and line numbers', (_, text) => {
  expect(readScenario(text)).toEqual({
    title: 'A title',
    lines: [
      { number: 3, words: 'juliet sends', xml: '<presence/>\n' },
      { number: 5, words: 'juliet closes', xml: '' },
    ],
  });
});

test.each(['', '# Only a title\n'])('the scenario %j fails, because it has no steps', async (text) => {
  const world = new InProcess();
  onTestFinished(() => world.dispose());
  await expect(runScenario(readScenario(text).lines, world)).rejects.toThrow('has no steps');
});
