/** Which specifications the server speaks, and where: those that the headers of its sources name behind `Spec:`.
 *  @module */
import { isIn, sourceFiles, sourceOf } from '../layers.ts';

/** What runs as a server; what looks at servers or checks them names specifications too. */
const folders = ['machines', 'src/core', 'src/runtime'];

/** The specifications of a file, the most important first. */
function specificationsOf(file: string): readonly string[] {
  const [header = ''] = /^\/\*\*[\s\S]*?@module/.exec(sourceOf(file)) ?? [];
  const [, named = ''] = header.replaceAll(/\n \*\s*/g, ' ').split('Spec: ');
  return [...new Set(named.split(/\bNot here\b/, 1)[0]?.match(/XEP-\d{4}|RFC \d+/g) ?? [])];
}

/** By specification, such as `XEP-0030`, the files that are about it: first those that are mostly about it, and
 *  extensions before what they build on. */
export function spoken(): ReadonlyMap<string, readonly string[]> {
  const named = sourceFiles
    .filter((file) => isIn(file, ...folders))
    .flatMap((file) => specificationsOf(file).map((specification, at) => ({ specification, file, at })));
  const rankOf = ({ file, at }: { readonly file: string; readonly at: number }): number =>
    2 * at + (isIn(file, 'src/core/modules/features') ? 0 : 1);
  return new Map(
    [...Map.groupBy(named, ({ specification }) => specification)].map(([specification, files]) => [
      specification,
      files.sort((a, b) => rankOf(a) - rankOf(b) || (a.file < b.file ? -1 : 1)).map(({ file }) => file),
    ]),
  );
}
