/** The thread in which one counterexample is looked for; it ends when that is found. Not here: who asks
 *  (sources.ts). @module */
import { parentPort, workerData } from 'node:worker_threads';
import { checks } from '../../properties/checker/checks.ts';
import { counterexampleOf, counterexampleOfControl } from '../../properties/checker/counterexample.ts';
import { explore } from '../../properties/checker/explore.ts';
import { entryOf } from '../../properties/checker/machines/alone.ts';
import { composedCheck } from '../../properties/checker/scopes.ts';
import { mutantNamed } from '../../properties/mutants/operators.ts';
import { placesOf } from '../../properties/mutants/run.ts';
import { TraceError, encodeTrace, type Trace } from '../core/traces/trace.ts';
import type { Found, Wanted } from './sources.ts';

/** So many states of each small scope with users are tried first. */
const WITH_USERS = 1_000;

/** Explores the scopes that have the mutant's machine, up to the first failure. `Trial` would first explore each scope
 *  whole with the right machine, which pays only for many mutants. */
function counterexampleOfMutant(mutant: string): Trace {
  const [machine = ''] = mutant.split(': ');
  const step = mutantNamed(entryOf(machine), mutant);
  const places = placesOf(machine, checks, 'pull request');
  const searches = [
    // A run with users tells best what goes wrong.
    ...placesOf(machine, [composedCheck], 'test').map((place) => ({ ...place, limit: WITH_USERS })),
    // The checks of a single machine take a fraction of a second, and find most mutants.
    ...places
      .toSorted((a, b) => a.check.machines.length - b.check.machines.length)
      .map((place) => ({ ...place, limit: Infinity })),
  ];
  for (const { check, scope, limit } of searches) {
    const [statement] = explore(scope.system({ [machine]: step }), { until: 'anything', limit }).broken.keys();
    if (statement !== undefined) return counterexampleOf({ mutant, check: check.name, scope: scope.name, statement });
  }
  throw new TraceError('There is no counterexample: this mutant breaks no theorem within the bounds.');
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
