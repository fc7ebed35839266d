/** `waystate replay`: plays a trace again on this build, step by step, and says whether it went as it is
 *  recorded. Not here: what a trace is (src/core/traces/trace.ts), how each kind is played again
 *  (properties/commands/replay.ts), how a step looks (trace-text.ts). @module */
import { isDeepStrictEqual } from 'node:util';
import { catalogue } from '../../../machines/catalogue.ts';
import { replayers } from '../../../properties/commands/replay.ts';
import { TraceError, decodeTrace, encodeLine } from '../../core/traces/trace.ts';
import type { Trace, TraceHeader, TraceStep } from '../../core/traces/trace.ts';
import { done, failed, misused, type Outcome } from '../terminal/outcome.ts';
import { printable } from '../../support/printable.ts';
import { traceTextOf } from '../traces/trace-file.ts';
import { headerText, stepText } from '../traces/trace-text.ts';

/** What is to be done after a step. */
export type Answer = 'next' | 'all' | 'quit';

/** Where a replay is shown. */
export interface ReplayContext {
  readonly print: (text: string) => void;
  readonly colours: boolean;
  /** JSON lines in place of text: a trace again. */
  readonly json: boolean;
  /** Takes warnings, which don't belong into the output. */
  readonly warn?: (sentence: string) => void;
  /** Takes a line at each tenth of a long trace. */
  readonly progress?: (sentence: string) => void;
  /** Asks what to do after a step; left out, all is shown at once. */
  readonly ask?: () => Promise<Answer>;
}

/** The steps from which a replay takes long enough to show its progress. */
const manySteps = 1_000;

/** Plays the trace of a file again.
 *  @returns 0 when all went as it is recorded, 1 at a difference, 2 when the file is no trace that can be played
 *  @example
 *  const { exitCode } = await replay('traces/a.jsonl', { print: console.log, colours: false, json: true }); */
export async function replay(file: string, context: ReplayContext): Promise<Outcome> {
  try {
    return await play(decodeTrace(traceTextOf(file, context.warn)), context);
  } catch (error) {
    if (error instanceof TraceError) return misused(`${file}: ${error.message}`);
    throw error;
  }
}

async function play(trace: Trace, context: ReplayContext): Promise<Outcome> {
  const { header, steps } = trace;
  if (header.kind === 'watched') throw new TraceError('this trace was recorded by an inspector; it can be shown with waystate inspect, but not replayed');
  const replayer = replayers[header.kind];
  if (replayer === undefined) throw new TraceError(`this build can't replay a trace of kind ${header.kind}`);
  if (header.kind === 'session' || header.kind === 'simulation') refuseOtherMachines(steps);
  const isText = !context.json;
  context.print(isText ? headerText(header, steps.length) : encodeLine(header).trimEnd());
  const progress = steps.length < manySteps ? undefined : context.progress;
  progress?.(`replaying ${steps.length} steps`);
  let { ask } = context;
  let played = 0;
  let difference: string | undefined;
  let isBroken = false;
  for (const fresh of replayer(trace)) {
    const line = encodeLine(fresh);
    const step = JSON.parse(line) as TraceStep; // as it would be read, with nothing undefined in it
    context.print(isText ? stepText(step, context) : line.trimEnd());
    difference ??= differenceOf(steps[played], step);
    isBroken ||= step.broken !== undefined && step.broken.length > 0;
    played += 1;
    if (played % Math.ceil(steps.length / 10) === 0) progress?.(`replayed ${played} of ${steps.length} steps`);
    const answer = played < steps.length ? await ask?.() : 'next';
    if (answer === 'all') ask = undefined;
    if (answer === 'quit') return verdictOf(header, { played, difference, isBroken, hasEnded: false }, isText);
  }
  const missing = steps[played];
  if (missing !== undefined) difference ??= `Step ${missing.step} (${printable(missing.label)}) is in the trace, but not in the replay.`;
  return verdictOf(header, { played, difference, isBroken, hasEnded: true }, isText);
}

/** A core with other machines asks its store other things, so the recorded answers would only show false faults. */
function refuseOtherMachines(steps: readonly TraceStep[]): void {
  const known = new Set(catalogue.map(({ name }) => name));
  const other = steps.flatMap(({ transitions }) => transitions).find(({ machine }) => !known.has(machine));
  if (other === undefined) return;
  throw new TraceError(
    `this trace is of a release with the machine ${printable(other.machine)}, which this one lacks; `
      + 'it can be shown with waystate inspect, but not replayed',
  );
}

/** The first thing in which two steps differ, in a sentence. */
function differenceOf(recorded: TraceStep | undefined, step: TraceStep): string | undefined {
  if (recorded === undefined) return `Step ${step.step} (${printable(step.label)}) is in the replay, but not in the trace.`;
  const compared = [
    ['its label', [recorded.label], [step.label]],
    ['its time', [recorded.at], [step.at]],
    ['its input', [recorded.input], [step.input]],
    ['its transitions', recorded.transitions, step.transitions],
    ['its output', recorded.shown, step.shown],
    ['the broken theorems', recorded.broken ?? [], step.broken ?? []],
    ['the new machines', recorded.begun ?? [], step.begun ?? []],
    ['its decisions', recorded.decisions ?? [], step.decisions ?? []],
    ['the queues', recorded.queues ?? [], step.queues ?? []],
  ] as const;
  for (const [what, before, now] of compared) {
    const count = Math.max(before.length, now.length);
    for (let index = 0; index < count; index += 1) {
      if (isDeepStrictEqual(before[index], now[index])) continue;
      return `Step ${step.step} (${printable(step.label)}) differs in ${what}:\n  recorded  ${wordsOf(before[index])}\n  replayed  ${wordsOf(now[index])}`;
    }
  }
  return undefined;
}

const wordsOf = (value: unknown): string => (value === undefined ? 'nothing' : printable(JSON.stringify(value)));

interface Played {
  readonly played: number;
  readonly difference: string | undefined;
  readonly isBroken: boolean;
  readonly hasEnded: boolean;
}

function verdictOf({ theorem }: TraceHeader, { played, difference, isBroken, hasEnded }: Played, isText: boolean): Outcome {
  const fault = !hasEnded || (theorem === undefined && !isBroken) ? '' : isBroken ? ' The fault is still there.' : ' The fault is gone.';
  if (difference !== undefined) return failed(`${difference}\nThe replay differs from the trace.${fault}`);
  const verdict = `The replay matches the trace: ${hasEnded ? 'all' : 'the first'} ${played} steps.${fault}`;
  return isText ? done(verdict) : done(undefined, verdict); // what is JSON stays JSON
}
