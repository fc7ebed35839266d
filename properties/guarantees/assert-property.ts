/** Runs a program's own property, and tells a failure as a story. @module */
import * as fc from 'fast-check';
import { runProperty } from '../support/fast-check.ts';
import { endingOfAssertion, tell, titleOf } from './story.ts';

/** `fc.assert` for a property that calls `startServers`, inside a test. A failure is told as a story, and saved in
 *  `traces/` under the name of vitest's test.
 *  @param parameters those of fast-check; the `seed` and `path` of a failure go straight to it
 *  @throws (rejects) Error with the story of the shrunk counterexample, the command that opens it, and the parameters
 *    that play it again; TypeError for anything but a property of fast-check 5
 *  @example
 *  const isEchoed = fc.property(fc.scheduler(), async (scheduler) => {
 *    await using servers = await startServers(['juliet@verona.test/phone'], { scheduler });
 *    servers.client('juliet@verona.test/phone').send('<presence/>');
 *    await servers.settle();
 *    return servers.client('juliet@verona.test/phone').read.some(({ name }) => name === 'presence');
 *  });
 *  await assertProperty(isEchoed, { seed: 1, numRuns: 2 }); // undefined */
export async function assertProperty<Values>(
  property: fc.Property<Values>,
  parameters: fc.Parameters<Values> = {},
): Promise<void> {
  // The runner would skip the hooks of a property that has them as methods.
  if (typeof property?.generate !== 'function' || typeof property.run !== 'function' || 'runBeforeEach' in property)
    throw new TypeError('This is no property of fast-check 5. Make one with fc.property.');
  let details: fc.RunDetails<Values> | undefined;
  const observer = () => ({ onAllRunsComplete: (given: fc.RunDetails<Values>) => void (details = given) });
  let error: unknown;
  try {
    return await fc.assert(property, { ...parameters, plugins: [...(parameters.plugins ?? []), observer] });
  } catch (thrown) {
    error = thrown;
  }
  if (details === undefined) throw error;
  // Hooks are plugins of the runner, so a single case goes through the runner too.
  const run = async (values: Values) => {
    const once = { ...parameters, examples: [values], numRuns: 1, endOnFailure: true, path: '' };
    const { failed, errorInstance } = await runProperty(property, once);
    return failed ? { error: errorInstance } : null;
  };
  const { counterexample, counterexamplePath: path, errorInstance: cause, seed } = details;
  const name = (await testName()) ?? 'a property';
  const file = `${name.toLowerCase().replaceAll(/\W+/g, '-').slice(0, 80)}-${seed}`;
  const story = counterexample && (await tell({ run }, counterexample, { name, file, endingOf: endingOfAssertion }));
  if (!story) throw error;
  const again = `  again: { seed: ${seed}, path: '${path}', endOnFailure: true }`;
  const title = parameters.path ? `The history of seed ${seed} at the given path fails:` : titleOf(details);
  throw new Error(`${title}\n${story}\n${again}`, { cause });
}

/** The package doesn't depend on vitest, so it may be missing even where it runs the tests. */
async function testName(): Promise<string | undefined> {
  const vitest = process.env['VITEST'] ? await import('vitest').catch(() => undefined) : undefined;
  return vitest?.expect.getState().currentTestName;
}
