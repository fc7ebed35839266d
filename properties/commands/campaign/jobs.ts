/** The pieces of work that a campaign gives to its threads, and how each is done. Jobs and results are plain data, and
 *  the same job gives the same result. Not here: which jobs a run has (plan.ts), the threads (pool.ts). @module */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { withStandards } from '../../../src/machine-formats/citations.ts';
import { encodeTrace } from '../../../src/core/traces/trace.ts';
import type { History as CoreHistory } from '../../random/arbitrary/history.ts';
import { simulateCluster } from '../../simulator/cluster/commands.ts';
import { play as playNodes } from '../../simulator/cluster/play.ts';
import { randomPlan } from '../../simulator/cluster/random-plan.ts';
import { runGuarantees } from '../../guarantees/spawn.ts';
import { models } from '../../models/all.ts';
import { checkModel, reportOfModel } from '../../models/check.ts';
import type { ModelFailure } from '../../models/check.ts';
import type { Model } from '../../models/model.ts';
import { coreNamed, traceOf } from '../../random/random-trace.ts';
import { causeOf, check, statements } from '../../simulator/check.ts';
import type { Counterexample } from '../../simulator/check.ts';
import { Counts } from '../../simulator/coverage/counts.ts';
import type { Tallies } from '../../simulator/coverage/counts.ts';
import { reportOf } from '../../simulator/finding.ts';
import type { ReportOptions } from '../../simulator/finding.ts';
import { historyOf } from '../../simulator/generator/history.ts';
import type { History } from '../../simulator/generator/history.ts';
import { independence, isCompared } from '../../simulator/independence.ts';
import { comesToRest } from '../../simulator/theorems/resources.ts';
import { quoted, storyText } from '../../random/story/text.ts';
import { check as checkCore, judge } from '../../random/theorem.ts';
import type { Theorem } from '../../random/theorem.ts';
import { allTheorems } from '../../random/theorems.ts';

/** The histories of the seeds from `seed` on. */
interface Seeds {
  readonly seed: number;
  readonly runs: number;
}

/** Histories of the whole server. */
export interface ServerJob extends Seeds {
  readonly kind: 'server';
  /** The names of the theorems that are judged; all unless given. */
  readonly only?: readonly string[] | undefined;
  /** How many acts a history has at most, and how many servers. */
  readonly length?: number | undefined;
  readonly servers?: 1 | 2 | undefined;
  /** Inputs and transitions are counted. */
  readonly isCounted?: boolean;
}

/** Histories of the core alone, from one seed. Its theorems have the same generator, and judge the same runs. */
export interface CoreJob extends Seeds {
  readonly kind: 'core';
  readonly theorems: readonly string[];
  /** As `coreNamed` takes it; ours unless given. */
  readonly core?: string | undefined;
  readonly path?: string | undefined;
  readonly traces: string;
  /** A failure is only named: it is neither reduced nor saved, and nothing is counted. */
  readonly isUnreduced?: boolean;
}

export interface ClusterJob extends Seeds {
  readonly kind: 'cluster';
  /** A failure is only named, and not reduced. */
  readonly isUnreduced?: boolean;
}

/** Histories of each of the two properties in ../../guarantees.property.ts, from one seed. */
export interface GuaranteesJob extends Seeds {
  readonly kind: 'guarantees';
}

/** Histories of one model. */
export interface ModelJob extends Seeds {
  readonly kind: 'model';
  readonly model: string;
}

/** Reduces a failing history of the whole server or of a model, and tells it. */
export interface ReportJob extends ReportOptions {
  readonly kind: 'report';
  readonly finding: Finding;
}

export type Job = GuaranteesJob | ServerJob | CoreJob | ClusterJob | ModelJob | ReportJob;

/** A history that fails. */
export interface Finding {
  readonly name: string;
  /** The same for failures that look alike. */
  readonly cause: string;
  /** What to print. A history of the whole server has none until a {@link ReportJob} has reduced it. */
  readonly text?: string;
  /** The history has ended with an exception, before a theorem was broken. */
  readonly isThrown?: boolean;
  readonly found?: Omit<Counterexample, 'theorem'> & { readonly theorem: string };
  readonly mismatch?: ModelFailure & { readonly model: string; readonly seed: number };
}

export interface Result {
  readonly findings: readonly Finding[];
  readonly tallies: Tallies;
}

export function drawnHistory(seed: number, { length, servers }: Pick<ServerJob, 'length' | 'servers'>): History {
  const { settings, acts } = historyOf(seed, length);
  return { settings: { ...settings, servers: servers ?? settings.servers }, acts };
}

export function findingOf(found: Counterexample, name: string): Finding {
  const cause = `${causeOf(found)}${found.after === undefined ? '' : ` (last failure: ${found.after})`}`;
  return { name, cause, found: { ...found, theorem: found.theorem.name } };
}

function thrownBy(subject: string, seed: number, { message, stack }: Error): Finding {
  const text = `FAILED  ${subject} throws, in history ${seed}\n\n${stack}`;
  return { name: `${seed}`, cause: `${subject} throws: ${message}`, text, isThrown: true };
}

function playGuarantees({ seed, runs }: GuaranteesJob): Finding[] {
  const { isHolding, output } = runGuarantees(seed, runs);
  const again = `npm run guarantees -- --seed ${seed} --runs ${runs}`;
  const text = `FAILED  the two guarantees\n\n${output}\n\n  again: ${again}`;
  return isHolding ? [] : [{ name: `${seed}`, cause: 'the two guarantees', text }];
}

async function playServer(job: ServerJob, counts: Counts): Promise<Finding[]> {
  const { wrapCore, onOutcome, onTransition, onInterruption } = counts;
  const options = {
    onOutcome,
    onAllowance: onOutcome,
    ...(job.isCounted === true && { wrapCore, onTransition, onInterruption }),
  };
  const findings: Finding[] = [];
  for (let seed = job.seed; seed < job.seed + job.runs; seed += 1) {
    const history = drawnHistory(seed, job);
    const only = statements.filter(
      (each) => job.only?.includes(each.name) ?? (each !== independence || isCompared(history)),
    );
    try {
      const found = await check(history, { ...options, only });
      if (found !== undefined) findings.push(findingOf(found, `${seed}`));
    } catch (error) {
      findings.push(thrownBy('the simulation', seed, error as Error));
    }
    counts.endHistory();
  }
  return findings;
}

const modelNamed = (wanted: string): Model => models.find(({ name }) => name === wanted) as Model;

async function playModel(job: ModelJob, counts: Counts): Promise<Finding[]> {
  const model = modelNamed(job.model);
  const findings: Finding[] = [];
  const { wrapCore, onTransition } = counts;
  const options = { wrapCore, onTransition, onJudged: () => counts.onOutcome(model, 'judged') };
  for (let seed = job.seed; seed < job.seed + job.runs; seed += 1) {
    try {
      const found = await checkModel(model, seed, options);
      if (found === undefined) continue;
      findings.push({
        name: `${seed}`,
        cause: `${model.number}: ${model.name}`,
        text: `FAILED  ${model.number} ${model.name}, in history ${seed}\n\n  ${found.fault}`,
        mismatch: { ...found, model: model.name, seed },
      });
    } catch (error) {
      findings.push(thrownBy(`the model "${model.name}"`, seed, error as Error));
    } finally {
      counts.endHistory();
    }
  }
  return findings;
}

/** The histories that a job of the core plays. A `path` that is one number skips so many. */
export function coreHistoriesIn({ theorems: names, seed, runs, path }: CoreJob): Promise<CoreHistory[]> {
  const { given } = allTheorems.find(({ name }) => names.includes(name)) as Theorem;
  return fc.sample(given, { seed, numRuns: runs, ...(path && { path }) });
}

async function playCore(job: CoreJob, counts: Counts): Promise<Finding[]> {
  const { theorems: names, seed, runs, core, path, traces } = job;
  const theorems = allTheorems.filter(({ name }) => names.includes(name));
  const makeCore = core === undefined ? undefined : coreNamed(core);
  const together: Theorem = {
    ...(theorems[0] as Theorem),
    fault: (...run) => theorems.map((theorem) => theorem.fault(...run)).find((fault) => fault !== undefined),
    witness(run, history) {
      for (const theorem of theorems)
        counts.onPremises(`${core ?? ''}: ${theorem.name}`, theorem.witness(run, history));
      return 0;
    },
  };
  const brokenBy = (history: CoreHistory): Theorem =>
    theorems.find((each) => judge(each, history, makeCore).fault !== undefined) ?? together;
  if (job.isUnreduced === true) {
    for (const history of await coreHistoriesIn(job)) {
      const { run, fault } = judge(together, history, makeCore);
      if (fault === undefined) continue;
      return [{ name: `${seed}`, cause: run === undefined ? fault : brokenBy(history).name, isThrown: !run }];
    }
    return [];
  }
  const { failure } = await checkCore(together, { seed, runs, ...(path && { path }), ...(makeCore && { makeCore }) });
  if (failure === undefined) return [];
  const theorem = brokenBy(failure.history);
  const { name, statement, formula, spec, bounds } = theorem;
  const file = join(traces, `${name.replace(/\W+/g, '-')}-${failure.seed}.jsonl`);
  const again = `npm run waystate -- replay ${quoted(file)}`;
  mkdirSync(traces, { recursive: true });
  const trace = traceOf(theorem, failure, { again, ...(core !== undefined && { core }) });
  writeFileSync(file, encodeTrace(trace));
  const text =
    `FAILED  ${name}\n  ${statement}\n`
    + `  ${withStandards(formula, spec)}\n  bounds: ${bounds}${core ? `; the core is "${core}"` : ''}\n\n`
    + `${trace.header.story === undefined ? failure.dialogue : storyText(trace.header.story)}\n`
    + `  see it: npm run waystate -- inspect ${quoted(file)}\n  again: ${again}`;
  return [{ name: `${seed}`, cause: name, text }];
}

async function playCluster({ seed: first, runs, isUnreduced }: ClusterJob, counts: Counts): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (let seed = first; seed < first + runs; seed += 1) {
    let text = '';
    const { failure, premises, interruptions } = await (isUnreduced === true
      ? playNodes(randomPlan(seed))
      : simulateCluster(seed, (said) => (text = said.trim())));
    interruptions.forEach(counts.onInterruption);
    for (const [name, times] of Object.entries(premises)) counts.onPremises(`nodes: ${name}`, times);
    if (failure) findings.push({ name: `${seed}`, cause: `${failure.theorem.name} ${failure.theorem.title}`, text });
  }
  return findings;
}

async function report(job: ReportJob): Promise<Finding[]> {
  const { found, mismatch, name } = job.finding;
  if (mismatch !== undefined && !job.isUnreduced) {
    const text = await reportOfModel(modelNamed(mismatch.model), mismatch.seed, mismatch, job);
    return [{ ...job.finding, text }];
  }
  const theorem = [...statements, comesToRest].find((each) => each.name === found?.theorem);
  if (found === undefined || theorem === undefined) return [job.finding];
  return [{ ...job.finding, text: await reportOf({ ...found, theorem }, name, job) }];
}

function findingsOf(job: Job, counts: Counts): Finding[] | Promise<Finding[]> {
  switch (job.kind) {
    case 'guarantees':
      return playGuarantees(job);
    case 'server':
      return playServer(job, counts);
    case 'core':
      return playCore(job, counts);
    case 'cluster':
      return playCluster(job, counts);
    case 'model':
      return playModel(job, counts);
    case 'report':
      return report(job);
  }
}

/** Does a job on this thread. */
export async function perform(job: Job): Promise<Result> {
  const counts = new Counts();
  return { findings: await findingsOf(job, counts), tallies: counts.tallies };
}
