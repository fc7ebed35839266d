/** Runs a property of ../guarantees.property.ts, counts its obligations, and tells a counterexample as a story.
 *  @module */
import * as fc from 'fast-check';
import { bareOf } from '../../src/judges/presence.ts';
import type { Ending } from '../random/story/narrator.ts';
import { draw, runProperty } from '../support/fast-check.ts';
import type { Guarantee, GuaranteeOptions } from './api.ts';
import type { Deployments } from './deployments/parts.ts';
import { describe, describePremises } from './history.ts';
import type { History } from './history.ts';
import type { Obligations } from './judges/obligations.ts';
import type { Kind } from './judges/owed.ts';
import { NotChecked } from './not-checked.ts';
import { pathFault } from './path.ts';
import { uncheckedIn } from './plugins/fresh.ts';
import { startServers } from './servers.ts';
import type { ServersOptions } from './servers.ts';
import { followPath, shrinkHistory } from './shrinking.ts';
import { tell, titleOf } from './story.ts';
import { extentOf, summaryOf } from './summary.ts';

/** So many histories have obligations of every kind. Fewer need only have some. */
const HISTORIES_FOR_ALL_KINDS = 30;

/** After a failure, so many histories are searched for a plainer one. */
const PLAINER_HISTORIES = 30;

export type Property = fc.Property<[History, fc.Scheduler]>;

/** A property has failed for a history. */
export class Refutation extends Error {
  /** The path of that history. */
  readonly path: string;

  constructor(message: string, path: string) {
    super(message);
    this.path = path;
  }
}

/** A client that neither acts nor is written to only logs in and out, and is left out of the story. */
function hasPart({ rounds }: History, client: string, { about }: Ending): boolean {
  const named = rounds
    .flat()
    .flatMap((step) => [step.by, ...('to' in step ? [bareOf(step.to)] : 'of' in step ? [step.of] : [])]);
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
    premises: describePremises(values[0]),
  });

type Case = [History, fc.Scheduler];

/** A plugin would apply only to the runs of fast-check, and not to the plays of {@link errorOf}. */
const withRun = (property: Property, run: Property['run']): Property => ({
  generate: (...given) => property.generate(...given),
  shrink: (value) => property.shrink(value),
  run,
});

/** @returns what the property throws for one case; undefined if it holds */
async function errorOf(property: Property, values: Case): Promise<Error | undefined> {
  const result = await property.run(values, {});
  return result !== null && 'error' in result ? (result.error as Error) : undefined;
}

/** The histories of a run, by their places: first those of its sweep, then those that its seed draws. */
interface Cases {
  readonly whole: Property;
  readonly plainer: Property | undefined;
  readonly sweep: readonly History[];
  readonly seed: number;
}

/** Draws one case of a run again. Each play needs that, since two clones of a scheduler choose different orders. */
async function caseAt({ whole, sweep, seed }: Cases, place: number): Promise<Case> {
  const swept = sweep[place];
  if (swept !== undefined) return [swept, ...(draw(fc.scheduler(), { seed, numRuns: 1 }) as [fc.Scheduler])];
  const only = { seed, path: `${place - sweep.length}`, numRuns: 1, noPredicateExecution: true };
  const [drawn] = await fc.sample(whole, { ...only, plugins: [fc.unbiased()] });
  return drawn as Case;
}

interface Failure {
  readonly property: Property;
  readonly history: History;
  readonly title: string;
  /** The place of the drawn history, and the way from it to the shrunk one. */
  readonly path: readonly [number, ...number[]];
}

/** @returns the property that fails for a history under the scheduler of a place: the plainer one, if both do */
async function failingFor(cases: Cases, history: History, place: number): Promise<Property | undefined> {
  for (const property of cases.plainer === undefined ? [cases.whole] : [cases.plainer, cases.whole])
    if (await errorOf(property, [history, (await caseAt(cases, place))[1]])) return property;
  return undefined;
}

async function shrunk(cases: Cases, property: Property, place: number): Promise<Failure> {
  const { history, path } = await shrinkHistory((await caseAt(cases, place))[0], async (smaller) => {
    return (await errorOf(property, [smaller, (await caseAt(cases, place))[1]])) !== undefined;
  });
  const title = titleOf({ numRuns: place + 1, seed: cases.seed, numShrinks: path.length });
  return { property, history, title, path: [place, ...path] };
}

/** Plays the sweep, and shrinks its first counterexample. */
async function searchSweep(cases: Cases): Promise<Failure | undefined> {
  for (const [place, history] of cases.sweep.entries())
    if (await errorOf(cases.whole, await caseAt(cases, place)))
      return shrunk(cases, (await failingFor(cases, history, place)) ?? cases.whole, place);
  return undefined;
}

/** Plays random histories, and shrinks one counterexample: that of the plainer property, if that has one. */
async function search(cases: Cases, runs: number): Promise<Failure | undefined> {
  const { whole, plainer, sweep, seed } = cases;
  // A bias would keep most of these few histories short.
  const options = { seed, plugins: [fc.unbiased()], endOnFailure: true };
  const found = await runProperty(whole, { ...options, numRuns: runs });
  if (!found.failed) return undefined;
  // The histories before the failing one have passed the whole.
  const numRuns = Math.min(PLAINER_HISTORIES, runs - found.numRuns + 1);
  const plain = plainer && (await runProperty(plainer, { ...options, path: found.counterexamplePath ?? '', numRuns }));
  const [property, details] = plainer && plain?.counterexample ? [plainer, plain] : [whole, found];
  return shrunk(cases, property, sweep.length + Number(details.counterexamplePath));
}

/** Plays only the history that a path leads to. */
async function replay(cases: Cases, path: string): Promise<Failure | undefined> {
  const [place = 0, ...way] = path.split(':').map(Number);
  const history = followPath((await caseAt(cases, place))[0], way);
  const title = `The history of seed ${cases.seed} at the given path fails:`;
  const property = await failingFor(cases, history, place);
  return property && { property, history, title, path: [place, ...way] };
}

interface CheckOptions {
  readonly name?: string;
  readonly seed?: number;
  readonly path?: string | undefined;
  /** The histories that are played before the random ones. */
  readonly sweep?: readonly History[];
  /** Says how to play a failure again. */
  readonly again?: ((seed: number, path: string) => string) | undefined;
  /** Takes a plus for each history of the sweep, and a dot for each other. */
  readonly print?: ((text: string) => void) | undefined;
}

/** `fc.assert`, whose report would list each task of the scheduler.
 *  @param plainer a part of the property. If both fail, its counterexample is shown: the whole may shrink to a fault
 *  that says less, such as a lost welcome in place of a lost goodbye.
 *  @throws (rejects) Error with the shrunk history if the property fails, or if it has judged too little;
 *    NotChecked at once */
export async function check(
  whole: Property,
  obligations: Obligations<Kind>,
  plainer?: Property,
  runs = HISTORIES_FOR_ALL_KINDS,
  { name = 'a property', seed = 1, path, sweep = [], again = asOptions, print = () => {} }: CheckOptions = {},
): Promise<void> {
  const { counts, allowances } = obligations;
  allowances.clear();
  for (const kind of counts.keys()) counts.set(kind, 0);
  print(`${name}\n  `);
  let progress = path === undefined ? '+' : '.';
  const counted = (property: Property): Property =>
    withRun(property, async (...given) => {
      obligations.beginPlay();
      const result = await property.run(...given);
      if (result !== null && 'error' in result && result.error instanceof NotChecked) throw result.error;
      print(progress);
      return result;
    });
  const cases = { whole: counted(whole), plainer: plainer && counted(plainer), sweep, seed };
  const early = await (path === undefined ? searchSweep(cases) : replay(cases, path));
  // The sweep must not stand in for random histories that judge nothing.
  const swept = new Map(counts);
  progress = '.';
  const failure = early ?? (path === undefined ? await search(cases, runs) : undefined);
  progress = '';
  print(failure ? '\n  FAILS\n\n' : '\n\n');
  if (failure !== undefined) {
    const { property, history, title, path: way } = failure;
    const values = async (): Promise<Case> => [history, (await caseAt(cases, way[0]))[1]];
    const file = `guarantee-${/\w{2,}/.exec(name.toLowerCase())?.[0]}-${seed}`;
    const untold = async (): Promise<string> => {
      const fault =
        (await errorOf(property, await values()))?.message ?? 'It holds this time, so something is not repeatable.';
      return [...describe(history), fault].map((line) => `  ${line}`).join('\n');
    };
    const story = (await tellHistory(property, obligations, await values(), name, file)) ?? (await untold());
    throw new Refutation(`${title}\n${story}\n  again: ${again(seed, way.join(':'))}`, way.join(':'));
  }
  const unjudged = path === undefined ? [...counts.keys()].filter((kind) => counts.get(kind) === swept.get(kind)) : [];
  if (unjudged.length === counts.size || (unjudged.length > 0 && runs >= HISTORIES_FOR_ALL_KINDS))
    throw new Error(`No obligation was judged of: ${unjudged.join(', ')}`);
}

const asOptions = (seed: number, path: string): string => `{ seed: ${seed}, path: '${path}' }`;

const OPTIONS: readonly string[] = [
  'extensions',
  'plugins',
  'store',
  'tamper',
  'seed',
  'path',
  'runs',
] satisfies (keyof GuaranteeOptions)[];

/** What the commands and tests of the package can choose besides. */
export type Setup = Pick<ServersOptions, 'deployments' | 'config' | 'postgres'>
  & Pick<CheckOptions, 'again' | 'print' | 'sweep'> & {
    /** Takes what a check that has passed has played and judged. */
    readonly report?: ((text: string) => void) | undefined;
  };

export interface OwnGuarantee extends Guarantee {
  readonly checkWith: (setup: Setup, options?: GuaranteeOptions) => ReturnType<Guarantee['check']>;
}

/** Makes a guarantee of a property. Its checks run one after the other, because they share the obligations.
 *  @param property takes what else to judge at each rest. Without that it is the plainer part for {@link check}
 *  @param sweepOf gives the histories with which each check begins */
export function guarantee(
  statement: string,
  property: (parts: ServersOptions, alsoJudge?: () => void) => Property,
  obligations: Obligations<Kind>,
  sweepOf: (deployments?: Deployments) => readonly History[] = () => [],
): OwnGuarantee {
  const run = async ({ again, print, report, sweep, ...setup }: Setup, options: GuaranteeOptions = {}) => {
    const { seed = 1, runs = HISTORIES_FOR_ALL_KINDS, path, ...own } = options;
    // With a misspelt option the check would pass, on servers without the program's parts.
    const unknown = Object.keys(own).find((key) => !OPTIONS.includes(key));
    if (unknown !== undefined) throw new TypeError(`"${unknown}" is none of the options: ${OPTIONS.join(', ')}`);
    if (!Number.isInteger(runs) || runs < 1) throw new RangeError(`runs is ${runs}; it must be an integer above 0`);
    if (!Number.isInteger(seed)) throw new RangeError(`seed is ${seed}; it must be an integer`);
    const fault = pathFault(path, seed);
    if (fault !== undefined) throw new RangeError(fault);
    const parts = { ...own, ...setup };
    // A server that can't start is no counterexample.
    if (parts.store ?? parts.extensions ?? parts.plugins ?? parts.config)
      await (await startServers([], parts))[Symbol.asyncDispose]();
    const chosen = { name: statement, seed, path, sweep: sweep ?? sweepOf(setup.deployments), again, print };
    await check(
      property(parts),
      obligations,
      property(parts, () => {}),
      runs,
      chosen,
    );
    const counts = Object.fromEntries(obligations.counts);
    const extent = extentOf(chosen.sweep.length > 0, runs, path);
    report?.([`Holds for seed ${seed}, ${extent}.`, ...summaryOf([obligations], true)].join('\n'));
    return counts;
  };
  let last: ReturnType<typeof run> | undefined;
  const checkWith: OwnGuarantee['checkWith'] = (setup, options) =>
    (last = Promise.allSettled([last]).then(() => run(setup, options)));
  const checkAll: Guarantee['check'] = async (options) => {
    let summary = '';
    const counts = await checkWith({ report: (text) => void (summary = text) }, options);
    const unchecked = options?.plugins ? await uncheckedIn(options.plugins) : [];
    if (unchecked.length > 0) throw new NotChecked(`${unchecked.join(' ')} The guarantee holds for the rest.`);
    // Vitest would show only the name of the test.
    if (process.env['VITEST']) console.log(summary);
    return counts;
  };
  return { statement, check: checkAll, checkWith };
}
