/** Reads a list of objects from a JSON file. No message quotes the file, which may have passwords. @module */
import { readFile } from 'node:fs/promises';
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { parse, printParseErrorCode, type ParseError } from 'jsonc-parser';
import { printable } from '../../support/printable.ts';
import { isDamaged, savedText } from '../../runtime/saved-text.ts';

/** @param file a path, or `-` for standard input
 *  @param member the file may also have the whole input, as the HTTP API takes it: an object with only this member */
export async function readEntries(
  file: string,
  member: string,
  stdin: Readable,
): Promise<{ readonly entries: unknown } | { readonly complaint: string }> {
  const name = file === '-' ? 'Standard input' : printable(file);
  let text: string;
  try {
    text = savedText(await (file === '-' ? buffer(stdin) : readFile(file)));
  } catch (error) {
    return { complaint: `${name} can't be read (${(error as NodeJS.ErrnoException).code}).` };
  }
  if (isDamaged(text)) return { complaint: `${name} is not in UTF-8. Save it as UTF-8.` };
  const errors: ParseError[] = [];
  const value: unknown = parse(text, errors, { allowTrailingComma: true });
  const [first] = errors;
  if (first !== undefined) {
    const line = text.slice(0, first.offset).split(/\r\n?|\n/).length;
    const cause = printParseErrorCode(first.error).replace(/\B[A-Z]/g, ' $&');
    return { complaint: `${name}, line ${line}: ${cause.toLowerCase()}. It must be JSON: a list such as [{…}, {…}].` };
  }
  const isWhole = typeof value === 'object' && value !== null && Object.keys(value).join() === member;
  return { entries: isWhole ? Object.values(value)[0] : value };
}
