/** Reads the files of an export piece by piece, within limits, and names the place of a mistake. Not here: the syntax
 *  of a file (xml.ts, lua.ts, erlang.ts). @module */
import { isUtf8 } from 'node:buffer';
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { encodingOf } from '../../runtime/saved-text.ts';

/** The limits of one value: an XML element that is read whole, a Lua statement or an Erlang term. */
export const limits = { depth: 256, length: 16 * 1024 * 1024 } as const;

export const tooDeep = `a value is nested more than ${limits.depth} levels deep`;
export const tooLong = `a value is longer than ${limits.length / 1024 / 1024} MiB`;

/** A file that can't be imported. The message names the file, and the line where that is known. */
export class InputError extends Error {
  constructor(file: string, line: number | undefined, reason: string) {
    super(`${file}${line === undefined ? '' : `:${line}`}: ${reason}`);
  }
}

/** A mistake in a piece of text, or a value of the wrong shape. Whoever knows the file makes an InputError of it. */
export class Malformed extends Error {
  /** The number of lines between the start of the piece and the mistake. */
  readonly linesDown: number;

  constructor(reason: string, linesDown = 0) {
    super(reason);
    this.linesDown = linesDown;
  }
}

/** Is told how many more bytes have been read. */
export type OnRead = (bytes: number) => void;

/** A string with one character for each byte: Lua and Erlang have bytes, and only some of them are text. */
export type Bytes = string;

/** @throws Malformed when the bytes are not UTF-8 */
export function utf8Of(bytes: Bytes): string {
  if (!/[\x80-\xff]/.test(bytes)) return bytes;
  const buffer = Buffer.from(bytes, 'latin1');
  if (!isUtf8(buffer)) throw new Malformed('a text is not in UTF-8');
  return buffer.toString();
}

export const bytesOf = (text: string): Bytes => Buffer.from(text).toString('latin1');

/** The number of line feeds in a text, up to a position. */
export function linesIn(text: string, end = text.length): number {
  let lines = 0;
  for (let at = text.indexOf('\n'); at >= 0 && at < end; at = text.indexOf('\n', at + 1)) lines += 1;
  return lines;
}

/** Whether there is a file or a folder. `existsSync` also denies one that this user may not look for.
 *  @throws Node's error if that can't be known */
export function exists(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    if (['ENOTDIR', 'ENAMETOOLONG', 'ERR_INVALID_ARG_VALUE'].includes((error as NodeJS.ErrnoException).code ?? ''))
      return false;
    throw error;
  }
}

/** The content of a file. A chunk is valid until the next one is asked for. */
export function* chunksOf(file: string, onRead: OnRead = () => {}): Generator<Buffer> {
  // Opening a named pipe would wait for ever.
  if (!statSync(file).isFile()) throw new InputError(file, undefined, 'this is not a regular file');
  const buffer = Buffer.allocUnsafe(65_536);
  const descriptor = openSync(file, 'r');
  try {
    for (let length; (length = readSync(descriptor, buffer)) > 0;) {
      onRead(length);
      yield buffer.subarray(0, length);
    }
  } finally {
    closeSync(descriptor);
  }
}

/** The content of a file as UTF-8 without a byte-order mark, also if it was saved as UTF-16. */
export function* byteChunksOf(file: string, onRead?: OnRead): Generator<Bytes> {
  let decode: ((chunk: Buffer) => Bytes) | undefined;
  for (const chunk of chunksOf(file, onRead)) {
    if (decode !== undefined) {
      yield decode(chunk);
      continue;
    }
    const decoder = new TextDecoder(encodingOf(chunk));
    decode = (each) =>
      decoder.encoding === 'utf-8' ? each.toString('latin1') : bytesOf(decoder.decode(each, { stream: true }));
    yield decode(chunk).replace(/^\xef\xbb\xbf/, '');
  }
}

/** Cuts a file into statements, and passes each to `read`.
 *  @param ending what the last line of a statement ends with; undefined takes the file as one statement. Prosody and
 *   ejabberd escape line breaks in strings, so no string is cut.
 *  @param read is given the place of the statement as `FILE:LINE`
 *  @throws InputError for a statement that is too long, or for which `read` throws Malformed */
export function readStatements(
  file: string,
  ending: ');' | '.' | undefined,
  onRead: OnRead,
  read: (statement: Bytes, place: string) => void,
): void {
  const end = ending && new RegExp(`${ending.replace(/[).]/, '\\$&')}\\r?\\n`, 'g');
  let line = 1;
  const emit = (statement: Bytes): void => {
    try {
      if (statement.length > limits.length) throw new Malformed(tooLong);
      read(statement, `${file}:${line}`);
    } catch (error) {
      throw error instanceof Malformed ? new InputError(file, line + error.linesDown, error.message) : error;
    }
    line += linesIn(statement);
  };
  // The last characters of a chunk are searched again with the next, since an ending may lie across both.
  let [searched, unsearched] = ['', ''];
  for (const chunk of byteChunksOf(file, onRead)) {
    const text = unsearched + chunk;
    let from = 0;
    while (end?.test(text)) {
      emit(searched + text.slice(from, end.lastIndex));
      [searched, from] = ['', end.lastIndex];
    }
    const cut = Math.max(from, text.length - 3);
    [searched, unsearched] = [searched + text.slice(from, cut), text.slice(cut)];
    if (searched.length > limits.length) throw new InputError(file, line, tooLong);
  }
  emit(searched + unsearched);
}
