/** A campaign goes on after a failure, groups failures by cause and reduces one of each; and what a person sees of a
 *  failure. @module */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { execFile } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Campaign } from '../../../properties/commands/campaign/campaign.ts';
import { perform } from '../../../properties/commands/campaign/jobs.ts';
import type { Job } from '../../../properties/commands/campaign/jobs.ts';
import { campaignJobsOf, coreJobsOf, jobsOf } from '../../../properties/commands/campaign/plan.ts';
import { Pool } from '../../../properties/commands/campaign/pool.ts';
import { causeOf, check, statements } from '../../../properties/simulator/check.ts';
import { Counts } from '../../../properties/simulator/coverage/counts.ts';
import { exceptionOf, exceptions } from '../../../properties/simulator/coverage/exceptions.ts';
import { gapsOf } from '../../../properties/simulator/coverage/report.ts';
import { traceOf } from '../../../properties/simulator/trace.ts';
import { MAX_LINES, storyText } from '../../../properties/random/story/text.ts';
import type { Act } from '../../../properties/simulator/generator/acts.ts';
import { DEVICES, plainProfile, plainSettings } from '../../../properties/simulator/generator/settings.ts';
import { allTheorems } from '../../../properties/random/theorems.ts';
import { without } from '../simulator/wrong-servers.ts';

const root = join(import.meta.dirname, '..', '..', '..');

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'waystate-campaign-'));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

/** @param env further variables of the environment */
function run(script: string, args: string, env = {}) {
  const options = { cwd: folder(), env: { ...process.env, ...env } };
  return new Promise<{ code: unknown; stdout: string; cwd: string }>((resolve) => {
    execFile(
      process.execPath,
      [join(root, 'properties/commands', script), ...args.split(' ')],
      options,
      (error, stdout) => resolve({ code: error?.code ?? 0, stdout, cwd: options.cwd }),
    );
  });
}

test('a run plays every theorem of the core, and each seed of the server once', () => {
  const jobs = jobsOf({ seed: 5, scale: 1, runs: 25, traces: '' });
  const names = jobs.flatMap((job) => (job.kind === 'core' && job.core === undefined ? job.theorems : []));
  expect(names.toSorted()).toEqual(allTheorems.map(({ name }) => name).sort());
  expect(jobs.flatMap((job) => (job.kind === 'server' ? `${job.seed}+${job.runs}` : []))).toEqual([
    '5+10',
    '15+10',
    '25+5',
  ]);
});

test('a campaign plays the jobs of default runs, and no history twice', () => {
  const jobs = [...campaignJobsOf(7, 600, '')];
  const sorted = (list: object[]) => list.map((job) => JSON.stringify(job)).sort();
  expect(sorted(jobs)).toEqual(sorted([7, 307].flatMap((seed) => jobsOf({ seed, scale: 1, traces: '' }))));
  expect(new Set(sorted(jobs)).size).toBe(jobs.length);
  expect(new Set(jobs.slice(0, 4).map(({ kind }) => kind)).size).toBe(4);
});

test('theorems that share their histories name the one that fails', async () => {
  const [job] = coreJobsOf(allTheorems, { seed: 1, scale: 1, runs: 50, traces: folder() }, 'no-goodbye').filter(
    ({ theorems }) => theorems.length > 1,
  );
  expect((await perform(job!)).findings.map(({ cause }) => cause)).toEqual([
    "a stream ends with the resource's own goodbye",
  ]);
});

test('threads count what one thread does', async () => {
  const jobs = [1, 2, 3].map((seed) => ({ kind: 'server', seed, runs: 1, isCounted: true }) as const);
  const [pool, counts] = [new Pool({ countsFunctions: false }, 2), new Counts()];
  onTestFinished(() => pool.close());
  await pool.run(jobs, ({ tallies }) => counts.add(tallies));
  expect(counts.tallies).toEqual((await perform({ ...jobs[0]!, runs: 3 })).tallies);
});

test('a campaign goes on after a failure, groups by cause, and saves one history of each', async () => {
  const hook = `--import=${join(root, 'properties/mutants/code/hook.ts')}`;
  const env = { NODE_OPTIONS: hook, WAYSTATE_CODE_FAULT: 'store-without-presence-when-push-is-on' };
  const { code, stdout, cwd } = await run('simulate.ts', '--seed 1 --runs 20 --ticks 600 --jobs 1', env);
  const sizes = [...stdout.slice(stdout.indexOf('By cause:')).matchAll(/^ +(\d+) {2}T/gm)].map(([, size]) =>
    Number(size),
  );
  const failed = sizes.reduce((a, b) => a + b, 0);
  expect([code, stdout.trimEnd().split('\n').at(-1)]).toEqual([1, `${failed} of 20 failed`]);
  expect(failed).toBeGreaterThan(sizes.length);
  expect(stdout.match(/^FAILED/gm)).toHaveLength(sizes.length);
  expect(readdirSync(join(cwd, 'traces'))).toHaveLength(sizes.length);
}, 600_000);

test('a run prints one screen unless it is verbose, and fails for a gap only where coverage is required', async () => {
  const [usual, strict] = await Promise.all(
    ['', ' --require-coverage --verbose'].map((more) => run('run.ts', `--seed 1 --runs 1 --jobs 1${more}`)),
  );
  expect([usual!.code, strict!.code]).toEqual([0, 1]);
  expect(strict!.stdout).toMatch(/owed += +met \+ excused \+ skipped +judged\n[^]*machine transitions \(.*\d+ missed/);
  expect(strict!.stdout).toContain('NOT COVERED');
  const lines = usual!.stdout.trimEnd().split('\n');
  expect(lines.length).toBeLessThanOrEqual(38);
  expect(usual!.stdout).toMatch(/Left out of T1: \w[^]*Left out of T2: \d+ /);
  expect(lines.filter(({ length }) => length > 120)).toEqual([]);
  expect(lines.slice(-2).join(' ')).toMatch(/^All theorems hold.*--seed 1 .*--verbose/);
  // Each row of the screen is the sum of the verbose rows of its theorem.
  const sumOf = (row: RegExp, text: string) => [...text.matchAll(row)].reduce((sum, [, n]) => sum + Number(n), 0);
  const owed = /^ {2}T3(?:\.\w+)? +(\d+) +\d+ +\d+ +\d+ /gm;
  expect(sumOf(owed, usual!.stdout)).toBe(sumOf(owed, strict!.stdout));
  expect(sumOf(owed, usual!.stdout)).toBeGreaterThan(0);
  expect(sumOf(/^ {2}T11 +(\d+)/gm, usual!.stdout)).toBe(sumOf(/: (\d+) owed/g, strict!.stdout));
}, 600_000);

test("a campaign has a line of progress for each default run's worth", async () => {
  const { tallies } = new Counts();
  const campaign = new Campaign({
    async run(jobs, onResult) {
      for (const job of jobs) onResult({ findings: [], tallies }, job);
    },
  });
  const lines: string[] = [];
  const onDone = (job: Job) => lines.push(campaign.milestoneAfter(job, 'server') ?? '');
  await campaign.play(campaignJobsOf(7, 750, ''), undefined, onDone);
  expect(lines.filter(Boolean)).toEqual(
    [300, 600].map((played) => expect.stringMatching(`^  ${played} histories of the server; .* 0 failed`) as string),
  );
});

test('an exception names a whole input or transition, and covers no other', () => {
  const counts = new Counts();
  const known = [...counts.tallies.inputs.keys(), ...counts.transitions.keys()];
  expect(exceptions.flatMap(({ names }) => names).filter((name) => !known.includes(name))).toEqual([]);
  expect(exceptionOf('stream: bound / stanza.received → bound')).toBeUndefined();
});

test('a transition that is marked for embedding programs is a gap when it is taken, and its twin when it is not', () => {
  const name = 'session: detached / after resumptionTimeout → ended';
  const gapsAfter = (...orders: string[]): string[] => {
    const counts = new Counts();
    const effects = [{ type: 'cancelTimer' }, ...orders.map((type) => ({ type }))];
    const step = { machine: 'session', of: '', from: 'detached', to: 'ended', effects, ignored: false };
    counts.onTransition({ ...step, event: { type: 'xstate.after.resumptionTimeout.session.detached' } });
    return gapsOf(counts, [], { isThorough: false, isListed: false }).filter((gap) => gap.startsWith(name));
  };
  expect(gapsAfter('retireRoute', 'endPresence', 'closeRoute')).toEqual([]);
  expect(gapsAfter('endPresence', 'closeRoute')).toEqual([
    `${name} (embedding only) occurs, and needs no exception`,
    name,
  ]);
});

test('failures that differ in names and numbers have one cause', () => {
  const faults = [
    'message m3 (chat, text) from romeo@verona.test/phone#2 to juliet@verona.test is read under 2 stanza ids',
    'message m14.7 (normal, long) from nurse@mantua.test/desk to romeo@verona.test/desk is read under 3 stanza ids',
    'message m3 (chat, text) from romeo@verona.test/phone to juliet@verona.test is nowhere',
  ];
  expect(new Set(faults.map((fault) => causeOf({ theorem: statements[0]!, fault }))).size).toBe(2);
});

describe('the story of a failure', () => {
  const again: Act[] = Array.from({ length: 12 }, () => ({ do: 'relogin', by: 0, resume: false, then: 'rest' }));
  const acts: Act[] = [...again, { do: 'join', by: 0, room: 0, nick: 'own', then: 'rest' }];
  const profiles = Array.from({ length: DEVICES }, () => ({ ...plainProfile, presence: 0 }));
  const history = { settings: { ...plainSettings, seed: 1, profiles }, acts };
  const wrong = without(/^<presence(?=[^>]* from="hall@)(?=[^>]* type="unavailable")/);

  test('shows the client’s own close, numbers the sessions of one name, and fits on a screen', async () => {
    const found = (await check(history, wrong))!;
    const story = (await traceOf(history, { ...wrong, failure: found })).header.story!;
    const lines = storyText(story).split('\n');
    expect(found.fault).toMatch(/^juliet@verona.test\/phone#13 is closed without/);
    expect(lines).toContainEqual(expect.stringMatching(/Juliet logs in for session #13/));
    expect(lines).toContainEqual(expect.stringMatching(/Everybody logs out/));
    expect(story.about).toBe('Juliet');
    expect(lines.length).toBeLessThanOrEqual(MAX_LINES + 1);
    expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(120);
    expect(storyText(story, true).split('\n').length).toBeGreaterThan(2 * MAX_LINES);
  });
});
