/** Runs cleanup steps in order. @module */

/** Carries out each step, also when one before it has failed; then throws the first error, if there was one.
 *  @example
 *  await cleanUp(() => server.stop(), () => store.close()); */
export async function cleanUp(...steps: readonly (() => unknown)[]): Promise<void> {
  const errors: unknown[] = [];
  for (const step of steps) {
    try {
      await step();
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length > 0) throw errors[0];
}
