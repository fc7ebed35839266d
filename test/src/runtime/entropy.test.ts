/** Of what the ids of streams and the nonces are made. @module */
import { expect, it } from 'vitest';
import { freshBytes } from '../../../src/runtime/entropy.ts';

it('entropy: each draw has its length, and nobody gets bytes of anybody else, or what is wiped (RFC 6120 §4.7.3)', () => {
  const draws = Array.from({ length: 2_000 }, (_, n) => freshBytes(16 + (n % 33)));
  expect(draws.map(({ length }) => length)).toEqual(draws.map((_, n) => 16 + (n % 33)));
  // Eight bytes anywhere that are the same twice would be a wonder.
  const words = draws.flatMap((bytes) =>
    Array.from({ length: bytes.length >> 3 }, (_, n) => Buffer.from(bytes).toString('hex', n * 8, n * 8 + 8)),
  );
  expect(new Set(words).size).toBe(words.length);
  expect(new Set(draws.map(({ buffer }) => buffer)).size).toBe(draws.length);
});
