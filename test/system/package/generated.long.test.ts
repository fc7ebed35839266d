/** When the generated files that are not committed are written, and what that needs. @module */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, statSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import packageFile from '../../../package.json' with { type: 'json' };
import { updateGenerated, updateTypes } from '../../../src/build/generated.js';
import { temporaryFolder } from '../../src/embedded/embedded.ts';

test('they are written when they are missing or older than a machine, and not otherwise', () => {
  const root = temporaryFolder();
  for (const folder of ['docs/tools', 'docs/reference', 'machines', 'src/build/types'])
    mkdirSync(join(root, folder), { recursive: true });
  writeFileSync(join(root, 'src/build/types/write.ts'), '');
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

test('a key that the schema gains is in both types, and a type that is removed comes back', () => {
  const [root, checkout] = [temporaryFolder(), join(import.meta.dirname, '../../..')];
  for (const name of ['machines', 'src', 'package.json'])
    cpSync(join(checkout, name), join(root, name), { recursive: true });
  symlinkSync(join(checkout, 'node_modules'), join(root, 'node_modules'));
  const [schema, settings] = [join(root, 'src/config/config.schema.json'), join(root, 'src/config/settings.ts')];
  const [admin, list] = [join(root, 'src/embedded/admin-type.ts'), join(root, 'src/build/types/inputs.txt')];
  rmSync(admin);
  updateTypes(root);
  expect(readFileSync(admin, 'utf8')).toContain('readonly markRead: (input: {');
  const writtenAt = statSync(list).mtimeMs;
  updateTypes(root);
  expect(statSync(list).mtimeMs).toBe(writtenAt);

  const key = '"listFile": { "type": "string", "format": "path", "description": "A list." }, "graceSeconds":';
  writeFileSync(schema, readFileSync(schema, 'utf8').replace('"graceSeconds":', key));
  updateTypes(root);
  const text = readFileSync(settings, 'utf8').replaceAll(/\s+/g, ' ');
  expect(text).toContain('/** A list. */ readonly listFile?: string | undefined;');
  expect(text).toContain('/** A list. The path is absolute. */ readonly listFile?: string;');
});

const generators = ['docs/tools/built-files.ts', 'src/build/types/write.ts'];

test.each(generators)('%s runs in a checkout without development dependencies', (file) => {
  const hook = `process.getBuiltinModule('module').registerHooks({
    resolve(name, context, next) {
      const missing = ${JSON.stringify(Object.keys(packageFile.devDependencies))};
      if (missing.some((each) => (name + '/').startsWith(each + '/'))) throw new Error(name + ' is not installed');
      return next(name, context);
    },
  });`;
  const generator = join(import.meta.dirname, '../../..', file);
  const preload = `--import=data:text/javascript,${encodeURIComponent(hook)}`;
  const { status, stderr } = spawnSync(process.execPath, [preload, generator], { encoding: 'utf8' });
  expect(status, stderr).toBe(0);
});
