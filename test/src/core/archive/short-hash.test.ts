/** The hash in the ids of archived messages, which clients keep across releases. @module */
import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { shortHash } from '../../../../src/core/archive/short-hash.ts';

test('is the beginning of SHA-256, also beyond one block', async () => {
  const key = fc.uint8Array({ minLength: 32, maxLength: 32 });
  const text = fc.string({ maxLength: 46, size: 'max' });
  const agrees = fc.property(key, text, (bytes, letters) => {
    expect(shortHash(bytes, letters)).toBe(
      createHash('sha256').update(bytes).update(letters).digest('hex').slice(0, 16),
    );
  });
  await fc.assert(agrees, { seed: 1, numRuns: 500 });
});
