/** Folders for compiled code, which the server keeps nowhere below the shared temporary directory. @module */
import { existsSync, mkdtempSync, realpathSync, rmSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';

const isUnshared = (folder: string): boolean =>
  (statSync(folder).mode & 0o022) === 0 && (dirname(folder) === folder || isUnshared(dirname(folder)));

export const hasPrivateHome =
  existsSync(homedir()) && statSync(homedir()).uid === process.geteuid?.() && isUnshared(realpathSync(homedir()));
if (!hasPrivateHome) console.warn('Not tested, because this user has no private home: the folder of compiled code');

export const newHomeFolder = (): string => mkdtempSync(join(realpathSync(homedir()), '.waystate-test-'));

/** One that ends with its test. */
export function homeFolder(): string {
  const folder = newHomeFolder();
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}
