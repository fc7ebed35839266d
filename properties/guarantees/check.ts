/** Runs a property of ../guarantees.property.ts, counts its obligations, and tells a counterexample as a story.
 *  @module */
import fc from 'fast-check';
import { bareOf } from '../../src/judges/presence.ts';
import { listAllowances } from '../support/allowances.ts';
import type { Allowance } from '../support/allowances.ts';
import type { Ending } from '../random/story/narrator.ts';
import type { Guarantee, GuaranteeOptions, SimulatedParts } from './api.ts';
import { describe, describeContacts } from './history.ts';
import type { History } from './history.ts';
import { matchersOf } from './matchers.ts';
import type { Matchers } from './matchers.ts';
import { endingOf, nameOf } from './owed.ts';
import type { Kind, Owed, Subject } from './owed.ts';
import { startServers } from './servers.ts';
import { endingOfAssertion, tell, titleOf } from './story.ts';

const { WAYSTATE_PROGRESS } = process.env;

/** So many histories have obligations of every kind. Fewer need only have some. */
const HISTORIES_FOR_ALL_KINDS = 30;

export type Property = fc.IAsyncPropertyWithHooks<[History, fc.Scheduler]>;

/** The obligations of one property, counted by kind. One that is judged at several rests counts once. */
export class Obligations<Counted extends Kind> {
  readonly counts: Map<Counted, number>;
  readonly allowances = new Map<Allowance, number>();
  readonly #allowed = new Set<string>();
  readonly #judged = new Set<string>();
  #how = '';
  #last: Owed | undefined;

  constructor(...kinds: Counted[]) {
    this.counts = new Map(kinds.map((kind) => [kind, 0]));
  }

  /** Counts one obligation, and gives the assertions for it. */
  expect(kind: Counted, subject: Subject, actual: unknown): Matchers {
    const name = nameOf(kind, subject);
    if (!this.#judged.has(name)) this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    this.#judged.add(name);
    return this.#assertion(kind, subject, actual);
  }

  /** Counts a case in which the judge demands nothing, or less than usual.
   *  @param about the ids and nicks that tell it from the others of its play */
  allow(allowance: Allowance, ...about: string[]): void {
    const name = [allowance, ...about].join(' ');
    if (!this.#allowed.has(name)) this.allowances.set(allowance, (this.allowances.get(allowance) ?? 0) + 1);
    this.#allowed.add(name);
  }

  /** Asserts that a list of faults is empty. That doesn't count, since a server that does nothing has none. */
  expectNone(kind: Kind, subject: Subject, actual: readonly string[]): void {
    this.#assertion(kind, subject, actual).toEqual([]);
  }

  /** The ending of a play that has thrown. An assertion throws at once, so it is that of the last obligation. */
  endingOf(error: unknown): Ending {
    const isAssertion = error instanceof Error && error.name === 'AssertionError';
    return isAssertion && this.#last !== undefined ? endingOf(this.#last) : endingOfAssertion(error);
  }

  #assertion(kind: Kind, subject: Subject, actual: unknown): Matchers {
    this.#last = { kind, subject, actual };
    return matchersOf(actual, `${nameOf(kind, subject)} ${this.#how}`.trim());
  }

  /** Whether the present play has had any. */
  get hasAny(): boolean {
    return this.#judged.size > 0;
  }

  /** Forgets the last play, in which subjects had other meanings.
   *  @param how ends the message of each failure from now on */
  beginPlay(how = ''): void {
    this.#how = how;
    this.#last = undefined;
    this.#judged.clear();
    this.#allowed.clear();
  }
}

const print = (text: string): void => void (WAYSTATE_PROGRESS && process.stdout.write(text));

/** A client that neither acts nor is written to only logs in and out, and is left out of the story. */
function hasPart({ rounds }: History, client: string, { about }: Ending): boolean {
  const named = rounds.flat().flatMap((step) => ('to' in step ? [step.by, bareOf(step.to)] : step.by));
  return about === undefined || [about, ...named].some((jid) => jid === client || jid === bareOf(client));
}

/** Plays one history, and tells its story if it fails.
 *  @param file the name of its trace, without the ending */
export const tellHistory = (
  property: Property,
  obligations: Obligations<Kind>,
  values: [History, fc.Scheduler],
  name: string,
  file: string,
): Promise<string | undefined> =>
  tell(property, values, {
    name,
    file,
    endingOf: (thrown) => obligations.endingOf(thrown),
    hasPart: (client, ending) => hasPart(values[0], client, ending),
    premises: describeContacts(values[0]),
  });

/** Checks a property, and shrinks one counterexample: that of its plainer part, if that has one. */
async function search(whole: Property, plainer: Property | undefined, numRuns: number, seed: number) {
  // A bias would keep most of these few histories short.
  const options = { seed, numRuns, unbiased: true };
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
  obligations: Obligations<Kind>,
  plainer?: Property,
  runs = HISTORIES_FOR_ALL_KINDS,
  { name = 'a property', seed = 1 } = {},
): Promise<void> {
  const { counts, allowances } = obligations;
  allowances.clear();
  for (const kind of counts.keys()) counts.set(kind, 0);
  print(`${name}\n  `);
  for (const each of [whole, plainer]) each?.beforeEach(() => obligations.beginPlay()).afterEach(() => print('.'));
  const { property, details } = await search(whole, plainer, runs, seed);
  const { failed, counterexample, errorInstance } = details;
  print(failed ? '\n  FAILS\n\n' : '\n');
  if (failed && counterexample === null)
    throw new Error(`Most histories owe nothing: ${fc.defaultReportMessage(details)}`);
  if (counterexample !== null) {
    const error = errorInstance as Error;
    const [history] = counterexample;
    property.afterEach(() => {});
    const file = `guarantee-${/\w{2,}/.exec(name.toLowerCase())?.[0]}-${seed}`;
    const story = await tellHistory(property, obligations, counterexample, name, file);
    const untold = [...describe(history), error.message].map((line) => `  ${line}`).join('\n');
    throw new Error(`${titleOf(details)}\n${story ?? untold}`);
  }
  print(`  obligations judged: ${[...counts].map(([kind, count]) => `${count} ${kind}`).join(', ')}\n`);
  print(`  allowances (properties/support/allowances.ts): ${listAllowances(allowances)}\n\n`);
  const unjudged = [...counts.keys()].filter((kind) => counts.get(kind) === 0);
  if (unjudged.length === counts.size || (unjudged.length > 0 && runs >= HISTORIES_FOR_ALL_KINDS))
    throw new Error(`No obligation was judged of: ${unjudged.join(', ')}`);
}

interface Definition {
  readonly property: (parts: SimulatedParts) => Property;
  readonly obligations: Obligations<Kind>;
  /** As for {@link check}. */
  readonly plainer?: (parts: SimulatedParts) => Property;
}

const OPTIONS: readonly string[] = [
  'extensions',
  'store',
  'tamper',
  'seed',
  'runs',
] satisfies (keyof GuaranteeOptions)[];

/** Makes a guarantee of a property. Its checks run one after the other, because they share the obligations. */
export function guarantee(statement: string, { property, obligations, plainer }: Definition): Guarantee {
  const run = async ({ seed = 1, runs = HISTORIES_FOR_ALL_KINDS, ...parts }: GuaranteeOptions = {}) => {
    // With a misspelt option the check would pass, on servers without the program's parts.
    const unknown = Object.keys(parts).find((key) => !OPTIONS.includes(key));
    if (unknown !== undefined) throw new TypeError(`"${unknown}" is none of the options: ${OPTIONS.join(', ')}`);
    if (!Number.isInteger(runs) || runs < 1) throw new RangeError(`runs is ${runs}; it must be an integer above 0`);
    if (!Number.isInteger(seed)) throw new RangeError(`seed is ${seed}; it must be an integer`);
    // A server that can't start is no counterexample.
    if (parts.store ?? parts.extensions) await (await startServers([], parts))[Symbol.asyncDispose]();
    await check(property(parts), obligations, plainer?.(parts), runs, { name: statement, seed });
    return Object.fromEntries(obligations.counts);
  };
  let last: ReturnType<typeof run> | undefined;
  return { statement, check: (options) => (last = Promise.allSettled([last]).then(() => run(options))) };
}
