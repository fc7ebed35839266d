/** Reads a text file of the operator's up to a limit, so that a wrong path can't exhaust the memory. @module */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { savedText } from '../runtime/saved-text.ts';

const chunkBytes = 1_048_576;

/** The text of a file; undefined when it has more than `maxBytes`.
 *  @throws the error of the file system */
export function readLimitedText(file: string, maxBytes: number): string | undefined {
  const descriptor = openSync(file, 'r');
  try {
    if (fstatSync(descriptor).size > maxBytes) return undefined;
    // A pipe or a device has no size, so the bytes are counted as well.
    const buffer = Buffer.allocUnsafe(chunkBytes);
    const chunks: Buffer[] = [];
    for (let total = 0; total <= maxBytes;) {
      const read = readSync(descriptor, buffer);
      if (read === 0) return savedText(Buffer.concat(chunks));
      chunks.push(Buffer.from(buffer.subarray(0, read)));
      total += read;
    }
    return undefined;
  } finally {
    closeSync(descriptor);
  }
}
