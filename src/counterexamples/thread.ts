/** The thread in which one counterexample is looked for; it ends when that is found. Not here: who asks
 *  (sources.ts). @module */
import { parentPort, workerData } from 'node:worker_threads';
import { checks } from '../../properties/checker/checks.ts';
import { counterexampleOf, counterexampleOfControl } from '../../properties/checker/counterexample.ts';
import { entryOf } from '../../properties/checker/machines/alone.ts';
import { mutantNamed } from '../../properties/mutants/operators.ts';
import { Trial } from '../../properties/mutants/run.ts';
import { TraceError, encodeTrace, type Trace } from '../core/traces/trace.ts';
import type { Found, Wanted } from './sources.ts';

/** Tries a mutant in the checks of its machine, the smallest scope first. */
function counterexampleOfMutant(name: string): Trace {
  const [machine = '', where = '', operator = ''] = name.split(': ');
  const step = mutantNamed(entryOf(machine), name);
  const mutant = { machine, where, operator, name, step, isSameTable: false, merged: [] };
  const verdict = new Trial(checks, 'pull request').verdictOf(mutant);
  if (verdict.fate === 'killed') return counterexampleOf({ ...verdict, mutant: name });
  throw new TraceError(`There is no counterexample: the fate of this mutant is "${verdict.fate}".`);
}

function answerTo(wanted: Wanted): Found {
  try {
    const trace = 'control' in wanted ? counterexampleOfControl(wanted.control) : counterexampleOfMutant(wanted.mutant);
    return { text: encodeTrace(trace) };
  } catch (error) {
    if (error instanceof TraceError) return { fault: error.message };
    throw error;
  }
}

parentPort?.postMessage(answerTo(workerData as Wanted));
