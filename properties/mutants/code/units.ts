/** The run of `npm run properties`, cut into units that take about a tenth of a second and can be played alone.
 *  @module */
import type { Job, ReportJob } from '../../commands/campaign/jobs.ts';
import { jobsOf, serverJobsOf } from '../../commands/campaign/plan.ts';
import { monitors } from '../../simulator/theorems/resources.ts';
import type { Judge } from './report.ts';

const CORE_HISTORIES_PER_UNIT = 25;

export interface Unit {
  readonly name: string;
  readonly job: Exclude<Job, ReportJob>;
}

function unitsIn(job: Unit['job']): Unit[] {
  const size = job.kind === 'core' ? CORE_HISTORIES_PER_UNIT : 1;
  return Array.from({ length: Math.ceil(job.runs / size) }, (_, index) => {
    const from = index * size;
    const runs = Math.min(size, job.runs - from);
    if (job.kind === 'core') {
      const name = `core${job.core === undefined ? '' : ` (${job.core})`} "${job.theorems[0]}" from ${from}`;
      return { name, job: { ...job, path: `${from}`, runs, isUnreduced: true } };
    }
    const seed = job.seed + from;
    const name = job.kind === 'model' ? `model "${job.model}" ${seed}` : `${job.kind} ${seed}`;
    return { name, job: { ...job, seed, runs, ...(job.kind === 'cluster' && { isUnreduced: true }) } };
  });
}

/** The units of a run. Those of each kind of history are spread evenly, so that the first few are a fair sample. */
export function unitsOf(judge: Judge, seed: number, runs?: number): Unit[] {
  const plan = { seed, runs, scale: 1, traces: '' };
  // The two guarantees run in a process of their own, which has no mutants.
  const jobs =
    judge === 'monitors'
      ? serverJobsOf(plan, [monitors.name])
      : jobsOf(plan).filter(({ kind }) => kind !== 'guarantees');
  const kinds = Map.groupBy(jobs, (job) => (job.kind === 'core' ? job : job.kind === 'model' ? job.model : job.kind));
  return [...kinds.values()]
    .flatMap((kind) => kind.flatMap(unitsIn).map((unit, index, all) => ({ unit, place: (index + 0.5) / all.length })))
    .sort((a, b) => a.place - b.place)
    .map(({ unit }) => unit);
}
