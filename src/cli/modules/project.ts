/** A user's project as its bundler would see it: where an import leads, the syntax tree of a file, and the running of
 *  a module. All three are the work of jiti. @module */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, extname, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Program } from '@babel/types';
import { createJiti } from 'jiti';
import type { Jiti } from 'jiti';
import { parse as parseJsonc } from 'jsonc-parser';
import { parseSource } from '../../machine-formats/source/parse.ts';
import { fieldsOf } from '../../inspector/own/definition.ts';
import { MOST_BYTES } from './source-files.ts';

export interface ParsedFile {
  readonly file: string;
  readonly text: string;
  readonly program: Program;
}

/** The text of a file. Of a Vue or Svelte component only the scripts are left, each in its place. */
function sourceOf(file: string): string {
  if (statSync(file).size > MOST_BYTES) throw new Error(`the file has more than ${MOST_BYTES / 1e6} MB`);
  const bytes = readFileSync(file);
  const text = bytes.toString(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf16le' : 'utf8').replace(/^\ufeff/, '');
  if (!/\.(vue|svelte)$/.test(file)) return text;
  const parts = text.split(/(?<=<script\b(?:"[^"]*"|[^>"])*>)([^]*?)(?=<\/script>)/);
  return parts.map((part, index) => (index % 2 === 1 ? part : part.replaceAll(/[^\n]/g, ' '))).join('');
}

/** The nearest `tsconfig.json` or `jsconfig.json`. */
function tsconfigOf(directory: string): string | undefined {
  const file = ['tsconfig.json', 'jsconfig.json'].map((name) => join(directory, name)).find(existsSync);
  return file ?? (dirname(directory) === directory ? undefined : tsconfigOf(dirname(directory)));
}

/** The `paths` of a configuration and of those that it refers to, as in Vite's templates. jiti itself reads only a
 *  `tsconfig.json` and what that extends. */
function aliasesOf(tsconfig: string): Record<string, string> {
  const read = (file: string) => fieldsOf(parseJsonc(readFileSync(file, 'utf8').replace(/^\ufeff/, '')));
  const references = [read(tsconfig)['references'] ?? []].flat().map((each) => String(fieldsOf(each)['path']));
  const others = references.map((path) => resolve(tsconfig, '..', path)).filter((path) => path.endsWith('.json'));
  const files = [...others.filter(existsSync), ...(tsconfig.endsWith('jsconfig.json') ? [tsconfig] : [])];
  const prefix = (pattern: unknown): string => String(pattern).replace(/\/?\*$/, '');
  return Object.fromEntries(
    files.flatMap((file) => {
      const { baseUrl = '.', paths } = fieldsOf(read(file)['compilerOptions']);
      const patterns = Object.entries(fieldsOf(paths)).filter(([name]) => prefix(name) !== '');
      return patterns.map(([name, to]) => [prefix(name), resolve(file, '..', String(baseUrl), prefix([to].flat()[0]))]);
    }),
  );
}

/** Whether the nearest folder that installs XState, or depends on it, has version 4. */
export function usesVersion4(directory: string): boolean {
  const read = (path: string) => {
    try {
      return fieldsOf(parseJsonc(readFileSync(join(directory, path), 'utf8').replace(/^\ufeff/, '')));
    } catch {
      return {};
    }
  };
  const { dependencies, devDependencies, peerDependencies } = read('package.json');
  const declared = [dependencies, devDependencies, peerDependencies].map((each) => fieldsOf(each)['xstate']);
  const [major] = /\d+/.exec([read('node_modules/xstate/package.json')['version'], ...declared].join()) ?? [];
  return major === undefined ? dirname(directory) !== directory && usesVersion4(dirname(directory)) : major === '4';
}

export class Project {
  /** The files that were parsed or run. */
  readonly files = new Set<string>();
  /** By configuration. */
  readonly #loaders = new Map<string | undefined, Jiti>();

  /** The file that an import means; undefined for a package, and for what can't be found. */
  resolve(specifier: string, importer: string): string | undefined {
    const url = this.#loaderFor(importer).esmResolve(specifier, { parentURL: pathToFileURL(importer), try: true });
    return url?.startsWith('file:') === true && !url.includes('/node_modules/') ? fileURLToPath(url) : undefined;
  }

  /** @throws Error if the file can't be read; SyntaxError with the line of the mistake */
  parse(file: string): ParsedFile {
    this.files.add(file);
    const text = sourceOf(file);
    const source = extname(file) === '.json' ? `export default ${text}` : text;
    return { file, text: source, program: parseSource(file, source, this.#loaderFor(file)) };
  }

  /** Runs a module, with all that it imports.
   *  @returns its exports */
  run(file: string): Promise<unknown> {
    const loader = this.#loaderFor(file);
    return loader.import(file).finally(() => {
      for (const each of Object.keys(loader.cache)) if (!each.includes('node_modules')) this.files.add(each);
    });
  }

  #loaderFor(file: string): Jiti {
    const tsconfig = tsconfigOf(dirname(file));
    return this.#loaders.getOrInsertComputed(tsconfig, () => loaderOf(file, tsconfig));
  }
}

/** Without a cache, since the command writes nothing into the user's project. */
function loaderOf(file: string, tsconfig: string | undefined): Jiti {
  const options = { fsCache: false, interopDefault: true, jsx: { runtime: 'automatic' as const } };
  try {
    return createJiti(
      file,
      tsconfig ? { ...options, tsconfigPaths: dirname(tsconfig), alias: aliasesOf(tsconfig) } : options,
    );
  } catch {
    // A configuration may extend a package that is not installed.
    return createJiti(file, options);
  }
}
