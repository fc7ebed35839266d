/** A one-line fault in the server's source, and how it is applied to a text. The list is faults.json.
 *  Not here: compiling it in (schemata.ts), and the runs that look for it (search.ts). @module */
import { readFileSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import list from './faults.json' with { type: 'json' };

/** One fault. */
export interface CodeFault {
  readonly name: string;
  /** The theorem that it breaks. */
  readonly theorem: string;
  /** What a user would suffer. */
  readonly harm: string;
  /** The base name of a file in `src` or `machines`; of all files of that name, one has the old text. */
  readonly file: string;
  /** Matched whatever the white space and the trailing commas are, so that reformatting keeps the list valid. */
  readonly old: string;
  readonly new: string;
}

export const codeFaults: readonly CodeFault[] = list;

/** The directory of the checkout. */
export const root = join(import.meta.dirname, '../../..');

function patternOf(text: string): RegExp {
  const characters = text
    .replace(/\s+/g, '')
    .replace(/,(?=[)\]}])/g, '')
    .split('');
  const parts = characters.map((character) => {
    const escaped = character.replace(/[\\^$.*+?()[\]{}|]/, '\\$&');
    return ')]}'.includes(character) ? `(?:,\\s*)?${escaped}` : escaped;
  });
  return new RegExp(parts.join('\\s*'), 'g');
}

/** Where the old text of a fault is in its file. */
export function rangeOf(source: string, { old }: Pick<CodeFault, 'old'>): { start: number; end: number } {
  const { index, 0: text } = patternOf(old).exec(source) as RegExpExecArray;
  return { start: index, end: index + text.length };
}

/** The source with the fault in it. */
export const withFault = (source: string, fault: Pick<CodeFault, 'old' | 'new'>): string =>
  source.replace(patternOf(fault.old), () => fault.new);

/** The absolute path of the file that a fault changes.
 *  @throws Error unless its old text occurs exactly once in the files of its name */
export function pathOf({ name, file, old }: CodeFault): string {
  const paths = ['src', 'machines'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((path) => basename(path) === file)
      .map((path) => join(root, folder, path)),
  );
  const places = paths.flatMap((path) => [...readFileSync(path, 'utf8').matchAll(patternOf(old))].map(() => path));
  const [path] = places;
  if (path !== undefined && places.length === 1) return path;
  throw new Error(`the fault "${name}" applies ${places.length} times in the files ${file}; update its old text`);
}
