/** The explorer's runs as stories. @module */
import { expect, test } from 'vitest';
import { accountChecks } from '../../../properties/checker/account/check.ts';
import { checks } from '../../../properties/checker/checks.ts';
import { counterexampleOfControl } from '../../../properties/checker/counterexample.ts';
import { movesOf } from '../../../properties/checker/explore.ts';
import { composedCheck } from '../../../properties/checker/scopes.ts';
import { runText, withStory } from '../../../properties/checker/story/story.ts';
import { replayExplorer, traceOf } from '../../../properties/checker/trace.ts';
import { Random } from '../../../properties/random/world/random.ts';
import { decodeTrace, encodeTrace } from '../../../src/core/traces/trace.ts';

test('a run of the joined machines says who does what, what she reads, and what is wrong', () => {
  const trace = withStory(counterexampleOfControl('no-drain'));
  expect(
    runText(trace)
      .split('\n')
      .map((line) => line.trim()),
  ).toEqual([
    '0  Nobody is logged in',
    'Juliet is juliet@localhost/phone',
    '1  Juliet logs in',
    'Juliet: session connected, presence connected, route open',
    '2  Juliet joins room 1',
    '3  Juliet closes the stream',
    'Juliet: session connected → ended, presence connected → ended, route open → closed',
    'Juliet reads “The stream is closed”',
    '✗  Room 1 is sent unavailable presence. The client does not get the answer that a room owes it.',
  ]);
  expect([...replayExplorer(decodeTrace(encodeTrace(trace)))]).toEqual(trace.steps);
});

test('a run of one machine has no users, and keeps its labels', () => {
  const check = checks.find(({ name }) => name === 'route alone')!;
  const trace = withStory(traceOf(check, check.scopes[0]!.name, ['the machine begins'], { broken: 'T2.c drain' }));
  expect([trace.header.story, runText(trace)]).toEqual([undefined, expect.stringContaining('1  the machine begins')]);
});

test.for([composedCheck, ...accountChecks])("no story of $name has the explorer's own words", (check) => {
  const random = new Random(1);
  for (const scope of check.scopes.filter(({ run }) => run === 'test')) {
    const [system, way] = [scope.system(), [] as string[]];
    for (let moves = movesOf(system, system.initial); moves.length > 0 && way.length < 12;) {
      const { label, state } = random.pick(moves);
      way.push(label);
      moves = movesOf(system, state);
    }
    const { steps = [], ending } = withStory(traceOf(check, scope.name, way, { broken: 'T2.a' })).header.story ?? {};
    const words = [ending, ...steps.flatMap(({ label, read }) => [label, ...read.map(({ text }) => text)])];
    expect(steps).toHaveLength(way.length + 1);
    expect(words.join('\n')).not.toMatch(/\b[ab]\d\b|xstate|timer "|comes:|<\/|presence\.\w|\bself\b|#\d|undefined/);
  }
});
