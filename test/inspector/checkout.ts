/** A copy of this checkout whose machines can be edited, with `waystate inspect` running in it. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..', '..');
const copied = ['machines', 'src', 'properties', 'docs/tools', 'docs/reference/machines', 'test'];
const configuration = ['package.json', 'tsconfig.json', 'vitest.config.ts'];
const isNeeded = (path: string): boolean => !path.endsWith('.test.ts') && path !== join(root, 'test', 'released');

export interface CheckoutCopy extends AsyncDisposable {
  readonly address: string;
  /** All that the command has printed. */
  said(): string;
  /** Saves a file as the original has it, with some texts replaced.
   *  @throws Error if the file doesn't have such a text */
  save(file: string, ...edits: (readonly [before: string, after: string])[]): void;
}

/** @param env is added to the command's environment */
export async function inspectCopy(env: Readonly<Record<string, string>> = {}): Promise<CheckoutCopy> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'waystate-checkout-')));
  for (const name of [...copied, ...configuration])
    cpSync(join(root, name), join(folder, name), { recursive: true, filter: isNeeded });
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  const child = spawn(process.execPath, ['src/cli/main.ts', 'inspect'], {
    cwd: folder,
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  let said = '';
  child.stdout.on('data', (text: Buffer) => void (said += String(text)));
  await Promise.race([once(child.stdout, 'data'), exited]);
  return {
    address: said.split('\n')[0] ?? '',
    said: () => said,
    save(file, ...edits) {
      let text = readFileSync(join(root, file), 'utf8');
      for (const [before, after] of edits) {
        if (!text.includes(before)) throw new Error(`${file} doesn't have: ${before}`);
        text = text.replace(before, after);
      }
      writeFileSync(join(folder, file), text);
    },
    async [Symbol.asyncDispose]() {
      child.kill('SIGTERM');
      await exited;
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
