/** A detached string is the same string. @module */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { detached } from '../../../../src/core/xml/detached.ts';
import { codePoint } from '../../../support/code-point.ts';

it('detached: the copy is equal, whatever it consists of', async () => {
  const unit = fc.oneof(fc.constantFrom('"', '\\', '\ud800', '\u2028', '\u0000'), codePoint);
  const text = fc.string({ unit, maxLength: 40 });
  await fc.assert(fc.property(text, (any) => { expect(detached(any)).toBe(any); }));
});
