/** A thread that samples the two guarantees. Not here: the same under vitest (../../guarantees/run.ts). @module */
import { parentPort } from 'node:worker_threads';
import { delivery, farewell, guarantees } from '../../guarantees.property.ts';
import type { GuaranteesJob } from '../campaign/jobs.ts';
import type { Outcome } from './verdict.ts';

type Job = GuaranteesJob & { readonly traces: string };

async function perform({ seed, runs, traces }: Job): Promise<Outcome> {
  process.env['WAYSTATE_TRACES'] = traces;
  for (const { statement, check } of guarantees) {
    try {
      await check({ seed, runs });
    } catch (error) {
      const again = `again: npm run guarantees -- --seed ${seed}`;
      return { failure: `FAILED  the two guarantees\n\n${statement}\n${(error as Error).message}\n  ${again}` };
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
