/** The explorer's runs as stories. @module */
import { expect, test } from 'vitest';
import { stepAccount } from '../../../machines/index.ts';
import { exactHost } from '../../../properties/checker/account/check.ts';
import { accountScopes } from '../../../properties/checker/account/scopes.ts';
import { AccountSystem } from '../../../properties/checker/account/system.ts';
import { checks } from '../../../properties/checker/checks.ts';
import { counterexampleOf, counterexampleOfControl } from '../../../properties/checker/counterexample.ts';
import { movesOf } from '../../../properties/checker/explore.ts';
import type { Move } from '../../../properties/checker/explore.ts';
import { replayExplorer, traceOf } from '../../../properties/checker/trace.ts';
import { storyText } from '../../../properties/random/story/text.ts';
import { Random } from '../../../properties/random/world/random.ts';
import { decodeTrace, encodeTrace } from '../../../src/core/traces/trace.ts';

test('a run of the joined machines says who does what, what she reads, and what is wrong', () => {
  const trace = counterexampleOfControl('no-drain');
  expect(
    storyText(trace.header.story)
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

test('a run of one machine is Juliet’s, and says what her machine orders and must order', () => {
  const mutant = 'route: open on drain.begun #2: double closeRoute';
  const scope = 'route, any order of events';
  const { header } = counterexampleOf({ mutant, check: 'route alone', scope, statement: 'T2.c drain' });
  expect(storyText(header.story).split(/\n */)).toEqual([
    '  0  Only the route machine of Juliet runs',
    'Juliet is juliet@localhost/phone',
    '1  The machine begins',
    'Juliet: route open',
    '2  The session ends',
    'Juliet: route open → closed',
    '✗  Juliet’s route machine orders closeRoute and closeRoute. What must be ordered: closeRoute.',
  ]);
});

test('the step of an account that breaks a statement has the moves of its machines', () => {
  const scope = accountScopes.find(({ logins }) => logins[0]?.comes === 'first')!;
  // This account answers any event but a login by closing the route.
  const step: typeof stepAccount = (state, event, observerOf) => {
    const { session } = state.sessions[0] ?? {};
    const taken = stepAccount(state, session ? { type: 'stream.lost', session } : event, observerOf);
    return { ...taken, ignored: true };
  };
  const system = new AccountSystem(scope, exactHost, { step });
  const [{ label, broken }] = movesOf(system, system.initial) as [Move];
  expect(broken).not.toEqual([]);
  expect(system.did(system.initial, label)).toContainEqual(
    expect.objectContaining({ machine: 'route', from: 'open', to: 'closed', effects: [{ type: 'closeRoute' }] }),
  );
  expect(system.begun(system.initial, label).map(({ state }) => state)).toEqual(['ended', 'ended', 'closed']);
});

test.for(checks)("no story of $name has the explorer's own words", (check) => {
  const random = new Random(1);
  for (const scope of check.scopes.filter(({ run }) => run === 'test')) {
    const [system, way] = [scope.system(), [] as string[]];
    for (let moves = movesOf(system, system.initial); moves.length > 0 && way.length < 12;) {
      const { label, state } = random.pick(moves);
      way.push(label);
      moves = movesOf(system, state);
    }
    const trace = traceOf(check, scope.name, way, { broken: 'T2.a' });
    const { steps, ending } = trace.header.story;
    const words = [ending, ...steps.flatMap(({ label, read }) => [label, ...read.map(({ text }) => text)])];
    expect(steps).toHaveLength(way.length + 1);
    expect([...words, JSON.stringify(trace.steps)].join('\n')).not.toMatch(/\b([ab]\d|u|v|somebody)\b/);
    if (check.machines.length !== 1)
      expect(words.join('\n')).not.toMatch(/xstate|timer "|comes:|<\/|presence\.\w|\bself\b|#\d|undefined/);
  }
});
