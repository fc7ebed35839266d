/** The build of a checkout says so when the sources have changed since. Not here: that an installed package says
 *  nothing (package.long.test.ts). @module */
import { appendFileSync, cpSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { folders, root } from '../../../src/server/processes/built.ts';
import { Project } from './installed.ts';

test('try.mjs and the built command warn after an edit, and the command in the warning runs the edit', async () => {
  const checkout = new Project();
  onTestFinished(() => checkout.remove());
  renameSync(join(checkout.folder, 'node_modules/waystate/dist'), join(checkout.folder, 'dist'));
  for (const name of [...folders, 'package.json', 'package-lock.json', 'tsconfig.json'])
    cpSync(join(root, name), join(checkout.folder, name), { recursive: true });
  checkout.write('try.mjs', "import * as all from 'waystate/machines';\nconsole.log('added' in all);\n");
  // The graph of this entry point has the module that compares the build with the sources.
  checkout.write('serve.mjs', "import 'waystate/server';\n");
  const runs = [
    [process.execPath, 'try.mjs'],
    [process.execPath, 'serve.mjs'],
    [process.execPath, 'dist/src/cli/main.js', '--version'],
  ] as const;
  const expectEach = async (stderr: unknown): Promise<void> => {
    for (const [node, ...args] of runs) expect(await checkout.run(node, ...args)).toMatchObject({ code: 0, stderr });
  };
  await expectEach('');

  appendFileSync(join(checkout.folder, 'machines/index.ts'), 'export const added = true;\n');
  await expectEach(expect.stringMatching(/^waystate: This runs an old build.*\n.*npm run build.*\n$/));
  const { stdout, stderr } = await checkout.run(process.execPath, 'try.mjs');
  const [option = ''] = /--conditions=\S+/.exec(stderr) ?? [];
  expect(stdout).toBe('false\n');
  expect(await checkout.run(process.execPath, option, 'try.mjs')).toEqual({ code: 0, stdout: 'true\n', stderr: '' });
});
