/** The limits of a file with settings, and the characters that editors and other formats bring into JSON. These are
 *  checked before the file is parsed: the parser is recursive, and calls every such character an invalid symbol.
 *  @module */
import { createScanner } from 'jsonc-parser';
import type { Mistake } from './config-error.ts';

/** docs/reference/config.md states these. */
export const configLimits = { bytes: 8 * 1_048_576, depth: 32, values: 500_000, keyLength: 1_024 } as const;

/** The tokens of jsonc-parser's `SyntaxKind`, a const enum that Node's type stripping can't import. */
const tokens = { opening: [1, 3], closing: [2, 4], comma: 5, colon: 6, unknown: 16, end: 17 };

const straightQuotes = 'Write a straight quotation mark (") instead.';

const strayCharacters: readonly (readonly [pattern: RegExp, name: string, hint: string])[] = [
  [/^#/, 'a #', 'Begin a comment with // instead.'],
  [/[\u2018-\u201f\u00ab\u00bb]/, 'a curly quotation mark', straightQuotes],
  [/^`/, 'a backtick', 'Remove the lines with ``` that came with a copied example.'],
  [/^'/, 'a single quotation mark', 'Write a double quotation mark (") instead.'],
  [/[\u00a0\u2007\u202f]/, 'a no-break space', 'Write an ordinary space instead.'],
  [/[\p{Z}\p{Cf}]/u, 'an invisible character', 'Delete it, or write an ordinary space instead.'],
];

/** A mistake, and its offset in the text. */
export type SyntaxFault = Pick<Mistake, 'problem' | 'hint'> & { readonly offset: number };

/** The first limit that a text exceeds, or its first stray character. */
export function syntaxFaultOf(text: string): SyntaxFault | undefined {
  const scanner = createScanner(text, true);
  let [depth, commas, lastLength] = [0, 0, 0];
  for (let token: number = scanner.scan(); token !== tokens.end; token = scanner.scan()) {
    const offset = scanner.getTokenOffset();
    const length = scanner.getTokenLength();
    if (token === tokens.unknown) return strayIn(text.slice(offset, offset + length), offset);
    // A string that a curly quotation mark should have ended runs on to the end of its line.
    const curly = Number(scanner.getTokenError()) !== 0 && /[\u201c\u201d]/.exec(text.slice(offset, offset + length));
    if (curly) return strayIn(curly[0], offset + curly.index);
    depth += Number(tokens.opening.includes(token)) - Number(tokens.closing.includes(token));
    commas += Number(token === tokens.comma);
    if (depth > configLimits.depth) return { offset, problem: `is nested more than ${configLimits.depth} levels deep` };
    if (commas >= configLimits.values) return { offset, problem: `exceeds the limit of ${configLimits.values} values` };
    if (token === tokens.colon && lastLength - '""'.length > configLimits.keyLength)
      return { offset, problem: `has a key of more than ${configLimits.keyLength} characters` };
    lastLength = length;
  }
  return undefined;
}

function strayIn(token: string, start: number): SyntaxFault {
  for (const [pattern, name, hint] of strayCharacters) {
    const found = pattern.exec(token);
    if (found === null) continue;
    const code = found[0].codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0');
    return { offset: start + found.index, problem: `has ${name} (U+${code}), which JSON does not allow`, hint };
  }
  const hint = 'Put keys and texts in double quotation marks ("), and write true and false in lower case.';
  return { offset: start, problem: 'is not valid JSON (invalid symbol)', hint };
}
