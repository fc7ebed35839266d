/** Runs both guarantees without a test runner, and gives one verdict. Not here: the options of the two commands
 *  (run.ts, src/cli/syntax/tools.ts). @module */
import { spawnSync } from 'node:child_process';
import { delivery, farewell, guarantees } from '../guarantees.property.ts';
import { Refutation } from './check.ts';
import type { Setup } from './check.ts';
import { NotChecked } from './not-checked.ts';
import { ORDINALS, splitPath } from './path.ts';
import { extentOf, summaryOf } from './summary.ts';

export interface Run {
  /** How this run is started again, without its seed and path. */
  readonly command: string;
  readonly seed: number;
  readonly runs: number;
  readonly path: string | undefined;
  /** Whether to list what was judged, and what was left out. */
  readonly details: boolean;
  readonly write: (text: string) => void;
  /** The files of the plugins. */
  readonly plugins?: readonly string[];
  /** What no history can run, as sentences. */
  readonly unchecked?: readonly string[];
}

export interface Verdict {
  readonly outcome: 'holds' | 'fails' | 'not checked';
  readonly sentence: string;
}

/** Whether a shrunk history fails by itself. Only a new process has nothing left of the histories before it. */
function failsAlone(seed: number, path: string): boolean {
  const args = [...process.execArgv, ...process.argv.slice(1), '--seed', `${seed}`, '--path', path];
  return /^FAILED /m.test(spawnSync(process.execPath, args, { encoding: 'utf8', maxBuffer: Infinity }).stdout);
}

const notChecked = (why: string): Verdict => ({ outcome: 'not checked', sentence: why });

/** Checks both guarantees, or the one that a path names. A failure is confirmed by the command line of this process. */
export async function checkBoth(setup: Setup, run: Run): Promise<Verdict> {
  const { command, seed, runs, write, plugins = [], unchecked = [] } = run;
  const { only, path } = splitPath(run.path);
  const legend = path === undefined ? ' for each property; + is a history of the sweep, a dot a random one' : '';
  write(`seed ${seed}, ${extentOf(true, runs, path)}${legend}\n\n`);
  let [failures, doubts] = [0, 0];
  for (const [index, { statement, checkWith }] of guarantees.entries()) {
    const ordinal = ORDINALS[index];
    if (only !== undefined && only !== ordinal) continue;
    const again = (_: number, at: string): string => `${command} --seed ${seed} --path ${ordinal}:${at}`;
    try {
      const options = { seed, runs, ...(path && { path }), ...(plugins.length > 0 && { plugins }) };
      await checkWith({ ...setup, again, print: write }, options);
    } catch (error) {
      if (error instanceof NotChecked && failures === 0) return notChecked(error.message);
      if (error instanceof NotChecked) break;
      const isShrunk = error instanceof Refutation && path === undefined;
      const isDoubtful = isShrunk && !failsAlone(seed, `${ordinal}:${error.path}`);
      if (isDoubtful) doubts += 1;
      else failures += 1;
      write(`${isDoubtful ? 'UNCONFIRMED' : 'FAILED'}  ${statement}\n${(error as Error).message}\n\n`);
    }
  }
  if (failures > 0)
    return { outcome: 'fails', sentence: failures === 1 ? 'one guarantee fails.' : 'both guarantees fail.' };
  if (doubts > 0)
    return notChecked('That history passes in a new process, so something has kept state from those before it.');
  write(`${summaryOf([delivery, farewell], run.details).join('\n')}\n`);
  if (path !== undefined) return { outcome: 'holds', sentence: 'That history passes.' };
  if (unchecked.length > 0) return notChecked(`${unchecked.join(' ')} No guarantee fails for the rest.`);
  return { outcome: 'holds', sentence: 'Both guarantees hold.' };
}
