/** Tells the way on which an explored system breaks a statement, and saves it as a trace. @module */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withoutRuleLabels } from '../../src/machine-formats/citations.ts';
import { encodeTrace } from '../../src/core/traces/trace.ts';
import { storyText } from '../random/story/text.ts';
import type { Check } from './check.ts';
import { traceOf } from './trace.ts';

export const dialogue = (way: readonly string[]): string =>
  way.map((step, index) => `    ${String(index + 1).padStart(2)}  ${step}`).join('\n');

/** The statement, its story, and the commands that show it again.
 *  @param traces the folder for the trace */
export function reportOf(
  check: Check,
  scope: string,
  [broken, way]: readonly [string, readonly string[]],
  traces: string,
): string {
  const trace = traceOf(check, scope, way, { broken });
  const file = join(traces, `${check.name} ${broken}.jsonl`.replaceAll(' ', '-'));
  mkdirSync(traces, { recursive: true });
  writeFileSync(file, encodeTrace(trace));
  return [
    withoutRuleLabels(`${broken}: ${check.statements[broken]}`),
    storyText(trace.header.story),
    `  see it: npm run waystate -- inspect ${file}`,
    `  again: npm run waystate -- replay ${file}`,
  ].join('\n');
}
