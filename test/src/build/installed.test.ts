/** What a clone without its packages answers to a reader's first commands. @module */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import packageFile from '../../../package.json' with { type: 'json' };

const root = join(import.meta.dirname, '../../..');

test.for(['start', 'waystate', 'guarantees'] as const)('without node_modules, the script %s gives advice', (name) => {
  const clone = mkdtempSync(join(tmpdir(), 'waystate-clone-'));
  onTestFinished(() => rmSync(clone, { recursive: true }));
  for (const path of ['package.json', 'src/build']) cpSync(join(root, path), join(clone, path), { recursive: true });

  expect(spawnSync(packageFile.scripts[name], { cwd: clone, shell: true, encoding: 'utf8' })).toMatchObject({
    status: 1,
    stdout: '',
    stderr: 'The dependencies of Waystate are not installed. Run "npm ci" first.\n',
  });
});
