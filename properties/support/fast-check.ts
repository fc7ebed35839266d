/** Two ways to run fast-check that it doesn't offer itself: for the details of a run, and without a promise. @module */
import * as fc from 'fast-check';
import { xorshift128plus } from 'pure-rand/generator/xorshift128plus';

/** Runs a property as `fc.assert` does, but answers with a failure instead of throwing it.
 *  @throws (rejects) Error for wrong parameters, such as a path that leads nowhere */
export async function runProperty<Values>(
  property: fc.Property<Values>,
  parameters: fc.Parameters<Values>,
): Promise<fc.RunDetails<Values>> {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<Values>>();
  const plugins = [...(parameters.plugins ?? []), () => ({ onAllRunsComplete: resolve })];
  await fc.assert(property, { ...parameters, plugins, noDefaultPlugins: true });
  return promise;
}

interface DrawOptions {
  readonly seed: number;
  readonly numRuns: number;
  /** Without this, early values tend to be small or extreme. */
  readonly unbiased?: boolean;
}

/** Gives the values of `fc.sample` for code that can't await them, such as the `map` of an arbitrary. */
export function draw<T>(arbitrary: fc.Arbitrary<T>, { seed, numRuns, unbiased = false }: DrawOptions): T[] {
  const [property, generator] = [fc.property(arbitrary, () => true), xorshift128plus(seed)];
  return Array.from({ length: numRuns }, (_, run) => {
    generator.jump();
    return property.generate(new fc.Random(generator), unbiased ? undefined : run).value[0];
  });
}
