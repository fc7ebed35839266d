/** The identifiers of an archive stay the same from release to release. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { ArchiveIds } from '../../../src/core/archive/ids.ts';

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
