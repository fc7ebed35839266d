/** Reduces a source map to what a stack trace needs: the file and the line. The bundler maps every word, which takes
 *  five times the space. Spec: ECMA-426, the field `mappings`. @module */

const digits = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** Each digit has five bits, the lowest first, and a sixth if another digit follows. The lowest bit is the sign. */
function decode(segment: string): number[] {
  return (segment.match(/[g-z0-9+/]*[A-Za-f]/g) ?? []).map((text) => {
    const bits = [...text].reduceRight((higher, digit) => higher * 32 + (digits.indexOf(digit) & 31), 0);
    return bits & 1 ? -(bits >> 1) : bits >> 1;
  });
}

function encode(number: number): string {
  let [bits, text] = [Math.abs(number) * 2 + Number(number < 0), ''];
  for (; bits > 31; bits >>= 5) text += digits.charAt(32 | (bits & 31));
  return text + digits.charAt(bits);
}

/** Keeps the segments of `mappings` that begin a line of the bundle or lead to another line of a source. */
export function onlyLines(mappings: string): string {
  // A segment has differences to the one before, so those of the segments that are left out add up.
  let [column, file, line, sourceColumn] = [0, 0, 0, 0];
  const reduced = mappings.split(';').map((segments) => {
    const kept: string[] = [];
    column = 0;
    for (const [byColumns = 0, ...source] of segments.split(',').map(decode)) {
      column += byColumns;
      const [byFiles, byLines = 0, bySourceColumns = 0] = source;
      if (byFiles === undefined) continue;
      [file, line, sourceColumn] = [file + byFiles, line + byLines, sourceColumn + bySourceColumns];
      if (kept.length > 0 && file === 0 && line === 0) continue;
      kept.push([column, file, line, sourceColumn].map(encode).join(''));
      [column, file, line, sourceColumn] = [0, 0, 0, 0];
    }
    return kept.join();
  });
  return reduced.join(';');
}
