/** The package that a checkout has in `dist/`, and whether it is of the sources as they are: it starts sooner than they
 *  do, and needs less memory. Not here: how it is built (src/build/build.ts). @module */
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/** Whether this code runs from the sources of a checkout. */
export const isSource = import.meta.filename.endsWith('.ts');

/** The top folder of a checkout, or of the built package. */
const top = join(import.meta.dirname, '..', '..', '..');

/** The checkout, where there is one. */
export const root = isSource ? top : join(top, '..');

/** The package as `npm run build` leaves it. */
export const dist = isSource ? join(root, 'dist') : top;

/** The source folders that are published. */
export const folders = ['machines', 'src', 'properties'];

/** The file in which a build records the digest of its sources. */
export const mark = 'sources.sha256';

/** Whether a folder has the package as the sources are. */
export const isBuilt = (out = dist): boolean =>
  existsSync(join(out, mark)) && readFileSync(join(out, mark), 'utf8') === digest();

/** Says on standard error that the built code of a checkout is running, if the sources have changed since.
 *  @param instead a command that runs the sources */
export function warnIfOutdated(instead: string): void {
  if (isSource || !existsSync(join(root, 'src', 'build', 'build.ts')) || isBuilt()) return;
  const ways = `Build it again with "npm run build", or run the sources with "${instead}".`;
  process.stderr.write(`waystate: This runs an old build: the sources have changed since dist/ was built.\n${ways}\n`);
}

export const filesIn = (names: readonly string[]): readonly string[] =>
  names.flatMap((folder) => filesBelow(folder).sort());

/** Lists the files below a folder. It avoids `node:path`: `npm start` would call it for every file. */
const filesBelow = (folder: string): string[] =>
  readdirSync(`${root}/${folder}`, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesBelow(`${folder}/${entry.name}`) : entry.isFile() ? `${folder}/${entry.name}` : [],
  );

/** The digest of the sources and of the build's own inputs. `node:crypto` is loaded only here: an installed package
 *  needs no digest. */
export const digest = (): string =>
  ['package-lock.json', 'tsconfig.json', ...filesIn(folders)]
    .reduce(
      (hash, file) => hash.update(`${file}\0`).update(readFileSync(`${root}/${file}`)),
      process.getBuiltinModule('node:crypto').createHash('sha256'),
    )
    .digest('hex');

/** The file to serve with, in place of one that does all commands: the built server in few files.
 *  @returns the file itself where that is not there, or is of other sources */
export function servingFor(main: string): string {
  const file = join(dist, 'serve', 'main.js');
  return existsSync(file) && (!isSource || isBuilt()) ? file : main;
}

/** The file that runs the other commands: in a checkout the source, though the built code may serve. */
export function commandFor(main: string): string {
  const source = join(dist, '..', 'src', 'cli', 'main.ts');
  return existsSync(source) ? source : main;
}
