/** Waiting for what other processes do. @module */
import { setTimeout as sleep } from 'node:timers/promises';

/** Far more than a loaded machine needs. */
const patienceMs = 90_000;

/** Waits until nothing is missing.
 *  @param missing says in sentences what is
 *  @throws (rejects) with the first of them, when they stay */
export async function until(
  missing: () => readonly string[] | Promise<readonly string[]>,
  everyMs = 50,
): Promise<void> {
  const deadline = performance.now() + patienceMs;
  for (let left = await missing(); left.length > 0; left = await missing()) {
    if (performance.now() > deadline) throw new Error(left.slice(0, 20).join('\n'));
    await sleep(everyMs);
  }
}
