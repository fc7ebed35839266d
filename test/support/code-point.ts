/** Any Unicode scalar value, as the `unit` of `fc.string`. The unit `'binary'` draws the same, but first builds a map
 *  of all 1.1 million, which takes a second and stays in the worker's heap. @module */
import * as fc from 'fast-check';

const FIRST_SURROGATE = 0xd800;
const SURROGATES = 0x800;

export const codePoint = fc.nat(0x10ffff - SURROGATES).map(
  (index) => String.fromCodePoint(index < FIRST_SURROGATE ? index : index + SURROGATES),
  // The inverse lets fast-check also try its list of dangerous strings, such as `__proto__`.
  (text) => {
    const value = String(text).codePointAt(0)!;
    if (String.fromCodePoint(value) !== text) throw new Error('Not one code point');
    return value < FIRST_SURROGATE ? value : value - SURROGATES;
  },
);
