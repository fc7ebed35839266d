/** A rate-limited log entry, for warnings that others can cause as often as they like. @module */
import type { Log } from './log.ts';

/** @returns a function that logs the sentence at most once a minute, with the total count
 *  @internal */
export function rateLimitedWarning(log: Log, sentence: string): (facts?: object) => void {
  let [count, next] = [0, 0];
  return (facts) => {
    count += 1;
    if (performance.now() < next) return;
    next = performance.now() + 60_000;
    log.warn({ ...facts, count }, sentence);
  };
}
