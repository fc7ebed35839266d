/** Plays a history of a model, and reduces and tells one that fails. @module */
import { join } from 'node:path';
import { withStandards } from '../../src/machine-formats/citations.ts';
import { list, shrinkAsync } from '../support/shrink.ts';
import { Livelock } from '../simulator/environment/event-loop.ts';
import type { ReportOptions } from '../simulator/finding.ts';
import { saveTrace, startRecording } from '../simulator/recording.ts';
import { MAX_COLUMNS, MAX_LINES, quoted, wrapped } from '../random/story/text.ts';
import type { Model } from './model.ts';
import { Mismatch, ModelRun } from './run.ts';
import type { RunOptions } from './run.ts';

export interface ModelFailure {
  readonly fault: string;
  /** The step in which it has failed. */
  readonly step: number;
}

/** @returns undefined when the server does what the model says
 *  @throws (rejects) what the model or the simulation throws */
export async function checkModel(model: Model, seed: number, options?: RunOptions): Promise<ModelFailure | undefined> {
  const run = new ModelRun(seed, options);
  try {
    await model.play(run);
    return undefined;
  } catch (error) {
    if (error instanceof Livelock) return { fault: 'something is under way without end', step: run.stepCount };
    if (error instanceof Mismatch) return { fault: error.message, step: run.stepCount };
    throw error;
  } finally {
    if (Object.keys(run.variations).length > 0) run.say(`variations: ${JSON.stringify(run.variations)}`);
    await run.end();
  }
}

/** Drops each step without which the history still fails, and tells the rest. */
export async function reportOfModel(
  model: Model,
  seed: number,
  found: ModelFailure,
  { isFull, traces }: ReportOptions,
): Promise<string> {
  const steps: readonly number[] = Array.from({ length: found.step }, (_, index) => index + 1);
  const allBut = (kept: readonly number[]): Set<number> => new Set(steps.filter((step) => !kept.includes(step)));
  const needed = await shrinkAsync(steps, list(), async (kept) => {
    const again = await checkModel(model, seed, { dropped: allBut(kept) });
    // A later failure would bring in steps that are not being shrunk.
    return again !== undefined && again.step <= found.step;
  });
  const dropped = allBut(needed);
  const lines: string[] = [];
  const { wrapCore, finish } = startRecording(2);
  const { fault } = (await checkModel(model, seed, { dropped, wrapCore, onLine: (line) => lines.push(line) })) ?? found;
  const { number, name, statement, spec } = model;
  const trace = finish(seed, { theorem: model, fault });
  const file = join(traces, `${name.replaceAll(/\W+/g, '-')}-${seed}.jsonl`);
  return [
    `FAILED  ${number} ${name}, in history ${seed}\n${wrapped(withStandards(statement, spec))}`,
    (isFull ? lines : fitted(lines)).join('\n'),
    wrapped(fault),
    // The models of a cluster make their own cores, which are not recorded.
    ...(trace.steps.length > 0 ? [saveTrace(file, trace)] : []),
    `  again: npm run properties -- --only ${quoted(name)} --seed ${seed} --runs 1 --full`,
  ].join('\n\n');
}

/** Keeps the settings, which come first, and the end. */
function fitted(lines: readonly string[]): string[] {
  const surplus = lines.length - MAX_LINES + 1;
  const kept =
    surplus > 1 ? lines.toSpliced(1, surplus, `  (${surplus} lines are left out; --full shows them)`) : lines;
  return kept.map((line) => line.slice(0, MAX_COLUMNS));
}
