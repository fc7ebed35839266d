/** A history that fails, as a campaign collects it and as a person reads it: reduced, as a story, and as a trace.
 *  Not here: the campaign (../campaign). @module */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { encodeTrace } from '../../src/core/traces/trace.ts';
import type { Trace } from '../../src/core/traces/trace.ts';
import { quoted, storyText, wrapped } from '../story/text.ts';
import { shrink } from './check.ts';
import type { Counterexample } from './check.ts';
import { traceOf } from './trace.ts';

export interface ReportOptions {
  /** The directory in which the trace of a failure is saved. */
  readonly traces: string;
  /** A failing history is reported as it is. */
  readonly isUnreduced: boolean;
  /** Its story is not shortened. */
  readonly isFull?: boolean;
}

/** Only a checkout runs the sources. */
const WAYSTATE = import.meta.url.endsWith('.ts') ? 'npm run waystate --' : 'npx waystate';

/** @returns the line with the command that opens the trace in the inspector */
export function saveTrace(file: string, trace: Trace): string {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, encodeTrace(trace));
  return `  see it: ${WAYSTATE} inspect ${quoted(file)}`;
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
    `FAILED  ${number} ${title}, in history ${name}\n${wrapped(`${statement} (${spec.join(', ')})`)}`,
    story === undefined ? wrapped(failure.fault) : storyText(story, options.isFull),
    `${saveTrace(file, trace)}\n  again: ${again}`,
  ].join('\n\n');
}
