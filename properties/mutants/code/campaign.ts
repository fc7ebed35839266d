/** `npm run mutants -- --code`: runs `npm run properties` once for each fault of faults.json and each set of judges,
 *  and counts the faults that it finds. Not here: how a fault is applied (fault.ts, hook.ts). @module */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { codeFaults, pathOf, root } from './fault.ts';
import type { CodeFault } from './fault.ts';

/** The arguments of properties/run.ts for each score. */
const judges = { properties: [], monitors: ['--judge', 'monitors'] } as const;
type Judge = keyof typeof judges;

/** Where the score of a whole campaign is kept. */
const report = join(root, 'docs/reference/reports/code-mutants.json');

/** What came of one run. Only `found` counts: a run that crashes or hangs has named no theorem. */
export interface Outcome {
  readonly result: 'found' | 'missed' | 'not loaded' | 'crashed' | 'timed out';
  /** The line that begins with `FAILED`, or the last line of a crash. */
  readonly line?: string;
  readonly seconds: number;
}

/** The options of the command, as they were typed. */
export interface CampaignOptions {
  /** Only faults whose name contains this text. */
  readonly only?: string;
  /** `properties` or `monitors`; both unless given. */
  readonly judge?: string;
  readonly jobs?: string;
  readonly seed?: string;
  /** Seconds for one run. */
  readonly timeout?: string;
  readonly json?: string;
}

/** Runs a script with a fault, or without one, in a directory of its own, so that its traces stay out of the checkout.
 *  @param args the script and its arguments */
export function runWith(fault: CodeFault | undefined, args: readonly string[], timeoutMs: number): Promise<Outcome> {
  const began = performance.now();
  const cwd = mkdtempSync(join(tmpdir(), 'waystate-mutant-'));
  // In NODE_OPTIONS the hook reaches the threads and processes that the script starts, too.
  const NODE_OPTIONS = `${process.env['NODE_OPTIONS'] ?? ''} --import=${new URL('hook.ts', import.meta.url).href}`;
  const env = { ...process.env, NO_COLOR: '1', ...(fault && { NODE_OPTIONS, WAYSTATE_CODE_FAULT: fault.name }) };
  const options = { cwd, env, timeout: timeoutMs, killSignal: 'SIGKILL', maxBuffer: 2 ** 28 } as const;
  return new Promise((resolve) => {
    execFile(process.execPath, args, options, (error, stdout, stderr) => {
      rmSync(cwd, { recursive: true, force: true });
      const seconds = Math.round((performance.now() - began) / 1000);
      const line = /^\s*(FAILED.*)/m.exec(`${stdout}\n${stderr}`)?.[1];
      const isApplied = fault === undefined || stderr.includes(`applied the fault ${fault.name}\n`);
      if (error === null) resolve({ result: isApplied ? 'missed' : 'not loaded', seconds });
      else if (line !== undefined) resolve({ result: 'found', line, seconds });
      else if (error.killed === true) resolve({ result: 'timed out', seconds });
      else resolve({ result: 'crashed', line: /^\w*Error.*/m.exec(stderr)?.[0] ?? `exit code ${error.code}`, seconds });
    });
  });
}

function integerOf(option: string, text: string, least: number): number {
  if (!/^\d{1,10}$/.test(text) || Number(text) < least) throw new Error(`--${option} is a whole number from ${least}`);
  return Number(text);
}

async function inParallel<T>(jobs: number, items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const queue = items.values();
  await Promise.all(
    Array.from({ length: Math.min(jobs, items.length) }, async () => {
      for (const item of queue) await work(item);
    }),
  );
}

/** Runs the campaign, prints each outcome and the scores, and writes them to `json`; those of a whole campaign go to
 *  docs/reference/reports unless that is given.
 *  @returns whether the properties found at least nine in ten of the faults, where they were run
 *  @throws Error for a bad option, a fault that no longer applies, or a run that fails without any fault */
export async function campaign(options: CampaignOptions): Promise<boolean> {
  const jobs = integerOf('jobs', options.jobs ?? '1', 1);
  const seed = integerOf('seed', options.seed ?? '1', 0);
  const timeoutMs = 1000 * Math.min(integerOf('timeout', options.timeout ?? '900', 1), 86_400);
  const chosen = (Object.keys(judges) as Judge[]).filter((judge) => judge === (options.judge ?? judge));
  if (chosen.length === 0) throw new Error(`--judge is ${Object.keys(judges).join(' or ')}`);
  const faults = codeFaults.filter(({ name }) => name.includes(options.only ?? ''));
  if (faults.length === 0) throw new Error(`no fault has "${options.only}" in its name`);
  faults.forEach(pathOf);
  const isWhole = faults.length === codeFaults.length;
  const run = (fault: CodeFault | undefined, judge: Judge): Promise<Outcome> =>
    runWith(
      fault,
      [join(root, 'properties/run.ts'), '--seed', String(seed), '--unreduced', ...judges[judge]],
      timeoutMs,
    );

  // A run that fails by itself would find every fault.
  await inParallel(jobs, isWhole ? chosen : [], async (judge) => {
    const { result, line } = await run(undefined, judge);
    if (result !== 'missed') throw new Error(`the ${judge} don't pass without a fault: ${line ?? result}`);
  });

  const rows = faults.map((fault) => ({ fault, outcomes: {} as Partial<Record<Judge, Outcome>> }));
  await inParallel(
    jobs,
    chosen.flatMap((judge) => rows.map((row) => ({ ...row, judge }))),
    async (job) => {
      const { fault, outcomes, judge } = job;
      const { result, line = '', seconds } = (outcomes[judge] = await run(fault, judge));
      const columns = [judge.padEnd(10), result.padEnd(10), `${seconds} s`.padStart(6), fault.name, line];
      console.log(columns.join('  ').trimEnd());
    },
  );

  const foundBy = (judge: Judge): number => rows.filter(({ outcomes }) => outcomes[judge]?.result === 'found').length;
  console.log('');
  for (const judge of chosen) console.log(`The ${judge} find ${foundBy(judge)} of ${rows.length} faults.`);
  const file = options.json ?? (isWhole && options.judge === undefined ? report : undefined);
  if (file !== undefined) {
    const found = Object.fromEntries(chosen.map((judge) => [judge, foundBy(judge)]));
    const results = rows.map(({ fault: { name, theorem }, outcomes }) => ({ name, theorem, ...outcomes }));
    writeFileSync(file, `${JSON.stringify({ seed, faults: rows.length, found, results }, undefined, 2)}\n`);
  }
  return !chosen.includes('properties') || 10 * foundBy('properties') >= 9 * rows.length;
}
