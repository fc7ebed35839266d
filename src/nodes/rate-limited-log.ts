/** A warning that others can cause as often as they like. @module */
import type { Log } from '../runtime/log.ts';

/** @returns what logs the sentence at most once a minute, with how often it has been so in all
 *  @internal */
export function rateLimitedWarning(log: Log, sentence: string): () => void {
  let [count, next] = [0, 0];
  return () => {
    count += 1;
    if (performance.now() < next) return;
    next = performance.now() + 60_000;
    log.warn({ count }, sentence);
  };
}
