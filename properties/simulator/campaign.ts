/** Checks one history after another, and reports the first that fails: reduced, as a dialogue, and as a trace.
 *  Not here: the commands (../run.ts, ../simulate.ts). @module */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeTrace } from '../../src/core/traces/trace.ts';
import { check, shrink } from './check.ts';
import type { CheckOptions } from './check.ts';
import { dialogueOf } from './dialogue.ts';
import type { History } from './generator/history.ts';
import { traceOf } from './trace.ts';

export interface CampaignOptions extends CheckOptions {
  /** The directory in which the trace of a failure is saved. */
  readonly traces: string;
  /** A failing history is reported as it is. */
  readonly isUnreduced?: boolean;
}

/** A path as one word of a shell. */
export const quoted = (path: string): string => (/^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`);

/** Checks a history.
 *  @param name names the trace file
 *  @returns whether every theorem holds */
export async function holds(history: History, name: string, options: CampaignOptions): Promise<boolean> {
  const found = await check(history, options);
  if (found === undefined) return true;
  const { number, name: title, statement, exempt, spec } = found.theorem;
  if (process.stdout.isTTY) process.stdout.write('\r\x1b[K');
  console.log(`\nFAILED  ${number} ${title} (${spec.join(', ')}), in history ${name}`);
  console.log(`  ${statement}\n  exempt: ${exempt}\n`);
  const failure = options.isUnreduced === true ? found : await shrink(found);
  const file = join(options.traces, `simulation-${name}.jsonl`);
  const again = `npm run simulate -- --history ${quoted(file)}`;
  mkdirSync(options.traces, { recursive: true });
  writeFileSync(file, encodeTrace(await traceOf(failure.history, { failure, again })));
  console.log(`${await dialogueOf(failure.history, failure)}\n\n  ${failure.fault}\n`);
  console.log(`  trace: ${file}\n  see it: npm run waystate -- inspect ${quoted(file)}\n  again: ${again}`);
  return false;
}

/** Tells on a terminal how far a check is, a few times a second. */
export function progress(): (words: string) => void {
  let toldAt = 0;
  return (words) => {
    if (!process.stdout.isTTY || (words !== '' && performance.now() - toldAt < 200)) return;
    toldAt = performance.now();
    process.stdout.write(`\r${words}\x1b[K`);
  };
}

/** The value of an option that takes a number; the process ends with 2 where it is none. */
export function numberOf(name: string, text: string | undefined, { isWhole = true } = {}): number | undefined {
  const number = Number(text);
  if (text === undefined) return undefined;
  if (text.trim() !== '' && number >= 0 && (isWhole ? Number.isSafeInteger(number) : Number.isFinite(number)))
    return number;
  console.error(
    `--${name} takes a number that is not negative${isWhole ? ', without a fraction' : ''}, and not "${text}"`,
  );
  return process.exit(2);
}
