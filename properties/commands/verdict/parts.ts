/** The parts of `npm run check`, the cheapest first. Not here: what is printed (verdict.ts). @module */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { Finding, Job, ReportJob } from '../campaign/jobs.ts';
import { jobsOf } from '../campaign/plan.ts';
import { Pool, startThread } from '../campaign/pool.ts';
import { casesIn, statementsJudgedIn } from '../campaign/summary.ts';
import { accountChecks } from '../../checker/account/check.ts';
import type { Check } from '../../checker/check.ts';
import { checks } from '../../checker/checks.ts';
import { GUARANTEE_HISTORIES } from '../../guarantees/spawn.ts';
import { proofs as proved } from '../../prove/proofs.ts';
import { Counts } from '../../simulator/coverage/counts.ts';
import { areasOf } from '../../simulator/coverage/functions.ts';
import { gapsOf } from '../../simulator/coverage/report.ts';
import { allTheorems } from '../../random/theorems.ts';
import { FirstFailure } from './first-failure.ts';
import type { ScopeJob, ScopeResult } from './thread.ts';
import type { Outcome, Part } from './verdict.ts';

/** Never change it: a failure with this seed is a fault of the server or of a judge. */
export const SEED = 1;

export interface PartOptions {
  /** Coverage is measured too. */
  readonly isStrict: boolean;
  readonly threads: number | undefined;
  readonly traces: string;
}

type OnProgress = Parameters<Part['run']>[0];

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);
const counted = (count: number, noun: string): string => `${count.toLocaleString('en-US')} ${noun}`;

/** Explores the small scopes of some checks, the smallest first. */
async function exploreScopes(
  chosen: readonly Check[],
  { threads, traces }: PartOptions,
  onProgress: OnProgress,
): Promise<Outcome> {
  const jobs = chosen
    .flatMap((check) => check.scopes.filter(({ run }) => run === 'test').map((scope) => [check.name, scope] as const))
    .map(([check, { name, pinned }]) => ({
      kind: 'scope' as const,
      check,
      scope: name,
      traces,
      cost: pinned?.[1] ?? 0,
    }))
    .sort((a, b) => a.cost - b.cost);
  const [queue, results] = [new FirstFailure<ScopeJob, string>(jobs), new Map<ScopeJob, ScopeResult>()];
  const costOf = (some: typeof jobs): number => sum(some.map(({ cost }) => cost));
  const pool = new Pool<ScopeResult>({ countsFunctions: false }, threads, new URL('thread.ts', import.meta.url));
  try {
    await pool.run(queue, (result, job) => {
      results.set(job, result);
      queue.record(job, result.failure);
      onProgress(costOf(jobs.filter((each) => results.has(each))) / costOf(jobs));
    });
  } finally {
    await pool.close();
  }
  if (queue.failure !== undefined) return { failure: queue.failure };
  // A lost witness is reported last, since it would hide the statement that the same edit breaks.
  const [lost] = jobs.flatMap((job) => results.get(job)?.lost ?? []);
  if (lost !== undefined) return { failure: `FAILED  ${lost}` };
  for (const { name, statements } of chosen) {
    const witnessed = [...results].flatMap(([job, result]) => (job.check === name ? result.witnessed : []));
    const vacuous = Object.keys(statements).find((each) => !witnessed.includes(each));
    if (vacuous !== undefined) return { failure: `FAILED  ${name}: ${vacuous} has no witness` };
  }
  const cases = [...results.values()].flatMap((result) => result.cases ?? []);
  return {
    ...(cases.length > 0 && {
      cases: { judged: sum(cases.map(({ judged }) => judged)), leftOut: cases.flatMap(({ leftOut }) => leftOut) },
    }),
    extent: `${counted(sum([...results.values()].map(({ states }) => states)), 'states')} in ${jobs.length} scopes`,
    hints: jobs.flatMap((job) => results.get(job)?.hints ?? []),
    // Checks that share a statement count it once.
    statements: [
      ...new Set(chosen.flatMap(({ statements }) => Object.entries(statements).map((each) => each.join(' ')))),
    ],
  };
}

/** Plays all histories of `npm run properties` but those of the two guarantees. */
async function sampleHistories({ isStrict, threads, traces }: PartOptions, onProgress: OnProgress): Promise<Outcome> {
  const jobs = jobsOf({ seed: SEED, scale: 1, traces }).filter(({ kind }) => kind !== 'guarantees');
  const [queue, counts] = [new FirstFailure<Exclude<Job, ReportJob>, Finding>(jobs), new Counts()];
  const pool = new Pool({ countsFunctions: isStrict }, threads);
  let done = 0;
  try {
    await pool.run(queue, ({ findings, tallies }, job) => {
      counts.add(tallies);
      queue.record(job, findings[0]);
      onProgress((done += 1) / jobs.length);
    });
    if (queue.failure !== undefined) return { failure: await reduced(pool, queue.failure, traces) };
    const vacuous = allTheorems.flatMap(({ name }) => (counts.premisesOf(`: ${name}`) === 0 ? name : []));
    const gaps = isStrict
      ? [...vacuous, ...gapsOf(counts, areasOf(await pool.functions()), { isThorough: false, isListed: false })]
      : [];
    return {
      extent: counted(sum(jobs.map(({ runs }) => runs)), 'histories'),
      statements: statementsJudgedIn(counts),
      cases: casesIn(counts),
      warnings: gaps.map((gap) => `not covered: ${gap}`),
    };
  } finally {
    await pool.close();
  }
}

async function reduced(pool: Pool, finding: Finding, traces: string): Promise<string> {
  let text = finding.cause;
  await pool.run(
    [{ kind: 'report', finding, traces, isUnreduced: false }],
    ({ findings }) => (text = findings[0]?.text ?? text),
  );
  return text;
}

/** Runs a command of properties/ as a process.
 *  @returns what it has printed, if it fails */
function failureOf(script: string, args: readonly string[], signal?: AbortSignal): Promise<string | undefined> {
  const command = [join(import.meta.dirname, '..', '..', script), ...args];
  return new Promise((resolve) => {
    execFile(process.execPath, command, { maxBuffer: 2 ** 28, signal }, (error, stdout, stderr) =>
      resolve(error === null ? undefined : `${stdout}${stderr}`.trim() || error.message),
    );
  });
}

async function sampleGuarantees({ traces }: PartOptions): Promise<Outcome> {
  const thread = startThread(new URL('guarantees-thread.ts', import.meta.url), undefined);
  thread.postMessage({ kind: 'guarantees', seed: SEED, runs: GUARANTEE_HISTORIES, traces });
  try {
    return ((await once(thread, 'message')) as [Outcome])[0];
  } finally {
    await thread.terminate();
  }
}

/** The scenarios, and the tests of tags and wires, run the real server on the machines in seconds. */
async function runEarlyTests(): Promise<Outcome> {
  const output = await failureOf('../node_modules/vitest/vitest.mjs', ['run', '--project=early', '--bail=1']);
  if (output === undefined) return { extent: 'with the tests of tags and wires', statements: [] };
  return { failure: `FAILED  the scenarios\n\n${output}\n\n  again: npm test -- --project=early` };
}

async function prove({ traces }: PartOptions, signal: AbortSignal): Promise<Outcome> {
  const output = await failureOf('commands/prove.ts', ['--traces', traces], signal);
  const statements = proved.map(({ name }) => name);
  if (output === undefined) return { extent: `${statements.length} statements`, statements };
  const first = output.split('\n\n').find((proof) => proof.includes('FAILED')) ?? output;
  return { failure: `${first}\n  again: npm run prove` };
}

export function partsOf(options: PartOptions): readonly Part[] {
  const machineChecks = checks.filter((check) => !accountChecks.includes(check));
  const abort = new AbortController();
  let proofs: Promise<Outcome> | undefined;
  const startProofs = (): Promise<Outcome> => (proofs ??= prove(options, abort.signal));
  /** Guarantees and proofs use one core each, so they run side by side. */
  const guarantees = async (): Promise<Outcome> => {
    if ((options.threads ?? availableParallelism()) > 1) void startProofs();
    const outcome = await sampleGuarantees(options);
    if ('failure' in outcome) abort.abort();
    return outcome;
  };
  return [
    {
      name: 'the machines',
      method: 'explored',
      run: (onProgress) => exploreScopes(machineChecks, options, onProgress),
    },
    { name: 'the scenarios', method: 'sampled', run: runEarlyTests },
    { name: 'the two guarantees', method: 'sampled', run: guarantees },
    { name: 'the proofs', method: 'proved', run: startProofs },
    { name: 'the account', method: 'explored', run: (onProgress) => exploreScopes(accountChecks, options, onProgress) },
    { name: 'the other properties', method: 'sampled', run: (onProgress) => sampleHistories(options, onProgress) },
  ];
}
