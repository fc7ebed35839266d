/** The tests and examples of a released commit, in a folder where today's package stands in for the product. The tests
 *  import from source files, so each such file is replaced by one that exports the same names from today's entry
 *  points. No other code of the release is in reach, except the fixtures. Not here: which tests run (selection.ts).
 *  @module */
import { cpSync, globSync, mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { extract, root, type Commit } from '../history.ts';
import { ImportGraph, isOfTests, type Import, type PublicName } from './imports.ts';

/** Internal names with which tests make their input or read a result. They come from the release's own sources, as if
 *  a program had copied them. */
const fixtures = new Set([
  ...['NS', 'operationNodePrefix', 'databaseFile', 'mostReports', 'statements', 'toNobody'],
  ...['tell', 'shardOf', 'verificationOf', 'signCertificate', 'scramKeys', 'createClock'],
  ...['credentials', 'record', 'listing', 'roomRecord', 'faultsOf', 'operationsByName', 'allScopes', 'SlowStore'],
]);

/** The files with which tests get the built package. */
const isOfBuild = (file: string): boolean => ['package.json', 'docs/build.ts', 'src/build/build.ts'].includes(file);

/** What a test throws when it uses any other internal name. It is then no test of the public API. */
export const notPublic = 'is not public';

const sources = ['src', 'machines', 'properties'];

export class ReleasedTree {
  readonly commit: Commit;
  readonly graph: ImportGraph;
  readonly #publicNames: ReadonlyMap<string, PublicName>;

  /** Extracts the commit into a new folder. */
  constructor(commit: Commit, folder: string) {
    extract(commit, [...sources, 'test', 'docs/examples', 'package.json', ':!*.png'], folder);
    this.commit = commit;
    this.graph = new ImportGraph(folder);
    this.#publicNames = this.graph.publicNames();
    // Through this file, tests also ran frozen copies of older examples. The older trees run those.
    this.#write(
      'test/released/editions.ts',
      "export const editions = [{ name: 'today', folder: `${import.meta.dirname}/../../docs/examples` }];",
    );
  }

  /** Whether a test file takes nothing from the product but public names and fixtures. */
  usesPublicApi(test: string): boolean {
    return this.graph.reachedFrom(test).taken.every((each) => this.#isAvailable(each));
  }

  /** Replaces the product.
   *  @param installed the folder of today's package in some `node_modules` */
  install(installed: string): void {
    const { folder } = this.graph;
    // Tests also start files that they don't import, so this serves all of them.
    const taken = globSync('test/**/*.ts', { cwd: folder })
      .flatMap((file) => this.graph.importsOf(file))
      .filter((each) => !isOfTests(each.file) && each.file.endsWith('.ts') && !isOfBuild(each.file));
    mkdirSync(join(folder, 'release'));
    for (const name of [...sources, 'package.json']) renameSync(join(folder, name), join(folder, 'release', name));
    for (const [file, imports] of Map.groupBy(taken, (each) => each.file))
      this.#write(file, [...new Set(imports.map((each) => this.#exportOf(each)))].join('\n'));

    // With today's package.json, `waystate` in this folder means what is in `dist`.
    const dist = join(installed, 'dist');
    cpSync(join(installed, 'package.json'), join(folder, 'package.json'));
    symlinkSync(dist, join(folder, 'dist'));
    symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
    this.#write('src/cli/main.ts', "import '../../dist/src/cli/main.js';");
    const build = `import { cpSync } from 'node:fs';
      export const dist = ${JSON.stringify(dist)};
      export const isBuilt = () => true;
      export const build = (out) => cpSync(dist, out, { recursive: true });`;
    for (const file of ['docs/build.ts', 'src/build/build.ts']) this.#write(file, build);
  }

  #isAvailable({ file, name }: Import): boolean {
    return this.#publicNames.has(`${file}#${name}`) || fixtures.has(name) || isOfBuild(file);
  }

  #exportOf({ file, name }: Import): string {
    const found = this.#publicNames.get(`${file}#${name}`);
    if (found !== undefined)
      return `export ${name === '*' ? name : `{ ${found.name} as ${name} }`} from '${found.entryPoint}';`;
    if (fixtures.has(name)) return `export { ${name} } from '${relative(dirname(file), join('release', file))}';`;
    if (name === '*' || name === 'default') return '';
    const refuse = `() => { throw new Error('${name} ${notPublic}'); }`;
    return `export const ${name} = new Proxy(function () {}, new Proxy({}, { get: () => ${refuse} }));`;
  }

  #write(file: string, text: string): void {
    const path = join(this.graph.folder, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
}
