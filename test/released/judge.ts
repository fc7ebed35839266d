/** Lets the compiler judge whether what is exported can stand where stood what was exported (declarations.ts), and
 *  tells its verdict in few words. Not here: what is held against the release, and what it should say
 *  (api.long.test.ts). @module */
import { join } from 'node:path';
import ts from 'typescript';
import { comparable, parts, releaseOf, statementsOf, withoutIdentity } from './declarations.ts';
import type { Released } from './declarations.ts';

/** What is held against the release. */
export interface Candidate {
  readonly name: string;
  /** A module that stands for all entry points; those of the installed package when left out. */
  readonly module?: string;
  readonly exports: readonly Released[];
  /** The module of the release that it is held against; that of 0.1.0 when left out. */
  readonly against?: string;
}

const shortNameOf = (from: string): string => from.replace('waystate/', '').replace('-', '_');

/** The module that holds the one against the other, each statement on a line of its own, and what each line is
 *  about. */
function comparisonOf(
  { module, exports, against }: Candidate,
  name: string,
): { readonly text: string; readonly about: ReadonlyMap<number, string> } {
  const lines = [
    `import type * as was from './${against === undefined ? '' : `${name}-`}released.ts';`,
    ...[...new Set(exports.map(({ from }) => from))].map(
      (from) => `import * as ${shortNameOf(from)} from '${module === undefined ? from : `./${name}-module.js`}';`,
    ),
    ...parts.split('\n'),
  ];
  const about = new Map<number, string>();
  for (const each of exports) {
    const statements = statementsOf(each, shortNameOf(each.from)).map(
      (statement) => `export const x${lines.length}_ = ${statement};`,
    );
    // `waystate` has what machines, core and server have.
    const isEverywhere =
      module === undefined && ['waystate/machines', 'waystate/core', 'waystate/server'].includes(each.from);
    for (const line of [...statements, ...(isEverywhere ? [`export type { ${each.name} } from 'waystate';`] : [])]) {
      lines.push(line.replace('_ =', `_${lines.length} =`));
      about.set(lines.length, `${shortNameOf(each.from)}/${each.name}`);
    }
  }
  return { text: lines.join('\n'), about };
}

/** Compiles the comparisons, and programs.
 *  @param folder a project that has the package installed
 *  @param programs files there
 *  @returns what is wrong, by the name of the candidate or of the file; and what is with `the release` itself, of which
 *  nothing may be left open */
export function judge(
  folder: string,
  candidates: readonly Candidate[],
  programs: readonly string[],
): ReadonlyMap<string, readonly string[]> {
  const comparisons = candidates.map((candidate) => ({
    ...comparisonOf(candidate, candidate.name),
    ...candidate,
    file: join(folder, `${candidate.name}.ts`),
  }));
  const release = join(folder, 'released.ts');
  const releases = new Map([[release, comparable(releaseOf('d809cb6').module)]]);
  for (const { name, against } of candidates) {
    if (against !== undefined) releases.set(join(folder, `${name}-released.ts`), comparable(against));
  }
  const virtual = new Map([
    ...releases,
    ...comparisons.flatMap(({ name, file, text, module }) => [
      [file, text] as const,
      ...(module === undefined ? [] : [[join(folder, `${name}-module.d.ts`), module] as const]),
    ]),
  ]);
  const options: ts.CompilerOptions = {
    strict: true,
    exactOptionalPropertyTypes: true,
    noUncheckedIndexedAccess: true,
    noImplicitOverride: true,
    noFallthroughCasesInSwitch: true,
    verbatimModuleSyntax: true,
    allowImportingTsExtensions: true,
    noEmit: true,
    skipLibCheck: true,
    types: ['node'],
    typeRoots: [join(folder, 'node_modules/@types')],
    module: ts.ModuleKind.NodeNext,
    moduleResolution: ts.ModuleResolutionKind.NodeNext,
    target: ts.ScriptTarget.ES2024,
    lib: ['lib.es2024.d.ts'],
  };
  const host = ts.createCompilerHost(options);
  const { fileExists, readFile } = host;
  host.fileExists = (file) => virtual.has(file) || fileExists(file);
  host.readFile = (file) =>
    virtual.get(file) ?? (file.includes('/waystate/dist/') ? withoutIdentity(readFile(file) ?? '') : readFile(file));
  host.getSourceFile = (file, language) => {
    const text = host.readFile(file);
    return text === undefined ? undefined : ts.createSourceFile(file, text, language);
  };
  const program = ts.createProgram([...comparisons.map(({ file }) => file), ...programs], options, host);
  const faultsIn = (file: string): readonly { readonly line: number; readonly words: readonly string[] }[] => {
    const source = program.getSourceFile(file);
    return [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)].map(
      ({ messageText, start = 0 }) => ({
        line: (source?.getLineAndCharacterOfPosition(start).line ?? 0) + 1,
        words: inWords(ts.flattenDiagnosticMessageText(messageText, '\n')),
      }),
    );
  };
  return new Map([
    ['the release', [...releases.keys()].flatMap(faultsIn).map(({ words }) => words.join(' '))],
    ...comparisons.map(
      ({ name, file, about }) =>
        [
          name,
          byCause(faultsIn(file).map(({ line, words }) => ({ words, about: about.get(line) ?? 'the comparison' }))),
        ] as const,
    ),
    ...programs.map(
      (file) => [file, faultsIn(file).map(({ line, words }) => `line ${line}: ${words.join(' ')}`)] as const,
    ),
  ]);
}

/** The compiler's complaint from its general to its particular, without where the types are declared. */
function inWords(complaint: string): readonly string[] {
  return complaint
    .replaceAll(/import\("[^"]*\/released"[^)]*\)\.(\w+)/g, '$1 of the release')
    .replaceAll(/import\("[^"]*"[^)]*\)\./g, '')
    .replaceAll(/typeof import\("[^"]*"[^)]*\)/g, 'the module')
    .split('\n')
    .map((line) => line.trim());
}

/** One change is seen by everything that has to do with it: the faults by what they come down to, each in the fewest
 *  words. */
function byCause(faults: readonly { readonly about: string; readonly words: readonly string[] }[]): readonly string[] {
  const causes = Map.groupBy(faults, ({ words }) => words.at(-1) ?? '');
  return [...causes.values()].map((same) => {
    const [shortest] = same.toSorted((a, b) => a.words.length - b.words.length);
    return `${[...new Set(same.map(({ about }) => about))].join(', ')}: ${shortest?.words.join(' ')}`;
  });
}
