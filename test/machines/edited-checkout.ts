/** A copy of this checkout whose files can be edited, and in which its commands run. @module */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..', '..');
const copied = [
  'LICENSE',
  'machines',
  'src',
  'properties',
  'docs',
  'test',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'vitest.config.ts',
];
const leftOut = ['test/stored', 'docs/reference/api'].map((folder) => join(root, folder));

export type Edit = readonly [before: string, after: string];

export class EditedCheckout implements Disposable {
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), 'waystate-checkout-')));

  constructor() {
    const options = { recursive: true, preserveTimestamps: true, filter: (path: string) => !leftOut.includes(path) };
    for (const name of copied) cpSync(join(root, name), join(this.folder, name), options);
    symlinkSync(join(root, 'node_modules'), join(this.folder, 'node_modules'));
  }

  read(file: string): string {
    return readFileSync(join(this.folder, file), 'utf8');
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.folder, file), text);
  }

  /** Saves a file as the original has it, with some texts replaced.
   *  @throws Error if the file doesn't have such a text */
  save(file: string, ...edits: readonly Edit[]): void {
    let text = readFileSync(join(root, file), 'utf8');
    for (const [before, after] of edits) {
      if (!text.includes(before)) throw new Error(`${file} doesn't have: ${before}`);
      text = text.replace(before, after);
    }
    this.write(file, text);
  }

  /** @param line words with spaces between them
   *  @returns the exit code, and all that was printed */
  run(line: string): Promise<{ readonly code: unknown; readonly said: string }> {
    const [command = '', ...args] = line.split(' ');
    const options = { cwd: this.folder, maxBuffer: 2 ** 26, env: { ...process.env, NO_COLOR: '1' } };
    return new Promise((resolve) =>
      execFile(command === 'node' ? process.execPath : command, args, options, (error, out, err) =>
        resolve({ code: error === null ? 0 : error.code, said: out + err }),
      ),
    );
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
