/** Runs the native TypeScript compiler, which takes a sixth of the time of the one in JavaScript. That one is only for
 *  tools that need its API, such as TypeDoc. @module */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..', '..');

/** Compiles a project.
 *  @param project its folder or file, which may be relative to the checkout
 *  @returns the compiler's complaints, one or more lines for each; empty if it has none
 *  @throws Error if the compiler fails without a complaint */
export function compileProject(project: string): Promise<string> {
  const tsc = join(root, 'node_modules/typescript-native/bin/tsc');
  const args = [tsc, '-p', project, '--pretty', 'false', '--singleThreaded'];
  // The compiler keeps nearly all that it allocates, so collecting garbage below this limit only costs time.
  const env = { ...process.env, GOGC: 'off', GOMEMLIMIT: '1500MiB' };
  const options = { cwd: root, env, maxBuffer: 1 << 26, encoding: 'utf8' } as const;
  return new Promise((resolve, reject) => {
    execFile(process.execPath, args, options, (error, stdout) =>
      error !== null && stdout === '' ? reject(error) : resolve(stdout),
    );
  });
}

/** Compiles some files and what they import, under the options of the checkout.
 *  @param files absolute paths
 *  @param options those that differ from the checkout's
 *  @returns as {@link compileProject} does */
export async function runCompiler(files: readonly string[], options: object = {}): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-compiler-'));
  const compilerOptions = { typeRoots: [join(root, 'node_modules/@types')], rootDir: root, ...options };
  const project = { extends: join(root, 'tsconfig.json'), compilerOptions, files, include: [] };
  try {
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(project));
    return await compileProject(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
