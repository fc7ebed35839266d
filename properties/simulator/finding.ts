/** A history that fails, as a campaign collects it and as a person reads it: reduced, as a story, and as a trace.
 *  Not here: the campaign (../commands/campaign). @module */
import { join } from 'node:path';
import { withStandards } from '../../src/machine-formats/citations.ts';
import { quoted, storyText, wrapped } from '../random/story/text.ts';
import { shrink } from './check.ts';
import type { Counterexample } from './check.ts';
import { saveTrace } from './recording.ts';
import { traceOf } from './trace.ts';

export interface ReportOptions {
  /** The directory in which the trace of a failure is saved. */
  readonly traces: string;
  /** A failing history is reported as it is. */
  readonly isUnreduced: boolean;
  /** Its story is not shortened. */
  readonly isFull?: boolean;
}

/** Reduces a history, and saves its trace.
 *  @param name names the history and its trace file
 *  @returns what to print */
export async function reportOf(found: Counterexample, name: string, options: ReportOptions): Promise<string> {
  const { number, name: title, statement, spec } = found.theorem;
  const failure = options.isUnreduced ? found : await shrink(found);
  const file = join(options.traces, `simulation-${name}.jsonl`);
  const again = `npm run simulate -- --history ${quoted(file)}`;
  const trace = await traceOf(failure.history, { failure, again });
  const { story } = trace.header;
  return [
    `FAILED  ${number} ${title}, in history ${name}\n${wrapped(withStandards(statement, spec))}`,
    story === undefined ? wrapped(failure.fault) : storyText(story, options.isFull),
    `${saveTrace(file, trace)}\n  again: ${again}`,
  ].join('\n\n');
}
