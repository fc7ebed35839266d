/** When the generated files that are not committed are written, and what that needs. @module */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import packageFile from '../../package.json' with { type: 'json' };
import { updateGenerated } from '../../src/build/generated.js';
import { temporaryFolder } from '../embedded/embedded.ts';

test('they are written when they are missing or older than a machine, and not otherwise', () => {
  const root = temporaryFolder();
  for (const folder of ['docs/tools', 'docs/reference', 'machines']) mkdirSync(join(root, folder), { recursive: true });
  const [page, machine] = [join(root, 'docs/reference/requirements.md'), join(root, 'machines/route.ts')];
  const generator = `process.getBuiltinModule('fs').appendFileSync(${JSON.stringify(page)}, '.');`;
  writeFileSync(join(root, 'docs/tools/built-files.ts'), generator);
  writeFileSync(machine, '');
  const runsAfterUpdate = (): number => {
    updateGenerated(root);
    return readFileSync(page, 'utf8').length;
  };
  expect([runsAfterUpdate(), runsAfterUpdate()]).toEqual([1, 1]);
  const later = new Date(Date.now() + 60_000);
  utimesSync(machine, later, later);
  expect(runsAfterUpdate()).toBe(2);
});

test('the generator runs in a checkout without development dependencies', () => {
  const hook = `process.getBuiltinModule('module').registerHooks({
    resolve(name, context, next) {
      const missing = ${JSON.stringify(Object.keys(packageFile.devDependencies))};
      if (missing.some((each) => (name + '/').startsWith(each + '/'))) throw new Error(name + ' is not installed');
      return next(name, context);
    },
  });`;
  const generator = join(import.meta.dirname, '../../docs/tools/built-files.ts');
  const preload = `--import=data:text/javascript,${encodeURIComponent(hook)}`;
  const { status, stderr } = spawnSync(process.execPath, [preload, generator], { encoding: 'utf8' });
  expect(status, stderr).toBe(0);
});
