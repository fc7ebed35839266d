/** Runs a program's own property with the fast-check that made it, and tells a failure as a story. @module */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import util from 'node:util';
import fc from 'fast-check';
import { endingOfAssertion, tell, titleOf } from './story.ts';
import type { Replayable } from './story.ts';

/** What `asyncProperty` of fast-check 5 returns. */
export interface FastCheck5Property<Values> {
  generate(random: never, runId?: number): fc.Value<Values>;
  run(values: Values, context: never): unknown;
}

/** The parameters of fast-check 5. */
export interface FastCheck5Parameters<Values> extends Pick<
  fc.Parameters<Values>,
  'seed' | 'path' | 'numRuns' | 'endOnFailure'
> {
  readonly maxSkipsPerRun?: number;
  readonly examples?: readonly Values[];
  readonly verbose?: boolean | number;
  readonly randomType?: (seed: number) => unknown;
  readonly plugins?: readonly unknown[];
  readonly noDefaultPlugins?: boolean;
  readonly noGlobalPlugins?: boolean;
}

/** The `assert` of fast-check 5, which has no `check`. */
type Assert = <Values>(property: FastCheck5Property<Values>, parameters: FastCheck5Parameters<Values>) => Promise<void>;

interface Outcome<Values> {
  readonly details: fc.RunDetails<Values>;
  /** What `fc.assert` would have thrown. */
  readonly error: unknown;
  /** Plays single cases, with the property's hooks. */
  readonly replay: Replayable<Values>;
}

/** `fc.assert` for a property that calls `startServers`, inside a test. A failure is told as a story, and saved in
 *  `traces/` under the name of vitest's test. The property may be of fast-check 4 or 5.
 *  @param parameters those of fast-check; the `seed` and `path` of a failure go straight to it
 *  @throws (rejects) Error with the story of the shrunk counterexample, the command that opens it, and the parameters
 *    that play it again; TypeError for anything but a property, and for one of fast-check 5 if that can be imported
 *    neither from the calling file nor from the working directory
 *  @example
 *  const isEchoed = fc.asyncProperty(fc.scheduler(), async (scheduler) => {
 *    await using servers = await startServers(['juliet@verona.test/phone'], { scheduler });
 *    servers.client('juliet@verona.test/phone').send('<presence/>');
 *    await servers.settle();
 *    return servers.client('juliet@verona.test/phone').read.some(({ name }) => name === 'presence');
 *  });
 *  await assertProperty(isEchoed, { seed: 1, numRuns: 2 }); // undefined */
export async function assertProperty<Values>(
  property: fc.IAsyncProperty<Values> | FastCheck5Property<Values>,
  parameters: fc.Parameters<Values> | FastCheck5Parameters<Values> = {},
): Promise<void> {
  if (typeof property?.generate !== 'function' || typeof property.run !== 'function')
    throw new TypeError('This is no property of fast-check. Make one with fc.asyncProperty.');
  const { details, error, replay } =
    'isAsync' in property
      ? await checkWith4(property, parameters as fc.Parameters<Values>)
      : await checkWith5(await importAssert(), property, parameters as FastCheck5Parameters<Values>);
  if (error === undefined) return;
  const { counterexample, counterexamplePath: path, errorInstance: cause, seed } = details;
  const name = (await testName()) ?? 'a property';
  const file = `${name.toLowerCase().replaceAll(/\W+/g, '-').slice(0, 80)}-${seed}`;
  const story = counterexample && (await tell(replay, counterexample, { name, file, endingOf: endingOfAssertion }));
  if (!story) throw error;
  const again = `  again: { seed: ${seed}, path: '${path}', endOnFailure: true }`;
  const title = parameters.path ? `The history of seed ${seed} at the given path fails:` : titleOf(details);
  throw new Error(`${title}\n${story}\n${again}`, { cause });
}

async function checkWith4<Values>(
  property: fc.IAsyncProperty<Values>,
  parameters: fc.Parameters<Values>,
): Promise<Outcome<Values>> {
  const details = await fc.check(property, parameters);
  const error = details.failed
    ? new Error(fc.defaultReportMessage(details), { cause: details.errorInstance })
    : undefined;
  return { details, error, replay: property };
}

async function checkWith5<Values>(
  assert: Assert,
  property: FastCheck5Property<Values>,
  parameters: FastCheck5Parameters<Values>,
): Promise<Outcome<Values>> {
  let details: fc.RunDetails<Values> | undefined;
  const observer = () => ({ onAllRunsComplete: (given: fc.RunDetails<Values>) => void (details = given) });
  const plugins = [...(parameters.plugins ?? []), observer];
  const error = await assert(property, { ...parameters, plugins }).catch((thrown: unknown) => thrown);
  if (details === undefined) throw error;
  // In this version the hooks are plugins of the runner, so a single case goes through the runner too.
  const run = async (values: Values) => {
    const once = { ...parameters, examples: [values], numRuns: 1, endOnFailure: true, path: '' };
    const { failed, errorInstance } = (await checkWith5(assert, property, once)).details;
    return failed ? { error: errorInstance } : null;
  };
  return { details, error, replay: { run, runBeforeEach: async () => {}, runAfterEach: async () => {} } };
}

/** Finds the program's copy of fast-check. A plain `import` here would give the package's own. */
async function importAssert(): Promise<Assert> {
  const callers = util.getCallSites().map(({ scriptName }) => scriptName);
  for (const file of [...callers, join(process.cwd(), 'index.js')]) {
    const found = resolveFrom(file);
    if (found !== undefined) return ((await import(pathToFileURL(found).href)) as { assert: Assert }).assert;
  }
  throw new TypeError(`This property is not of fast-check 4, and no later one is installed in ${process.cwd()}.`);
}

/** @returns undefined if the file would import fast-check 4, or none */
function resolveFrom(file: string): string | undefined {
  try {
    const require = createRequire(file);
    const { version } = require('fast-check/package.json') as { version: string };
    return parseInt(version) > 4 ? require.resolve('fast-check') : undefined;
  } catch {
    return undefined;
  }
}

/** The package doesn't depend on vitest, so it may be missing even where it runs the tests. */
async function testName(): Promise<string | undefined> {
  const vitest = process.env['VITEST'] ? await import('vitest').catch(() => undefined) : undefined;
  return vitest?.expect.getState().currentTestName;
}
