/** The file of a trace, as commands read it. @module */
import { readFileSync } from 'node:fs';
import { TraceError } from '../../core/traces/trace.ts';
import { savedText } from '../../runtime/saved-text.ts';

/** The text of a file.
 *  @throws TraceError when it can't be read */
export function traceTextOf(file: string): string {
  try {
    return savedText(readFileSync(file));
  } catch (error) {
    throw new TraceError(`cannot read the file (${(error as NodeJS.ErrnoException).code ?? 'unknown error'})`);
  }
}
