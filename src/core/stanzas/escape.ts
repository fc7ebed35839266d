/** Escapes in localparts. XMPP folds case and width, and forbids some characters (RFC 7622 §3.3), so two identifiers
 *  that were taken as they are might become one address. @module */

/** Percent-encodes every UTF-8 byte but `a-z 0-9 . _ + -`, in lower case. Preparation leaves the result as it is, and
 *  `decodeURIComponent` gives the text back, so no two texts have the same.
 *  @returns undefined for a text with a lone surrogate, which UTF-8 can't tell from U+FFFD */
export function escapeLocalpart(text: string): string | undefined {
  if (/\p{Surrogate}/u.test(text)) return undefined;
  const escape = (byte: number): string => `%${byte.toString(16).padStart(2, '0')}`;
  return text.replace(/[^a-z0-9._+-]+/g, (run) => Array.from(new TextEncoder().encode(run), escape).join(''));
}

/** The localpart of an address as people read it, without the escapes that clients make (XEP-0106). */
export const readableNameOf = (bare: string): string =>
  bare
    .slice(0, Math.max(bare.indexOf('@'), 0))
    .replace(/\\(2[0267f]|3[ace]|40|5c)/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
