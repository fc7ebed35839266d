/** A thread that explores the scopes that it is asked for. Not here: which, and in what order (parts.ts). @module */
import { parentPort } from 'node:worker_threads';
import { AccountSystem } from '../../checker/account/system.ts';
import type { Check, CheckScope } from '../../checker/check.ts';
import { explore } from '../../checker/explore.ts';
import { reportOf } from '../../checker/report.ts';
import { checks } from '../../checker/checks.ts';
import { lostWitnesses, witnessesOf } from '../../checker/witnesses.ts';
import type { Cases } from './verdict.ts';

export interface ScopeJob {
  readonly kind: 'scope';
  readonly check: string;
  readonly scope: string;
  readonly traces: string;
}

export interface ScopeResult {
  readonly states: number;
  readonly hints: readonly string[];
  /** Names the required witnesses that have not occurred. */
  readonly lost: string | undefined;
  /** The statements whose premise has occurred; all of them, for a system that doesn't count that. */
  readonly witnessed: readonly string[];
  readonly failure: string | undefined;
  /** Only the judge of an account leaves cases out. */
  readonly cases: Cases | undefined;
}

const casesOf = ({ witnesses, allowances }: AccountSystem): Cases => ({
  judged: [...witnesses.values()].reduce((sum, count) => sum + count, 0),
  leftOut: [...allowances],
});

function perform(job: ScopeJob): ScopeResult {
  const check = checks.find(({ name }) => name === job.check) as Check;
  const system = (check.scopes.find(({ name }) => name === job.scope) as CheckScope).system();
  const { states, broken } = explore(system, { until: 'anything' });
  const [first] = broken;
  return {
    states,
    hints: system.hints?.() ?? [],
    lost: lostWitnesses(job.check, job.scope, witnessesOf(system)),
    witnessed: system instanceof AccountSystem ? [...system.witnesses.keys()] : Object.keys(check.statements),
    failure: first && `${job.check}: ${job.scope}\nFAILED  ${reportOf(check, job.scope, first, job.traces)}`,
    cases: system instanceof AccountSystem ? casesOf(system) : undefined,
  };
}

parentPort?.on('message', (job: ScopeJob) => parentPort?.postMessage(perform(job)));
