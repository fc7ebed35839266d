/** Text as people's programs save it: in UTF-8, with a byte-order mark or without, or in UTF-16, as Windows PowerShell writes what `>` leads
 *  into a file. Not here: what the text means. @module */

/** The text of a file. What is in no encoding of Unicode has `U+FFFD` in it, {@link isDamaged}.
 *  @example
 *  savedText(Buffer.from('\ufeff{}', 'utf16le')); // '{}' */
export function savedText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

/** Whether letters were lost: the file was saved in a code page of one language, such as Windows-1252. */
export const isDamaged = (text: string): boolean => text.includes('\ufffd');

/** Without a mark the zeros tell: whatever is read here begins with a letter of ASCII, or is a password. */
export function encodingOf([first, second]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || first === 0 ? 'utf-16be' : 'utf-8';
}
