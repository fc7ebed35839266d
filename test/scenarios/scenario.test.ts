/** A scenario is read alike from any editor, and can't pass without a step or over a silent line. @module */
import { expect, onTestFinished, test } from 'vitest';
import { InProcess } from '../support/world/in-process.ts';
import { StanzaHostWorld } from '../support/world/stanza-host.ts';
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

test.each(['sends', 'receives nothing', 'is closed', 'closes'])('"%s" fails over a silent line', async (act) => {
  const world = new InProcess();
  onTestFinished(() => world.dispose());
  const { lines } = readScenario(`account juliet\njuliet connects\njuliet falls silent\njuliet ${act}`);
  await expect(runScenario(lines, world)).rejects.toThrow(`line 4: juliet ${act}: but its line is silent`);
});

const silence = `account juliet
account romeo
romeo/orchard connects
juliet/phone connects
juliet/phone sends
  <presence to="romeo@localhost/orchard"/>
romeo/orchard receives
  <presence type="absent"/>
juliet/phone falls silent
300 seconds pass
romeo/orchard sends
  <message to="juliet@localhost/phone" type="headline"/>
89 seconds pass
romeo/orchard receives nothing
1 second passes
romeo/orchard receives
  <presence from="juliet@localhost/phone" type="unavailable"/>`;

test.each([
  ['the core', async () => new InProcess()],
  ['a stanza host', () => StanzaHostWorld.start()],
])('on %s, a silent line is given up 90 seconds after it is written to', async (_, start) => {
  const world = await start();
  onTestFinished(() => world.dispose());
  await runScenario(readScenario(silence).lines, world);
});
