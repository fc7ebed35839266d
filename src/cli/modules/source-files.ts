/** Finds the files of a project that may define a machine. @module */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';

/** Folders of packages and of what a build has made. */
const isSkipped = /^(\..*|node_modules|dist|build|out|coverage|storybook-static)$/;
/** A tree with more entries is no single project. */
export const MOST_ENTRIES = 200_000;
/** Larger files are generated, and would take seconds to parse. */
export const MOST_BYTES = 2_000_000;

/** Whether a file is named like a module of JavaScript or TypeScript, or a component with one. */
export const isModuleFile = (file: string): boolean => /\.([cm]?[jt]sx?|vue|svelte)$/.test(file);

/** Whether a file needs a test runner or a compiler of its own, and so is never run. */
export const isNeverRun = (file: string): boolean => /\.(test|spec|stories|cy)\.\w+$|\.(vue|svelte)$/.test(file);

/** Whether a path within a project is that of a test, a story, or something that serves them. */
const isTest = (path: string): boolean =>
  /(^|[\\/])(tests?|specs?|e2e|cypress|stories|fixtures|mocks|test-?utils|__[\w-]+__)[\\/]/i.test(path)
  || /(^|[\\/._-])(test|spec|stories|cy|e2e)\.\w+$/.test(path);

const mayDefineMachine = (text: string): boolean =>
  text.includes('createMachine') || (text.includes('xstate') && /\bMachine\b/.test(text));

export interface Listing {
  readonly files: readonly string[];
  /** The folders with sources, in which a new file may appear. */
  readonly folders: readonly string[];
  /** Sentences about what was not searched. */
  readonly notices: readonly string[];
}

/** The files below a folder that name `createMachine` or `Machine`, tests last. Symbolic links are not followed. */
export function sourcesIn(root: string): Listing {
  const [files, folders, notices] = [[] as string[], [root], [] as string[]];
  let entries = 0;
  const attempt = (path: string, read: () => void): void => {
    try {
      read();
    } catch (error) {
      notices.push(`${path} can't be read (${(error as NodeJS.ErrnoException).code}).`);
    }
  };
  const consider = (file: string): void => {
    if (statSync(file).size > MOST_BYTES) return void notices.push(`${file} is left out: it has over 2 MB.`);
    const bytes = readFileSync(file);
    if (mayDefineMachine(bytes.toString(bytes[0] === 0xff ? 'utf16le' : 'latin1'))) files.push(file);
  };
  for (const folder of folders) {
    if (entries > MOST_ENTRIES) break;
    attempt(folder, () => {
      for (const entry of readdirSync(folder, { withFileTypes: true })) {
        const path = join(folder, entry.name);
        entries += 1;
        if (entry.isDirectory() && !isSkipped.test(entry.name)) folders.push(path);
        if (entry.isFile() && isModuleFile(path) && !/\.d\.\w+$/.test(path)) attempt(path, () => consider(path));
      }
    });
  }
  if (entries > MOST_ENTRIES) notices.push(`The search has ended after ${MOST_ENTRIES} files. Name a smaller folder.`);
  const rankOf = (file: string): number => (isTest(relative(root, file)) ? 2 : Number(isNeverRun(file)));
  files.sort().sort((a, b) => rankOf(a) - rankOf(b));
  return { files, folders, notices };
}
