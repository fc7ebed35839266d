/** Runs both guarantees without a test runner, and gives one verdict. Not here: the options of the two commands
 *  (run.ts, src/cli/syntax/tools.ts). @module */
import { spawnSync } from 'node:child_process';
import { delivery, farewell, guarantees } from '../guarantees.property.ts';
import { allowanceNames, allowances } from '../support/allowances.ts';
import { Refutation } from './check.ts';
import type { Setup } from './check.ts';
import { ORDINALS, splitPath } from './path.ts';

export interface Run {
  /** How this run is started again, without its seed and path. */
  readonly command: string;
  readonly seed: number;
  readonly runs: number;
  readonly path: string | undefined;
  /** Whether to list what was judged, and what was left out. */
  readonly details: boolean;
  readonly write: (text: string) => void;
}

export interface Verdict {
  readonly isHolding: boolean;
  readonly sentence: string;
}

/** Whether a shrunk history fails by itself. Only a new process has nothing left of the histories before it. */
function failsAlone(seed: number, path: string): boolean {
  const args = [...process.execArgv, ...process.argv.slice(1), '--seed', `${seed}`, '--path', path];
  return /^FAILED /m.test(spawnSync(process.execPath, args, { encoding: 'utf8', maxBuffer: Infinity }).stdout);
}

const total = (counts: readonly number[]): string => counts.reduce((sum, count) => sum + count, 0).toLocaleString('en');

function countsOf({ details }: Run): string[] {
  const judged = [...delivery.counts, ...farewell.counts];
  const leftOut = allowanceNames
    .map((name) => [name, (delivery.allowances.get(name) ?? 0) + (farewell.allowances.get(name) ?? 0)] as const)
    .filter(([, count]) => count > 0);
  const row = (count: number, text: string): string => `${String(count).padStart(7)}  ${text}`;
  const [all, others] = [judged, leftOut].map((counts) => total(counts.map(([, count]) => count)));
  if (!details) return [`${all} cases were judged, and ${others} were left out; --details lists them.`];
  return [
    `${all} cases were judged:`,
    ...judged.map(([kind, count]) => row(count, kind)),
    `${others} cases were left out:`,
    ...leftOut.map(([name, count]) => row(count, `${name}: ${allowances[name]}`)),
  ];
}

/** Checks both guarantees, or the one that a path names. A failure is confirmed by the command line of this process. */
export async function checkBoth(setup: Setup, run: Run): Promise<Verdict> {
  const { command, seed, runs, write } = run;
  const { only, path } = splitPath(run.path);
  const extent = path === undefined ? `${runs} histories for each property` : 'the history at that path';
  write(`seed ${seed}, ${extent}; a dot is one history\n\n`);
  let [failures, doubts] = [0, 0];
  for (const [index, { statement, checkWith }] of guarantees.entries()) {
    const ordinal = ORDINALS[index];
    if (only !== undefined && only !== ordinal) continue;
    const again = (_: number, at: string): string => `${command} --seed ${seed} --path ${ordinal}:${at}`;
    try {
      await checkWith({ ...setup, again, print: write }, { seed, runs, ...(path && { path }) });
    } catch (error) {
      const isShrunk = error instanceof Refutation && path === undefined;
      const isDoubtful = isShrunk && !failsAlone(seed, `${ordinal}:${error.path}`);
      if (isDoubtful) doubts += 1;
      else failures += 1;
      write(`${isDoubtful ? 'UNCONFIRMED' : 'FAILED'}  ${statement}\n${(error as Error).message}\n\n`);
    }
  }
  if (failures + doubts > 0) return { isHolding: false, sentence: complaintOf(failures) };
  write(`${countsOf(run).join('\n')}\n`);
  return { isHolding: true, sentence: path === undefined ? 'Both guarantees hold.' : 'That history passes.' };
}

function complaintOf(failures: number): string {
  if (failures > 0) return failures === 1 ? 'one guarantee fails.' : 'both guarantees fail.';
  return 'no verdict: that history passes in a new process, so something has kept state from the histories before it.';
}
