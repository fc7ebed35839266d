/** The packages that the pages tell their reader to install. @module */
import { commandsIn } from './commands.ts';
import { codeBlocks } from './pages.ts';

export interface Install {
  readonly page: string;
  readonly name: string;
  /** What stands behind the name's `@`. */
  readonly version: string | undefined;
}

/** The packages in the `npm install` commands of a text. Archives and repositories are Waystate's own. */
export const installsIn = (code: string, page: string): Install[] =>
  commandsIn(code)
    .filter(([program, command]) => program === 'npm' && command === 'install')
    .filter((words) => !words.some((word) => /\.tgz$|^git\+/.test(word)))
    .flatMap((words) => words.slice(2).filter((word) => !word.startsWith('-')))
    .map((word) => {
      const [name = '', version] = word.split(/(?<=.)@/);
      return { page, name, version };
    });

export const installs: readonly Install[] = codeBlocks.flatMap(({ page, language, code }) =>
  ['', 'sh'].includes(language) ? installsIn(code, page) : [],
);

/** The names of the packages that a page installs. */
export const installedBy = (path: string): string[] =>
  installs.flatMap(({ page, name }) => (page === path ? name : []));

/** This checkout has two compilers. The other is for TypeDoc and ESLint. */
const aliases: Record<string, string> = { typescript: 'typescript-native' };

/** The folder of `node_modules` with the version of a package that a reader gets. */
export const folderOf = (name: string): string => aliases[name] ?? name;
