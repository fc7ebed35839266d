/** The installed package beside a project's own fast-check: its types and its properties fit ours. @module */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Project } from './installed.ts';

const tsc = join(import.meta.dirname, '../../../node_modules/typescript-native/bin/tsc');

const program = `
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { assertProperty, clientHistories, playHistory } from 'waystate/guarantees';
import { check, histories, theorems } from 'waystate/properties';
import type { Theorem } from 'waystate/properties';

let isReset = false;
const reset = () => void (isReset = true);
const cases = fc.record({ history: clientHistories().chain((each) => fc.constant(each)) });
const nobodyWrites = fc.property(cases, fc.scheduler(), async ({ history }, scheduler) => {
  assert(isReset, 'the hook has not run');
  isReset = false;
  fc.pre(history.rounds.length > 0);
  // @ts-expect-error A history that had lost its type would have this too.
  void history.absent;
  assert.deepEqual((await playHistory(history, { scheduler })).messages.map(({ id }) => id), []);
});
const failure = (parameters: { seed: number; path?: string; endOnFailure: true }) =>
  assertProperty(nobodyWrites, { ...parameters, plugins: [fc.beforeEach(reset)] })
    .then(String, ({ message }: Error) => message);
const story = await failure({ seed: 1, endOnFailure: true });
const again = await failure({ seed: 1, path: /path: '(.*?)'/.exec(story)![1]!, endOnFailure: true });

const holds = fc.property(clientHistories('visits'), async (history) => void (await playHistory(history)));
await assertProperty(holds, { seed: 1, numRuns: 1 });

let shrunk = Infinity;
const isShort = fc.property(clientHistories(), async ({ rounds }) => {
  if (rounds.flat().length > 1) assert.fail(String((shrunk = rounds.flat().length)));
});
await assert.rejects(assertProperty(isShort, { seed: 1 }), /Counterexample/);

const given = fc.tuple(histories({ steps: 5 }), histories({ steps: 5 })).map((parts) => parts.flat());
const fault = (_: unknown, { length }: { length: number }) => (length > 2 ? 'long' : undefined);
const short: Theorem = { ...theorems[0]!, given, fault };
const steps = (await check(short, { runs: 20, seed: 1 })).failure?.history.length;
console.log(JSON.stringify({ story, again, shrunk, steps }));
`;

describe('with its own fast-check', () => {
  let project: Project;
  beforeAll(() => {
    project = new Project(['@types/node', 'fast-check'], { isHoisted: false });
    project.write('own.ts', program);
  });
  afterAll(() => project.remove());

  test('a program that mixes its arbitraries with ours has no type error', async () => {
    const options = '--strict --noEmit --skipLibCheck --module nodenext --types node'.split(' ');
    expect(await project.run(process.execPath, tsc, ...options, 'own.ts')).toMatchObject({ code: 0, stdout: '' });
  });

  test('its properties run with their hooks, shrink our histories, and fail with a story that replays', async () => {
    const { stdout, stderr } = await project.run(process.execPath, 'own.ts');
    expect(stderr).toBe('');
    const { story, again, shrunk, steps } = JSON.parse(stdout);
    expect(story).toMatch(/writes m\d+ [^]*“m\d+” was not owed[^]*again: \{ seed: 1, path:/);
    expect(again.split('\n').slice(1)).toEqual(story.split('\n').slice(1));
    expect([shrunk < 6, steps]).toEqual([true, 3]);
  });
});
