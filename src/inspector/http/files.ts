/** The files of the page: those that are there when the server starts, by name, so that no path is ever made of
 *  what a browser asks for. @module */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, extname, join } from 'node:path';
import { machineFile } from '../../../machines/catalogue.ts';
import { changedMachines } from '../data/drawn.ts';
import { grouped, lifecycles } from '../data/groups.ts';
import { eventMeanings } from '../data/meanings.ts';
import { sheets } from '../data/sheets.ts';

/** One file. */
export interface PageFile {
  readonly type: string;
  readonly body: Buffer;
  /** Take the place of the usual headers of the same names. */
  readonly headers?: Readonly<Record<string, string>>;
}

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.json': 'application/json',
  '.svg': 'image/svg+xml',
};

/** What a page can look at: a server, also with actors beside it; a cluster; the actors of the program that has the inspector; those that other programs report;
 *  or nothing that lives. */
export type LiveKind = 'server' | 'cluster' | 'actors' | 'reports' | 'none';

interface PageKind {
  readonly live: LiveKind;
  readonly hasOwn?: boolean;
  readonly isWatched?: boolean;
}

/** What a machine's files have and the page does not need: it takes the style of all drawings from machines.css, and
 *  shows the drawing, so the same diagram in Mermaid would only repeat it as source text. The tables of states and
 *  transitions stand below the machine's diagram, and its summary above it. The page makes its own links. */
const unusedParts: Readonly<Record<string, RegExp>> = {
  '.svg': /<style>[^<]*<\/style>| aria-describedby="[^"]*"|<desc[^<]*<\/desc>/g,
  '.md': /^<!--[^]*?```mermaid[^`]*```|^## States\n[^]*?(?=^## )|^## Transitions\n[^]*/gm,
};

/** A doc comment on lines of its own. The page's scripts keep their types in these, which no browser needs. */
const docComment = /^ *\/\*\*(?:(?!\*\/)[^])*\*\/\n/gm;

/** A script without these, and without its indentation and lines of comment unless a template spans lines. */
function compacted(script: string): string {
  const code = script.replace(docComment, '');
  return code.split('\n').some((line) => line.split('`').length % 2 === 0) ? code : code.replace(/^ *\/\/.*\n|^ +/gm, '');
}

/** A style sheet without its comments and the spaces around its punctuation. */
const compactedStyle = (sheet: string): string =>
  sheet.replace(/\/\*[^]*?\*\//g, '').replace(/("[^"]*")|\s*([{};])\s*|([:,]) /g, '$1$2$3');

const outdated = `The machine has changed since this page was written, and only its diagram follows. To renew the
tables, run \`npm run generate\`.\n\n`;

/** Reads the folder of the page, and the sources of the machines. A machine that has changed since it was drawn has no
 *  drawing here, and its page of the documentation says so.
 *  @param live what is looked at: the page knows it from its first line
 *  @param hasOwn whether there are machines of the user, or may be later; the page then asks for them
 *  @param isWatched whether the page is to follow a checkout
 *  @returns by the path under which each is served, such as `/app.js` or `/machines/route.svg` */
export function pageFiles({ live, hasOwn = false, isWatched = false }: PageKind): ReadonlyMap<string, PageFile> {
  const files = new Map([...filesIn(join(import.meta.dirname, '..', 'page')), ...machineTexts()]);
  files.set('/machines.json', { type: 'application/json', body: Buffer.from(sheetsText(files)) });
  for (const name of changedMachines()) {
    files.delete(`/machines/${name}.svg`);
    const page = files.get(`/machines/${name}.md`);
    if (page) files.set(`/machines/${name}.md`, { ...page, body: Buffer.from(`${outdated}${page.body.toString()}`) });
  }
  for (const [path, file] of files) {
    const unused = path.startsWith('/machines/') ? unusedParts[extname(path)] : undefined;
    if (extname(path) === '.js') files.set(path, { ...file, body: Buffer.from(compacted(file.body.toString())) });
    if (extname(path) === '.css') files.set(path, { ...file, body: Buffer.from(compactedStyle(file.body.toString())) });
    if (unused !== undefined) files.set(path, { ...file, body: Buffer.from(file.body.toString().replace(unused, '')) });
  }
  const first = files.get('/');
  const marks = [live !== 'server' && `data-live="${live}" `, hasOwn && 'data-own ', isWatched && 'data-watched '];
  const known = marks.filter(Boolean).join('');
  if (first !== undefined && known !== '') files.set('/', { ...first, body: Buffer.from(first.body.toString().replace('<html ', `<html ${known}`)) });
  return files;
}

/** The machines as the page lists them, with what the sources of the lifecycles say about their events. */
function sheetsText(files: ReadonlyMap<string, PageFile>): string {
  const listed = grouped([...sheets.values()]).map((sheet) => {
    const source = lifecycles.includes(sheet.name) ? files.get(`/machines/${sheet.name}.ts`) : undefined;
    return { ...sheet, file: machineFile(sheet.name), meanings: source && eventMeanings(source.body.toString()) };
  });
  // The id of a transition begins with its source, from which the page restores that.
  return JSON.stringify(listed, (key, value: unknown) => (key === 'source' ? undefined : value));
}

/** Reads the files of a page, each with the path under which it is served.
 *  @param isWanted chooses files by their names within the folder */
export function filesIn(
  folder: string,
  isWanted: (name: string) => boolean = () => true,
): readonly (readonly [path: string, file: PageFile])[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' }).flatMap((stored) => {
    // Windows separates folders by backslashes.
    const name = stored.replaceAll('\\', '/');
    const type = types[extname(name)];
    if (type === undefined || name === 'tsconfig.json' || !isWanted(name)) return [];
    const body = readFileSync(join(folder, stored));
    return [[name === 'index.html' ? '/' : `/${name}`, { type, body }] as const];
  });
}

/** The source of each machine of the catalogue, `/machines/NAME.ts`, and its page of the documentation, `/machines/NAME.md`,
 *  as far as they are installed. */
function machineTexts(): readonly (readonly [string, PageFile])[] {
  // The built code is one folder deeper, in `dist/`, which has neither.
  const root = join(import.meta.dirname, '..', '..', '..', import.meta.filename.endsWith('.ts') ? '' : '..');
  return [...sheets.keys()].flatMap((name) => [machineFile(name), `docs/reference/machines/${name}.md`])
    .map((file) => join(root, file)).filter((file) => existsSync(file))
    .map((file) => [`/machines/${basename(file)}`, { type: 'text/plain; charset=utf-8', body: readFileSync(file) }]);
}
