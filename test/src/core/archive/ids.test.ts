/** The identifiers of an archive stay the same from release to release. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { ArchiveIds } from '../../../../src/core/archive/ids.ts';

test.each([
  [Number.MAX_SAFE_INTEGER, '2gosa7pa2gv-58b480fc051bdbe7'],
  [1_000, 'rs-f3e9a0e3722bf5d2'],
  [0, '0-fe776c4c532b8d29'],
])('message %i keeps the id that clients have stored, in its own archive only (XEP-0313 §3)', (number, id) => {
  const idsOf = (name: string): ArchiveIds => new ArchiveIds('secret', `${name}@capulet.lit` as BareJid);
  expect([idsOf('juliet').idOf(number), idsOf('juliet').numberOf(id), idsOf('nurse').numberOf(id)]).toEqual([
    id,
    number,
    undefined,
  ]);
});

test('an id begins with its number in base 36, also around each power of 36', () => {
  const ids = new ArchiveIds('secret', 'juliet@capulet.lit' as BareJid);
  const numbers = Array.from({ length: 11 }, (_, power) => [36 ** power - 1, 36 ** power, 2 * 36 ** power - 1]).flat();
  expect(numbers.map((number) => ids.idOf(number).split('-')[0])).toEqual(numbers.map((each) => each.toString(36)));
});
