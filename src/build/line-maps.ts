/** Reduces a source map to what a stack trace needs: the file and the line. The bundler maps every word, which takes
 *  five times the space. Spec: ECMA-426, the field `mappings`. @module */
import { decode, encode, type SourceMapSegment } from '@jridgewell/sourcemap-codec';

/** Keeps the segments of `mappings` that begin a line of the bundle or lead to another line of a source. */
export function onlyLines(mappings: string): string {
  const reduced = decode(mappings).map((segments) =>
    segments
      .filter((segment) => segment.length !== 1)
      .filter(([, file, line], index, all) => file !== all[index - 1]?.[1] || line !== all[index - 1]?.[2])
      .map(([column, file, line, sourceColumn]): SourceMapSegment => [column, file, line, sourceColumn]),
  );
  return encode(reduced);
}
