/** The file of a trace, as commands read it. @module */
import { TraceError } from '../../core/traces/trace.ts';
import { readLimitedText } from '../../config/limited-file.ts';

/** docs/reference/trace.md states these. The size is twice the default of `record.maxBytes`. */
const limits = { mebibytes: 128, lineMebibytes: 32, depth: 1_000 } as const;
const mebibyte = 1_048_576;

/** The text of a trace, without a last line that a crash has cut off.
 *  @param warn is told of such a line
 *  @throws TraceError when the file can't be read, or exceeds a limit */
export function traceTextOf(file: string, warn: (sentence: string) => void = () => {}): string {
  const text = read(file);
  const lines = checkLines(text);
  const lastLineAt = text.lastIndexOf('\n') + 1;
  const lastLine = text.slice(lastLineAt);
  if (lastLineAt === 0 || lastLine.trim() === '' || isJson(lastLine)) return `${text.trimEnd()}\n`;
  warn(`${file}: line ${lines} is incomplete, as after a crash. The trace is read up to there.`);
  return text.slice(0, lastLineAt);
}

function read(file: string): string {
  let text: string | undefined;
  try {
    text = readLimitedText(file, limits.mebibytes * mebibyte);
  } catch (error) {
    throw new TraceError(`cannot read the file (${(error as NodeJS.ErrnoException).code ?? 'unknown error'})`);
  }
  if (text !== undefined) return text;
  const advice = `Its beginning is a trace too: head -c ${limits.mebibytes}M FILE > PART`;
  throw new TraceError(`the file is larger than ${limits.mebibytes} MiB, the limit for a trace. ${advice}`);
}

/** Checks the length and the nesting of each line, before anything recursive sees it.
 *  @returns the number of lines */
function checkLines(text: string): number {
  let [line, lineAt, depth, isInString] = [1, 0, 0, false];
  for (let at = 0; at < text.length; at += 1) {
    const character = text[at];
    if (character === '\n') {
      line += 1;
      lineAt = at;
      depth = 0;
      isInString = false;
    } else if (character === '"') isInString = !isInString;
    else if (isInString) at += Number(character === '\\' && text[at + 1] !== '\n');
    else if (character === '[' || character === '{') depth += 1;
    else if (character === ']' || character === '}') depth -= 1;
    if (depth > limits.depth)
      throw new TraceError(`line ${line}: this is nested more than ${limits.depth} levels deep`);
    if (at - lineAt > limits.lineMebibytes * mebibyte)
      throw new TraceError(`line ${line}: this is longer than ${limits.lineMebibytes} MiB, the limit for a line`);
  }
  return line;
}

function isJson(line: string): boolean {
  try {
    JSON.parse(line);
    return true;
  } catch {
    return false;
  }
}
