/** A folder for the built package and its projects, which the test files of a run share; vitest makes it at the
 *  beginning and removes it at the end. The generated files that tests read are brought up to date first. Not here: who
 *  builds the package (../system/package/installed.ts). @module */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { updateGenerated } from '../../src/build/generated.js';

declare module 'vitest' {
  interface ProvidedContext {
    readonly built: string;
  }
}

export default function setup({ provide }: TestProject): () => void {
  updateGenerated();
  const folder = mkdtempSync(join(tmpdir(), 'waystate-built-'));
  provide('built', folder);
  return () => rmSync(folder, { recursive: true, force: true });
}
