/** The stages of `npm run properties`, and what each prints. Not here: the options (run.ts). @module */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeTrace } from '../src/core/traces/trace.ts';
import { simulateCluster } from './cluster/commands.ts';
import { coreNamed, traceOf } from './random-trace.ts';
import { holds, progress, quoted } from './simulator/campaign.ts';
import { statements } from './simulator/check.ts';
import { Counts } from './simulator/coverage/counts.ts';
import type { FunctionCoverage } from './simulator/coverage/functions.ts';
import { gapsOf, tableOf } from './simulator/coverage/report.ts';
import type { ReportOptions } from './simulator/coverage/report.ts';
import { historyOf } from './simulator/generator/history.ts';
import { monitors } from './simulator/theorems/resources.ts';
import { check } from './theorem.ts';
import type { Failure, Theorem } from './theorem.ts';
import { allTheorems, theorems } from './theorems.ts';

interface Search {
  readonly seed: number;
  readonly runs: number;
  /** The name of the one theorem to check. */
  readonly only: string | undefined;
  readonly traces: string;
}

interface ServerSearch extends Search {
  readonly functions: FunctionCoverage;
  readonly isUnreduced: boolean;
  readonly isMonitorsOnly: boolean;
}

/** What the histories of the whole server have covered so far. */
export interface Explored {
  readonly counts: Counts;
  readonly functions: FunctionCoverage;
  readonly runs: number;
  /** Checks so many more histories; false at a failure. */
  more(runs: number): Promise<boolean>;
}

/** @returns undefined where no theorem of the whole server has the name that is asked for */
export async function checkServer(search: ServerSearch): Promise<Explored | 'failed' | undefined> {
  const { seed, runs, functions, traces, isUnreduced } = search;
  const only = search.isMonitorsOnly ? [monitors] : statements.filter(({ name }) => name === (search.only ?? name));
  if (only.length === 0) return undefined;
  const counts = new Counts();
  const { wrapCore, onPremise, onTransition } = counts;
  const options = { only, traces, isUnreduced, wrapCore, onPremise, onTransition };
  const tell = progress();
  let played = 0;
  const more = async (count: number): Promise<boolean> => {
    for (const last = played + count; played < last; played += 1) {
      tell(`  ${played} of ${last} histories`);
      if (!(await holds(historyOf(seed + played), `${seed + played}`, options))) return false;
      counts.endHistory();
      if (played === 20) await functions.take();
    }
    tell('');
    return true;
  };
  console.log(`
T1  Presence may choose which of your resources gets a message; it never decides whether you get it.
T2  Nobody's route closes before they have been told that they left.

The whole server, judged by what its clients read: ${runs} histories, each also with other presence`);
  if (!(await more(runs))) return 'failed';
  console.log('\n           premises');
  for (const theorem of only) {
    console.log(`  ${theorem.number.padEnd(5)}${String(counts.premises.get(theorem)).padStart(12)}  ${theorem.name}`);
  }
  return { counts, functions, runs, more };
}

interface CoreSearch extends Search {
  readonly path: string | undefined;
  /** The name of a wrong core. */
  readonly core: string | undefined;
}

interface Summary {
  readonly name: string;
  readonly runs: number;
  readonly seed: number;
  readonly premises: number;
}

/** The theorems that `waystate/properties` exports. */
export function checkCore(search: CoreSearch): Summary[] | 'failed' {
  const { seed, runs, path, core } = search;
  const chosen = allTheorems.filter(({ name }) => name === (search.only ?? name));
  const options = {
    runs,
    seed,
    ...(path !== undefined && { path }),
    ...(core !== undefined && { makeCore: coreNamed(core) }),
  };
  const tell = progress();
  const summary: Summary[] = [];
  if (chosen.length > 0) console.log(`\nThe core alone: ${runs} histories for each theorem\n\n           premises`);
  for (const theorem of chosen) {
    const { name } = theorem;
    const verdict = check(theorem, { ...options, progress: (played) => tell(`  ${name}: ${played}`) });
    tell('');
    if (verdict.failure !== undefined) return report(theorem, verdict.failure, search);
    console.log(`  ${String(verdict.premises).padStart(17)}  ${name}`);
    if (verdict.premises === 0) {
      console.log(`  VACUOUS  the premise never occurred in ${verdict.runs} histories`);
      return 'failed';
    }
    summary.push({ name, runs: verdict.runs, seed, premises: verdict.premises });
  }
  return summary;
}

/** The theorems of the standard features again, with an extension that delays every stanza. */
export function checkIntercepted(search: Search & { readonly runs: number }): boolean {
  const { seed, runs } = search;
  console.log(`\nThe core with an extension that intercepts stanzas: ${runs} histories for each theorem`);
  return theorems.every((theorem) => {
    const { failure } = check(theorem, { runs, seed, makeCore: coreNamed('intercepted') });
    if (failure !== undefined) report(theorem, failure, { ...search, path: undefined, core: 'intercepted' });
    return failure === undefined;
  });
}

/** Saves the trace of a failure, and prints the way to it. */
function report(theorem: Theorem, failure: Failure, { traces, core }: CoreSearch): 'failed' {
  const { name, statement, formula, spec, bounds } = theorem;
  const file = join(traces, `${name.replace(/\W+/g, '-')}-${failure.seed}.jsonl`);
  const again = `npm run waystate -- replay ${quoted(file)}`;
  mkdirSync(traces, { recursive: true });
  writeFileSync(file, encodeTrace(traceOf(theorem, failure, { again, ...(core !== undefined && { core }) })));
  console.log(`\nFAILED  ${name}\n  ${statement}\n  ${formula}   (${spec.join(', ')})\n  bounds: ${bounds}\n`);
  console.log(`  ${failure.fault}\n${failure.dialogue}\n  trace: ${file}\n  again: ${again}`);
  return 'failed';
}

export function checkCluster(seed: number, runs: number): boolean {
  console.log(`\nT11  A cluster, whose nodes die and whose shards move: ${runs} histories`);
  const sayFailure = (text: string): void => void (text.includes('FAILED') && console.log(text));
  const apart = { runs: Math.ceil(runs / 4), seed, makeCore: coreNamed('cluster') };
  const broken = allTheorems.find((theorem) => check(theorem, apart).failure !== undefined);
  if (broken !== undefined) {
    console.log(
      `FAILED  ${broken.name}, with homes apart\n  again: npm run properties -- --core cluster --seed ${seed}`,
    );
    return false;
  }
  return Array.from({ length: runs }).every(
    (_, index) => simulateCluster(seed + index, sayFailure).failure === undefined,
  );
}

/** Prints the coverage. Where that is enforced, histories go on while something that can occur has not, up to three
 *  times as many, so that bad luck fails no run.
 *  @returns false at a gap that stays, and at a failure */
export async function reportCoverage(
  explored: Explored,
  options: ReportOptions & { isEnforced: boolean; seed: number },
): Promise<boolean> {
  const { counts, functions, runs } = explored;
  const gaps = async (): Promise<string[]> =>
    options.isEnforced ? gapsOf(counts, await functions.take(), options) : [];
  for (let extra = 0; extra < 2 * runs && (await gaps()).length > 0; extra += 100) {
    if (!(await explored.more(100)) || !checkCluster(options.seed + runs + extra, 60)) return false;
  }
  console.log(`\n${tableOf(counts, await functions.take(), options)}`);
  const left = await gaps();
  for (const gap of left) console.log(`NOT COVERED  ${gap}`);
  return left.length === 0;
}
