/** Runs a property of ../guarantees.property.ts with the seed and the number of histories that a command has chosen
 *  (vitest.ts), counts its obligations, and prints a counterexample with one round in each line. `npm test` has a fixed
 *  seed. @module */
import fc from 'fast-check';
import { parse } from 'ltx';
import { expect } from 'vitest';
import type { Assertion } from 'vitest';
import type { TraceStep } from '../../src/core/traces/trace.ts';
import { saveTrace } from '../simulator/finding.ts';
import { describe } from './history.ts';
import type { History } from './history.ts';
import { recordings } from './servers.ts';

const { WAYSTATE_SEED = '1', WAYSTATE_RUNS = '6', WAYSTATE_PROGRESS } = process.env;

/** So many histories have obligations of every kind. Fewer need only have some. */
const HISTORIES_FOR_ALL_KINDS = 30;

export type Property = fc.IAsyncPropertyWithHooks<[History, fc.Scheduler]>;

/** The obligations of one property, counted by kind. One that is judged at several rests counts once. */
export class Obligations<Kind extends string> {
  readonly counts: Map<Kind, number>;
  readonly #judged = new Set<string>();
  #how = '';

  constructor(...kinds: Kind[]) {
    this.counts = new Map(kinds.map((kind) => [kind, 0]));
  }

  /** Vitest's `expect`, for one obligation.
   *  @param subject tells it from the others of its kind in one play of a history */
  expect<Value>(kind: Kind, subject: string, actual: Value): Assertion<Value> {
    const name = `${kind}: ${subject}`;
    if (!this.#judged.has(name)) this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    this.#judged.add(name);
    return expect(actual, `${name} ${this.#how}`.trim());
  }

  /** Whether the present play has had any. */
  get hasAny(): boolean {
    return this.#judged.size > 0;
  }

  /** Forgets the last play, in which subjects had other meanings.
   *  @param how ends the message of each failure from now on */
  beginPlay(how = ''): void {
    this.#how = how;
    this.#judged.clear();
  }
}

const print = (text: string): void => void (WAYSTATE_PROGRESS && process.stdout.write(text));

/** Whether a server reads presence, or a message other than a room's subject. A shrunk history fails by the last. */
function isRelevant({ input }: TraceStep): boolean {
  const { type, element = '' } = (input ?? {}) as { type?: string; element?: string };
  const stanza = type === 'stream.element' ? parse(element) : undefined;
  return stanza?.name === 'presence' || stanza?.getChild('body') !== undefined;
}

/** Plays a counterexample again to record it, and returns the command that shows the trace. */
async function save(property: Property, [history, used]: [History, fc.Scheduler], fault: string): Promise<string[]> {
  const scheduler = fc.cloneIfNeeded(used);
  recordings.set(scheduler, undefined);
  await property.run([history, scheduler]);
  const statement = expect.getState().currentTestName ?? '';
  const failure = { theorem: { name: 'One of the two guarantees', statement }, fault, isRelevant };
  const trace = recordings.get(scheduler)?.finish(history, failure);
  const file = `traces/guarantee-${/^\w*/.exec(statement.toLowerCase())?.[0]}-${WAYSTATE_SEED}.jsonl`;
  return trace === undefined ? [] : [saveTrace(file, trace)];
}

/** Checks a property, and shrinks one counterexample: that of its plainer part, if that has one. */
async function search(whole: Property, plainer: Property | undefined, numRuns: number) {
  // A bias would keep most of these few histories short.
  const options = { seed: Number(WAYSTATE_SEED), numRuns, unbiased: true };
  const found = await fc.check(whole, { ...options, endOnFailure: plainer !== undefined });
  if (plainer === undefined || found.counterexamplePath === null) return { property: whole, details: found };
  const details = await fc.check(plainer, options);
  if (details.failed) return { property: plainer, details };
  const shrunk = await fc.check(whole, { ...options, path: found.counterexamplePath });
  return { property: whole, details: { ...shrunk, numRuns: found.numRuns } };
}

/** `fc.assert`, whose report would list each task of the scheduler.
 *  @param plainer a part of the property. If both fail, its counterexample is shown: the whole may shrink to a fault
 *    that says less, such as a lost welcome in place of a lost goodbye.
 *  @throws (rejects) Error with the shrunk history if the property fails, or if it has judged too little */
export async function check(
  whole: Property,
  obligations: Obligations<string>,
  plainer?: Property,
  runs = Number(WAYSTATE_RUNS),
): Promise<void> {
  const { counts } = obligations;
  for (const kind of counts.keys()) counts.set(kind, 0);
  print(`${expect.getState().currentTestName}\n  `);
  for (const each of [whole, plainer]) each?.beforeEach(() => obligations.beginPlay()).afterEach(() => print('.'));
  const { property, details } = await search(whole, plainer, runs);
  const { failed, counterexample, errorInstance, numRuns, numShrinks, seed } = details;
  print(failed ? '\n  FAILS\n\n' : '\n');
  if (failed && counterexample === null)
    throw new Error(`Most histories owe nothing: ${fc.defaultReportMessage(details)}`);
  if (counterexample !== null) {
    const error = errorInstance as Error;
    const title = `History ${numRuns} of seed ${seed} fails. Shrunk ${numShrinks} times:`;
    const lines = [...describe(counterexample[0]), error.message].map((line) => `  ${line}`);
    const command = await save(property, counterexample, error.message);
    throw Object.assign(error, { message: [title, ...lines, ...command].join('\n') });
  }
  print(`  obligations judged: ${[...counts].map(([kind, count]) => `${count} ${kind}`).join(', ')}\n\n`);
  const unjudged = [...counts.keys()].filter((kind) => counts.get(kind) === 0);
  if (unjudged.length === counts.size || (unjudged.length > 0 && runs >= HISTORIES_FOR_ALL_KINDS))
    throw new Error(`No obligation was judged of: ${unjudged.join(', ')}`);
}
