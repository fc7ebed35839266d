/** What `npm run check` makes of its parts. Not here: that the real ones pass, which `.ci/run` shows. @module */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { root } from '../../../properties/mutants/code/fault.ts';
import { FirstFailure } from '../../../properties/commands/verdict/first-failure.ts';
import { runParts } from '../../../properties/commands/verdict/verdict.ts';
import type { Outcome, Part } from '../../../properties/commands/verdict/verdict.ts';

const partOf = (method: Part['method'], outcome: Outcome): Part => ({
  name: `the ${method} part`,
  method,
  run: () => Promise.resolve(outcome),
});
const proofs = partOf('proved', { extent: '3 statements', statements: ['T1.a', 'T1.d', 'T12'] });
const changed = partOf('explored', { extent: '1 scope', statements: ['T1.a reach', 'header'], warnings: ['changed'] });

async function outputOf(parts: readonly Part[], isStrict = false): Promise<[boolean, string]> {
  const lines: string[] = [];
  return [await runParts(parts, isStrict, (line) => lines.push(line)), lines.join('\n')];
}

test('the last screen counts the statements of each theorem by method, and passes none unjudged', async () => {
  const [hasPassed, output] = await outputOf([proofs, changed]);
  const screen = output.split('\n\n').at(-1) ?? '';
  expect(hasPassed).toBe(true);
  expect(screen).toMatch(/^T1 .* 2 +1 +- {2}holds\nT2 .* - +- +- {2}not judged$/m);
  expect(screen).toMatch(/further rules.* - +1 +- {2}holds[^]*Verdict: PASSED, with the warnings above\.$/);
  expect(screen.split('\n').length).toBeLessThan(24);
});

test('the last screen says how much each part has left out, and why', async () => {
  const leftOut = [
    ['requeued', 40],
    ['raced', 50],
    ['replaced', 1],
    ['requeued', 39],
  ] as const;
  const [, output] = await outputOf([
    proofs,
    partOf('explored', { extent: '1 scope', statements: [], cases: { judged: 1_870, leftOut } }),
    partOf('sampled', { extent: '1 history', statements: [], cases: { judged: 5, leftOut: [] } }),
  ]);
  expect(output.split('\n').slice(-3)).toEqual([
    'Left out in the explored part: 130 of 2,000 cases (6.5 %), most often requeued and raced.',
    'Left out in the sampled part: 0 of 5 cases.',
    'Verdict: PASSED.',
  ]);
});

test('a warning fails only a strict run, and hides no later failure', async () => {
  expect(await outputOf([changed], true)).toEqual([
    false,
    expect.stringMatching(/Warning: changed[^]*Verdict: FAILED/),
  ]);
  const [, output] = await outputOf([changed, partOf('sampled', { failure: 'a story' })], true);
  expect(output).toMatch(/a story\n\nVerdict: FAILED in the sampled part\.$/);
});

test('a hint is printed, and fails no run', async () => {
  const hinted = partOf('explored', { extent: '1 scope', statements: [], hints: ['Two states are equal.'] });
  expect(await outputOf([hinted], true)).toEqual([true, expect.stringMatching(/Hint: Two states[^]*PASSED\.$/)]);
});

test('a part that throws fails the check, and no later one runs', async () => {
  const run = vi.fn<Part['run']>();
  const [hasPassed, output] = await outputOf([
    { ...proofs, run: () => Promise.reject(new Error('no solver')) },
    { ...changed, run },
  ]);
  expect([hasPassed, run.mock.calls]).toEqual([false, []]);
  expect(output).toMatch(/no solver[^]*Not checked: the explored part\.$/);
});

test('the first failure is that of the earliest job, whichever thread ends first', () => {
  const queue = new FirstFailure<number, string>([1, 2, 3]);
  const jobs = queue[Symbol.iterator]();
  expect([jobs.next().value, jobs.next().value]).toEqual([1, 2]);
  queue.record(2, 'quick');
  expect(jobs.next().done).toBe(true);
  queue.record(1, 'slow');
  expect(queue.failure).toBe('slow');
});

test('the command tells the same story of a wrong machine with one thread and with two', ({ onTestFinished }) => {
  const traces = mkdtempSync(join(tmpdir(), 'waystate-check-'));
  onTestFinished(() => rmSync(traces, { recursive: true }));
  const NODE_OPTIONS = '--import=./properties/mutants/code/hook.ts';
  const env = { ...process.env, NODE_OPTIONS, WAYSTATE_CODE_FAULT: 'account-ignores-the-limit' };
  const [one, two] = ['1', '2'].map((jobs) => {
    const command = ['properties/commands/check.ts', '--jobs', jobs, '--traces', traces];
    const { status, stdout } = spawnSync(process.execPath, command, { cwd: root, env, encoding: 'utf8' });
    expect(status).toBe(1);
    return stdout.replaceAll(/^\[.*\n/gm, '');
  });
  expect(one).toMatch(
    /FAILED {2}[^]*see it: [^]*Verdict: FAILED in the machines\. Not checked: the scenarios, the two/,
  );
  expect(two).toBe(one);
});
