/** Unpredictable bytes in small portions, for the ids of streams and for nonces. Asking costs more than what it brings,
 *  so many are drawn at a time, and wiped here once they are handed out. That they wait in memory gives nothing away:
 *  so does the state of the generator, which makes the next ones. Not here: the salts of passwords
 *  (sasl/credentials.ts). @module */
import { randomFillSync } from 'node:crypto';

const pool = Buffer.alloc(4_096);
let used = pool.length;

/** Gives bytes that nobody else gets.
 *  @param count at most 4096 */
export function freshBytes(count: number): Uint8Array {
  if (used + count > pool.length) {
    randomFillSync(pool);
    used = 0;
  }
  const bytes = new Uint8Array(pool.subarray(used, used + count));
  pool.fill(0, used, (used += count));
  return bytes;
}
