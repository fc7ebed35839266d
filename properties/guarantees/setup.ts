/** Gives fast-check the seed and the number of histories that a command has chosen (vitest.ts), and prints a
 *  counterexample with one round in each line. `npm test` has a fixed seed. @module */
import fc from 'fast-check';
import { parse } from 'ltx';
import { expect } from 'vitest';
import type { TraceStep } from '../../src/core/traces/trace.ts';
import { saveTrace } from '../simulator/finding.ts';
import { recordings } from './servers.ts';

const { WAYSTATE_SEED = '1', WAYSTATE_RUNS = '20' } = process.env;

/** Whether a server reads a message or presence. A shrunk history fails by its last one. */
function isRelevant({ input }: TraceStep): boolean {
  const { type, element = '' } = (input ?? {}) as { type?: string; element?: string };
  return type === 'stream.element' && ['message', 'presence'].includes(parse(element).name);
}

fc.configureGlobal({
  seed: Number(WAYSTATE_SEED),
  numRuns: Number(WAYSTATE_RUNS),
  // A bias would keep most of these few histories short.
  unbiased: true,
  // The default report would list each task of the scheduler.
  reporter(details) {
    const { failed, counterexample, errorInstance, numRuns, numShrinks, seed } = details;
    if (!failed) return;
    const [rounds, scheduler] = (counterexample ?? []) as [object[][]?, fc.Scheduler?];
    const isRounds = Array.isArray(rounds) && rounds.every((round) => Array.isArray(round));
    if (!isRounds) throw new Error(fc.defaultReportMessage(details), { cause: errorInstance });
    const lines = rounds.map(
      (steps, number) => `  round ${number}: ${steps.map((step) => Object.values(step).join(' ')).join('; ')}`,
    );
    const title = `History ${numRuns} of seed ${seed} fails. Shrunk ${numShrinks} times:`;
    const error = errorInstance as Error;
    const statement = expect.getState().currentTestName ?? '';
    const failure = { theorem: { name: 'One of the two guarantees', statement }, fault: error.message, isRelevant };
    const trace = scheduler && recordings.get(scheduler)?.finish(rounds, failure);
    const file = `traces/guarantee-${/^\w*/.exec(statement.toLowerCase())?.[0]}-${seed}.jsonl`;
    const command = trace === undefined ? [] : [saveTrace(file, trace)];
    throw Object.assign(error, { message: [title, ...lines, `  ${error.message}`, ...command].join('\n') });
  },
});
