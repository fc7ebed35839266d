/** The localpart that a server with Nodeprep makes of a name. Spec: RFC 6122 §A.3, §A.4, RFC 3454 §B.1, §B.2. Not here:
 *  which addresses are mapped (mapping.ts). @module */
import { prepareLocalpart } from '../../core/stanzas/jid.ts';
import { saslprep } from '../sasl/password.ts';

/** As for `prepareLocalpart`: a longer name can't shrink to 1,023 bytes by composition, and isn't worth the work. */
const longestName = 2_046;

/** JavaScript has no case folding. The way through upper case is the same, apart from the dotless i. */
const caseFolded = (text: string): string =>
  text.replace(/[^\u0131]/gu, (character) => character.toLowerCase().toUpperCase().toLowerCase());

/** Applies the mappings of Nodeprep, and then prepares the result like any localpart: `Weiß` becomes `weiss`. A valid
 *  name that the mappings would make invalid stays as it is.
 *  @returns undefined for a malformed name */
export function foldLocalpart(text: string): string | undefined {
  if (text.length > longestName) return undefined;
  // SASLprep removes the same characters, and has the same normal form, which can bring out further capitals.
  const folded = caseFolded(saslprep(caseFolded(text.normalize('NFC')))).normalize('NFKC');
  return prepareLocalpart(folded) ?? prepareLocalpart(text);
}
