/** What `npm run properties` plays, and a campaign of such runs. The numbers are chosen so that one run takes a few
 *  minutes on two cores. @module */
import { GUARANTEE_HISTORIES } from '../../guarantees/spawn.ts';
import { models } from '../../models/all.ts';
import type { Model } from '../../models/model.ts';
import { exactPresence } from '../../presence-model.property.ts';
import type { Theorem } from '../../random/theorem.ts';
import { allTheorems, theorems } from '../../random/theorems.ts';
import type { CoreJob, Job, ModelJob, ReportJob, ServerJob } from './jobs.ts';

export const SERVER_HISTORIES = 300;
export const CLUSTER_HISTORIES = 40;
/** The histories of one job: few enough that the threads end together, and soon after a failure. */
export const HISTORIES_PER_JOB = 10;

/** How many histories a theorem of the core gets. Most get few, since the simulation states their rules too; fewer
 *  still where each is played several times, or with more features. */
export function coreHistoriesOf(theorem: Theorem): number {
  if (theorem === exactPresence) return 150;
  return theorems.includes(theorem) && theorem.beside === undefined && !theorem.name.includes('blocked') ? 40 : 20;
}

export interface PlanOptions {
  readonly seed: number;
  /** Multiplies each number of histories. */
  readonly scale: number;
  /** Takes the place of each number of histories. */
  readonly runs?: number | undefined;
  readonly traces: string;
}

const scaled = (histories: number, scale: number): number => Math.max(1, Math.round(histories * scale));

/** Divides a range of seeds into jobs; Infinity is a range without end. */
export function* slicesOf(seed: number, runs: number): Generator<Pick<ServerJob, 'seed' | 'runs'>> {
  for (let done = 0; done < runs; done += HISTORIES_PER_JOB)
    yield { seed: seed + done, runs: Math.min(HISTORIES_PER_JOB, runs - done) };
}

export function serverJobsOf({ seed, scale, runs }: PlanOptions, only?: readonly string[]): ServerJob[] {
  const slices = [...slicesOf(seed, runs ?? scaled(SERVER_HISTORIES, scale))];
  return slices.map((slice) => ({ kind: 'server', ...slice, only, isCounted: true }));
}

export function modelJobsOf(chosen: readonly Model[], { seed, scale, runs }: PlanOptions): ModelJob[] {
  return chosen.flatMap(({ name, histories }) =>
    [...slicesOf(seed, runs ?? scaled(histories, scale))].map((slice) => ({
      kind: 'model' as const,
      model: name,
      ...slice,
    })),
  );
}

/** One job for the theorems that have the same generator, and need nothing else. */
export function coreJobsOf(
  chosen: readonly Theorem[],
  { seed, scale, runs, traces }: PlanOptions,
  core?: string,
): CoreJob[] {
  const groups = Map.groupBy(chosen, (theorem) => (theorem.beside || theorem.wanted ? theorem : theorem.given));
  return [...groups.values()].map((group) => ({
    kind: 'core',
    theorems: group.map(({ name }) => name),
    seed,
    runs: runs ?? scaled(coreHistoriesOf(group[0] as Theorem), scale),
    core,
    traces,
  }));
}

/** A whole run. The long jobs come first, so that no thread is left alone with one at the end. */
export function jobsOf(options: PlanOptions): Exclude<Job, ReportJob>[] {
  const { seed, scale, runs } = options;
  const cluster = runs === undefined ? scaled(CLUSTER_HISTORIES, scale) : Math.ceil(runs / 10);
  const others = allTheorems.filter((theorem) => theorem !== exactPresence);
  return [
    { kind: 'guarantees', seed, runs: runs ?? scaled(GUARANTEE_HISTORIES, scale) },
    ...coreJobsOf(allTheorems, options),
    ...coreJobsOf(theorems, { ...options, runs: Math.ceil(cluster / 3) }, 'intercepted'),
    ...coreJobsOf(others, { ...options, runs: Math.ceil(cluster / 4) }, 'cluster'),
    // Much of presence is other code between homes than within one.
    ...coreJobsOf([exactPresence], { ...options, runs: cluster * 2 }, 'cluster'),
    ...[...slicesOf(seed, cluster)].map((slice) => ({ kind: 'cluster' as const, ...slice })),
    ...modelJobsOf(models, options),
    ...serverJobsOf(options),
  ];
}

/** Spreads each kind of job evenly over the run, so that a campaign that ends by the clock has played the same mix. */
function interleaved<J extends Job>(jobs: readonly J[]): J[] {
  const kinds = [...Map.groupBy(jobs, ({ kind }) => kind).values()];
  const placed = kinds.flatMap((group) => group.map((job, index) => ({ job, place: index / group.length })));
  return placed.sort((a, b) => a.place - b.place).map(({ job }) => job);
}

/** Default runs, one after the other. Their seeds lie {@link SERVER_HISTORIES} apart, so no history is played twice.
 *  @param histories how many of the whole server, or Infinity; the last run is scaled down to what is left */
export function* campaignJobsOf(seed: number, histories: number, traces: string): Generator<Exclude<Job, ReportJob>> {
  for (let done = 0; done < histories; done += SERVER_HISTORIES) {
    const scale = Math.min(1, (histories - done) / SERVER_HISTORIES);
    yield* interleaved(jobsOf({ seed: seed + done, scale, traces }));
  }
}
