/** The names of XML 1.0 (fifth edition §2.3), and the error for malformed XML. Spec: RFC 6120 §11.3. Not here: what the
 *  prefixes of names mean (namespaces.ts). @module */
import type { StreamErrorCondition } from '../vocabulary.ts';

/** The peer broke a rule of the stream (RFC 6120 §4.9.3); thrown only while its XML is read. */
export class StreamFault {
  readonly condition: StreamErrorCondition;
  readonly text: string | undefined;

  constructor(condition: StreamErrorCondition, text?: string) {
    this.condition = condition;
    this.text = text;
  }
}

/** The fault of data that is no XML (RFC 6120 §11.3). */
export const malformed = (): StreamFault => new StreamFault('not-well-formed');

const nameStart = 2;
const nameRest = 1;
const asciiNames = Uint8Array.from({ length: 128 }, (_, code) => {
  const char = String.fromCharCode(code);
  if (/[A-Za-z_:]/.test(char)) return nameStart;
  return /[-.0-9]/.test(char) ? nameRest : 0;
});

const nameStartRanges = [
  0xc0, 0xd6, 0xd8, 0xf6, 0xf8, 0x2ff, 0x370, 0x37d, 0x37f, 0x1fff, 0x200c, 0x200d, 0x2070, 0x218f, 0x2c00, 0x2fef,
  0x3001, 0xd7ff, 0xf900, 0xfdcf, 0xfdf0, 0xfffd, 0x10000, 0xeffff,
];
const nameRestRanges = [0xb7, 0xb7, 0x300, 0x36f, 0x203f, 0x2040];

function within(code: number, ranges: readonly number[]): boolean {
  for (let i = 0; i < ranges.length; i += 2) {
    if (code >= (ranges[i] ?? 0) && code <= (ranges[i + 1] ?? 0)) return true;
  }
  return false;
}

/** Whether a name can begin with this code point (XML §2.3). */
export function isNameStart(code: number): boolean {
  return code < 128 ? asciiNames[code] === nameStart : within(code, nameStartRanges);
}

/** Whether a name can go on with this code point (XML §2.3). */
function isNameChar(code: number): boolean {
  return code < 128 ? asciiNames[code] !== 0 : within(code, nameStartRanges) || within(code, nameRestRanges);
}

/** The index after the name that begins at `from`; `from` itself when none does. */
export function endOfName(text: string, from: number): number {
  if (!isNameStart(text.codePointAt(from) ?? 0)) return from;
  return endOfNameChars(text, from);
}

/** The index after the characters of a name that stand at `from`, if any. */
export function endOfNameChars(text: string, from: number): number {
  for (let i = from; ;) {
    const code = text.charCodeAt(i);
    if (code < 128 ? asciiNames[code] !== 0 : isNameChar(text.codePointAt(i) ?? 0))
      i += code >= 0xd800 && code < 0xdc00 ? 2 : 1;
    else return i;
  }
}
