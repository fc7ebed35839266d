/** A thread that samples the two guarantees. Not here: the same as a command (../../guarantees/run.ts). @module */
import { parentPort } from 'node:worker_threads';
import { delivery, farewell, guarantees } from '../../guarantees.property.ts';
import { ORDINALS } from '../../guarantees/path.ts';
import type { GuaranteesJob } from '../campaign/jobs.ts';
import type { Outcome } from './verdict.ts';

type Job = GuaranteesJob & { readonly traces: string };

async function perform({ seed, runs, traces }: Job): Promise<Outcome> {
  process.env['WAYSTATE_TRACES'] = traces;
  for (const [index, { statement, checkWith }] of guarantees.entries()) {
    const again = (_: number, path: string): string =>
      `npm run guarantees -- --seed ${seed} --path ${ORDINALS[index]}:${path}`;
    try {
      await checkWith({ again }, { seed, runs });
    } catch (error) {
      return { failure: `FAILED  the two guarantees\n\n${statement}\n${(error as Error).message}` };
    }
  }
  const both = [delivery, farewell];
  return {
    extent: `${runs} histories each`,
    statements: ['T1', 'T2'],
    cases: {
      judged: both.flatMap(({ counts }) => [...counts.values()]).reduce((sum, count) => sum + count),
      leftOut: both.flatMap(({ allowances }) => [...allowances]),
    },
  };
}

parentPort?.on('message', (job: Job) => void perform(job).then((outcome) => parentPort?.postMessage(outcome)));
