/** Unpredictable bytes in small portions, for the ids of streams and for nonces. Asking costs more than what it brings,
 *  so many are drawn at a time, and wiped here once they are handed out. That they wait in memory gives nothing away:
 *  so does the state of the generator, which makes the next ones. Not here: the salts of passwords
 *  (sasl/credentials.ts). @module */
import { randomFillSync } from 'node:crypto';

const pool = Buffer.alloc(4_096);
let used = pool.length;

/** Reads the next bytes of the pool, and wipes them. */
function draw<T>(count: number, read: (start: number, end: number) => T): T {
  if (used + count > pool.length) {
    randomFillSync(pool);
    used = 0;
  }
  const drawn = read(used, used + count);
  pool.fill(0, used, (used += count));
  return drawn;
}

/** Gives bytes that nobody else gets.
 *  @param count at most 4096 */
export const freshBytes = (count: number): Uint8Array =>
  draw(count, (start, end) => new Uint8Array(pool.subarray(start, end)));

/** The same as base64url, without a copy of the bytes. */
export const freshText = (count: number): string => draw(count, (start, end) => pool.toString('base64url', start, end));
