/** `npm run build`: the package as it is published, in `dist/`: JavaScript modules with declarations, and
 *  the files that are read at run time; and the code in few files for Node (bundle.ts).
 *  The folders are those of the sources, except the hub's.
 *  Types are not checked again: `npm run types` does. Not here: when npm wants it by itself (prepare.js). @module */
import { execFile } from 'node:child_process';
import { cpSync, globSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, posix, sep } from 'node:path';
import { promisify } from 'node:util';
import packageFile from '../../package.json' with { type: 'json' };
import { digest, dist, filesIn, folders, isBuilt, mark } from '../server/processes/built.ts';
import { runCompiler } from './compiler.ts';
import { updateGenerated } from './generated.js';
import { writeNodeEntries } from './node-entries.ts';

export { dist };

const root = join(import.meta.dirname, '..', '..');

/** The scripts of this folder need development dependencies, and run only in a checkout. */
const isPublished = (file: string): boolean => !file.startsWith('src/build/');
/** Read at run time, and not imported. */
const isAsset = (file: string): boolean =>
  /^src\/(inspector|console)\/page\//.test(file) && !file.endsWith('tsconfig.json');
/** The compiler adds what these import. The rest of `properties` serves the commands of a checkout only. */
const isRoot = (file: string): boolean =>
  file.endsWith('.ts') && (!file.startsWith('properties/') || /^properties\/(guarantees\/)?index\.ts$/.test(file));

/** Runs a script of this folder as a process, so that the steps of a build share the cores.
 *  @returns its standard output */
async function run(script: string, ...args: readonly string[]): Promise<string> {
  const command = [join(import.meta.dirname, script), ...args];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, command, { maxBuffer: 2 ** 24 });
  process.stderr.write(stderr);
  return stdout;
}

/** The machines are loaded only here, since a package that is built needs none. */
const expressionsOfMachines = async (): Promise<string> =>
  JSON.stringify((await import('../machine-formats/source/derived.ts')).checkMachines());

/** Builds the package, unless it is built.
 *  @param out the folder, which is emptied first
 *  @throws Error with every complaint of the compiler about what it has to write */
export async function build(out = dist): Promise<void> {
  // The digest covers the generated files, but not what they take from `docs`.
  if (isBuilt(out)) updateGenerated();
  if (isBuilt(out)) return;
  const [expressions] = await Promise.all([expressionsOfMachines(), run('generated.js')]);
  const [files, made] = [filesIn(folders).filter(isPublished), digest()];
  rmSync(out, { recursive: true, force: true });
  const compiled = compile(files.filter(isRoot).map((file) => join(root, file)), out);
  const [play, script] = await Promise.all([run('play.ts'), run('machines-script.ts'), compiled]);
  for (const file of files.filter((name) => isAsset(name) && /\.[a-z]+$/.test(name)))
    cpSync(join(root, file), join(out, file));
  // A package has the expressions in place of the code that derives them.
  const derived = `const all = ${expressions};\nexport const checkMachines = () => all;\n`;
  writeFileSync(join(out, 'src/machine-formats/source/derived.js'), derived);
  writeFileSync(join(out, 'src/inspector/play/bundle.json'), play);
  writeFileSync(join(out, 'src/machine-formats/bundle/waystate-machines.js'), script);
  const joined = run('bundle.ts', out);
  keepPublicDeclarations(out);
  await joined;
  writeNodeEntries(out);
  // The commands run from the bundle of the entry points, since their plugins import their classes from it.
  change(join(out, 'src/cli/main.js'), (text) => text.replace('./program.js', '../../bundle/program.js'));
  writeFileSync(join(out, mark), made);
}

/** Writes the JavaScript and the declarations of some sources and of all that they import. */
export async function compile(files: readonly string[], out: string): Promise<void> {
  const common = { noEmit: false, noCheck: true, outDir: out, rootDir: root, rewriteRelativeImportExtensions: true };
  // The documentation is in the declarations alone, and `removeComments` holds for both kinds of files.
  const passes = [{ removeComments: true }, { declaration: true, emitDeclarationOnly: true, stripInternal: true }];
  const complaints = (await Promise.all(passes.map((each) => runCompiler(files, { ...common, ...each })))).join('');
  if (complaints !== '') throw new Error(complaints);
  moveHub(out);
  await run('client-file.ts', out);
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

/** Removes the declaration files that no entry point leads to, since no program needs them.
 *  @param edit changes the text of those that stay */
export function keepPublicDeclarations(
  out: string,
  exported = Object.values(packageFile.exports),
  edit = (text: string): string => text,
): void {
  const entries = exported.flatMap((entry) => (typeof entry === 'string' ? [] : entry.types));
  const reached = new Set(entries.map((file) => join(out, file.replace('./dist/', ''))));
  for (const file of reached) {
    const text = nameModules(readFileSync(file, 'utf8'));
    writeFileSync(file, edit(text));
    // The examples in docstrings import files too.
    const code = text.replaceAll(/^ *\/\*\*.*?\*\//gms, '');
    for (const [name] of code.matchAll(/(?<=(?:from |import\(|import )['"])\.[^'"]*(?=\.js['"])/g))
      reached.add(join(dirname(file), `${name}.d.ts`));
  }
  for (const name of globSync('**/*.d.ts', { cwd: out })) if (!reached.has(join(out, name))) rmSync(join(out, name));
}

/** Declarations name the modules that are there: TypeScript doesn't rewrite their endings. */
function nameModules(text: string): string {
  return text.replaceAll(/(from |import\(|import )(['"])(\.{1,2}\/[^'"]+)\.ts\2/g, '$1$2$3.js$2');
}

export function change(file: string, by: (text: string) => string): void {
  writeFileSync(file, by(readFileSync(file, 'utf8')));
}

if (process.argv[1] === import.meta.filename) await build();
