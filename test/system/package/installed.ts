/** A project that has this package installed as npm would: built, with its dependencies beside it, and nothing else of this
 *  checkout. The dependencies are links to those that are here, so that no network is needed. @module */
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build as bundle } from 'vite';
import { inject } from 'vitest';
import { dist as present, isBuilt } from '../../../src/server/processes/built.ts';
import packageFile from '../../../package.json' with { type: 'json' };

const root = join(import.meta.dirname, '../../..');

/** What a program has said. */
export interface Said {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Makes the first folder `project-N` of this run that nobody has. Node keeps compiled code by its path, so the programs
 *  of a project that takes the place of a removed one start in half the time. */
function newFolder(): string {
  for (let number = 1; ; number += 1) {
    const folder = join(inject('built'), `project-${number}`);
    if (mkdirSync(folder, { recursive: true }) !== undefined) return folder;
  }
}

/** A project in a folder of its own. */
export class Project {
  readonly folder = newFolder();

  /** @param packages further ones that the project itself has
   *  @param isHoisted false keeps the package's dependencies from the project, which may have other versions of them */
  constructor(packages: readonly string[] = [], { isHoisted = true } = {}) {
    const installed = join(this.folder, 'node_modules', 'waystate');
    cpSync(built(), join(installed, 'dist'), { recursive: true });
    cpSync(join(root, 'package.json'), join(installed, 'package.json'));
    const dependencies = Object.keys(packageFile.dependencies);
    for (const name of new Set([...(isHoisted ? dependencies : []), ...packages])) this.#link(name, this.folder);
    for (const name of isHoisted ? [] : dependencies) this.#link(name, installed);
    this.write('package.json', '{ "type": "module" }');
  }

  /** Gives the project a package of this checkout under another name, such as a second version of one. */
  alias(name: string, alias: string): void {
    this.#link(name, this.folder, alias);
  }

  #link(name: string, folder: string, alias = name): void {
    const target = join(folder, 'node_modules', alias);
    mkdirSync(dirname(target), { recursive: true });
    symlinkSync(join(root, 'node_modules', name), target);
  }

  write(name: string, text: string): string {
    const file = join(this.folder, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
    return file;
  }

  /** Runs a program in the folder, and waits for its end. */
  run(program: string, ...args: readonly string[]): Promise<Said> {
    return new Promise((resolve) => execFile(program, args, { cwd: this.folder, timeout: 170_000 }, (error, stdout, stderr) => {
      resolve({ code: error === null ? 0 : Number(error.code ?? -1), stdout, stderr });
    }));
  }

  /** One file with all that it needs, for a browser. */
  async bundled(code: string): Promise<string> {
    const entry = this.write('entry.js', code);
    const built = await bundle({ root: this.folder, logLevel: 'silent', configFile: false, build: { write: false, minify: false, target: 'esnext', lib: { entry, formats: ['es'], fileName: 'out' } } });
    const [output] = Array.isArray(built) ? built : [built];
    if (output === undefined || !('output' in output)) throw new Error('nothing was bundled');
    return output.output.map((chunk) => ('code' in chunk ? chunk.code : '')).join('\n');
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** The built package: what `npm ci` has left, if it is of these sources. To build it takes a while, so that is done once in a run: by whoever
 *  needs it first, and the others wait. */
function built(): string {
  if (isBuilt()) return present;
  const folder = inject('built');
  const [dist, ended] = [join(folder, 'dist'), join(folder, 'ended')];
  if (mkdirSync(join(folder, 'begun'), { recursive: true }) === undefined) {
    while (!existsSync(ended)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    const fault = readFileSync(ended, 'utf8');
    if (fault !== '') throw new Error(fault);
    return dist;
  }
  let fault = 'the build broke off';
  try {
    const script = JSON.stringify(new URL('../../../src/build/build.ts', import.meta.url).href);
    execFileSync(process.execPath, ['--eval', `import(${script}).then(({ build }) => build(process.argv[1]))`, dist]);
    fault = '';
  } finally {
    writeFileSync(ended, fault);
  }
  return dist;
}

/** The entry points. */
export const entryPoints = Object.entries(packageFile.exports)
  .flatMap(([name, target]) => (typeof target === 'string' ? [] : `waystate${name.slice(1)}`));

/** Where a program is that not everybody has; undefined where it is not. */
export const programNamed = (name: string): string | undefined => (process.env['PATH'] ?? '').split(':').map((folder) => join(folder, name)).find(existsSync);
