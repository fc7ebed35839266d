/** `npm run build`: the package as it is published, in `dist/`: JavaScript modules with declarations, and
 *  the files that are read at run time; and the code in few files for Node (bundle.ts).
 *  The folders are those of the sources, except the hub's.
 *  Types are not checked again: `npm run types` does. Not here: when npm wants it by itself (prepare.js). @module */
import { execFileSync } from 'node:child_process';
import { cpSync, globSync, mkdirSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, normalize, posix, sep } from 'node:path';
import ts from 'typescript';
import { checkMachines } from '../machine-formats/source/derived.ts';
import packageFile from '../../package.json' with { type: 'json' };
import { digest, dist, filesIn, folders, isBuilt, mark } from '../server/processes/built.ts';
import { runCompiler } from './compiler.ts';
import { updateGenerated, writeGenerated } from './generated.js';
import { writeNodeEntries } from './node-entries.ts';

export { dist, isBuilt };

const root = join(import.meta.dirname, '..', '..');

/** The scripts of this folder need development dependencies, and run only in a checkout. */
const isPublished = (file: string): boolean => !file.startsWith('src/build/');
/** Read at run time, and not imported. */
const isAsset = (file: string): boolean =>
  /^src\/(inspector|console)\/page\//.test(file) && !file.endsWith('tsconfig.json');
/** The compiler adds what these import. The rest of `properties` serves the commands of a checkout only. */
const isRoot = (file: string): boolean =>
  file.endsWith('.ts') && (!file.startsWith('properties/') || /^properties\/(guarantees\/)?index\.ts$/.test(file));

/** Builds the package, unless it is built.
 *  @param out the folder, which is emptied first
 *  @throws Error with every complaint of the compiler about what it has to write */
export function build(out = dist): void {
  const expressions = JSON.stringify(checkMachines());
  // The digest covers the generated files, but not what they take from `docs`.
  if (isBuilt(out)) updateGenerated();
  else writeGenerated();
  if (isBuilt(out)) return;
  const [files, made] = [filesIn(folders).filter(isPublished), digest()];
  rmSync(out, { recursive: true, force: true });
  compile(files.filter(isRoot).map((file) => join(root, file)), out);
  for (const file of files.filter((name) => isAsset(name) && /\.[a-z]+$/.test(name)))
    cpSync(join(root, file), join(out, file));
  // A package has the expressions in place of the code that derives them.
  const derived = `const all = ${expressions};\nexport const checkMachines = () => all;\n`;
  writeFileSync(join(out, 'src/machine-formats/source/derived.js'), derived);
  const built = readdirSync(out, { recursive: true, encoding: 'utf8' })
    .map((name) => join(out, name).replaceAll(sep, '/'));
  const declarations = built.filter((file) => file.endsWith('.d.ts'));
  for (const file of declarations) change(file, nameModules);
  const needed = publicDeclarations(out);
  for (const file of declarations) if (!needed.has(normalize(file))) rmSync(file);
  const play = execFileSync(process.execPath, [join(import.meta.dirname, 'play.ts')], { maxBuffer: 2 ** 24 });
  writeFileSync(join(out, 'src/inspector/play/bundle.json'), play);
  const script = execFileSync(process.execPath, [join(import.meta.dirname, 'machines-script.ts')]);
  writeFileSync(join(out, 'src/machine-formats/bundle/waystate-machines.js'), script);
  execFileSync(process.execPath, [join(import.meta.dirname, 'bundle.ts'), out]);
  writeNodeEntries(out);
  // The commands run from the bundle of the entry points, since their plugins import their classes from it.
  change(join(out, 'src/cli/main.js'), (text) => text.replace('./program.js', '../../bundle/program.js'));
  writeFileSync(join(out, mark), made);
}

/** Writes the JavaScript and the declarations of some sources and of all that they import. */
export function compile(files: readonly string[], out: string): void {
  const common = { noEmit: false, noCheck: true, outDir: out, rootDir: root, rewriteRelativeImportExtensions: true };
  // The documentation is in the declarations alone, and `removeComments` holds for both kinds of files.
  const passes = [{ removeComments: true }, { declaration: true, emitDeclarationOnly: true, stripInternal: true }];
  const complaints = passes.map((options) => runCompiler(files, { ...common, ...options })).join('');
  if (complaints !== '') throw new Error(complaints);
  moveHub(out);
  execFileSync(process.execPath, [join(import.meta.dirname, 'client-file.ts'), out]);
}

/** Programs serve the folder of `waystate/machines` to browsers, so it must have all that the entry point imports. */
function moveHub(out: string): void {
  const moved = (file: string): string =>
    file.replace(/^src\/(?=hub\/|account-host\/|support\/deadline\.)/, 'machines/');
  for (const file of globSync('**/*.{js,ts}', { cwd: out }).map((name) => name.replaceAll(sep, '/'))) {
    const redirected = (target: string): string =>
      posix.relative(dirname(moved(file)), moved(posix.join(file, '..', target))).replace(/^(?!\.)/, './');
    change(join(out, file), (text) => text.replaceAll(/(?<=(?:from |import\()['"])\.\.?\/[^'"]+/g, redirected));
    mkdirSync(join(out, dirname(moved(file))), { recursive: true });
    renameSync(join(out, file), join(out, moved(file)));
  }
  for (const folder of ['src/hub', 'src/account-host']) rmSync(join(out, folder), { recursive: true });
}

/** The declaration files that the entry points lead to. No program needs the others. */
export function publicDeclarations(out: string, exported = Object.values(packageFile.exports)): ReadonlySet<string> {
  const entries = exported.flatMap((entry) => (typeof entry === 'string' ? [] : entry.types));
  const reached = new Set(entries.map((file) => join(out, file.replace('./dist/', ''))));
  for (const file of reached) {
    const { importedFiles } = ts.preProcessFile(readFileSync(file, 'utf8'));
    const modules = importedFiles.map(({ fileName }) => fileName).filter((name) => /^\..*\.js$/.test(name));
    for (const name of modules) reached.add(join(dirname(file), name.replace(/\.js$/, '.d.ts')));
  }
  return reached;
}

/** Declarations name the modules that are there: TypeScript doesn't rewrite their endings. */
export function nameModules(text: string): string {
  return text.replaceAll(/(from |import\(|import )(['"])(\.{1,2}\/[^'"]+)\.ts\2/g, '$1$2$3.js$2');
}

export function change(file: string, by: (text: string) => string): void {
  writeFileSync(file, by(readFileSync(file, 'utf8')));
}

if (process.argv[1] === import.meta.filename) build();
