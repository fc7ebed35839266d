/** The programs of the release run on the package as it is installed today, unchanged. Not here: the examples
 *  (suites.long.test.ts), and that all of them compile (api.long.test.ts). @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Project } from '../system/package/installed.ts';
import { withHistory } from './history.ts';
import { projectOfThen } from './project.ts';

let project: Project;
beforeAll(() => {
  project = projectOfThen();
}, 300_000);
afterAll(() => project.remove());

withHistory('programs of the release', () => {
  test.each([
    [
      "a loop and a store of one's own, which know every effect and operation of then and fail on any other, "
        + 'carry two servers, a room and a component',
      'driver/main.ts',
    ],
    ['the theorems hold on that server, and its store is one', 'driver/checks.ts'],
    ['each function, class and constant gives what its page said', 'exports/main.ts'],
  ])('%s', async (_what, file) => {
    expect(await project.run(process.execPath, `programs/${file}`)).toEqual({ code: 0, stdout: '', stderr: '' });
  });

  test("a program's own actors are looked at in the inspector", async () => {
    const program = spawn(process.execPath, ['programs/guides/actors.ts'], {
      cwd: project.folder,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    try {
      const [line] = (await once(createInterface(program.stdout), 'line')) as [string];
      const address = line.replace(/^Inspector\s+/, '');
      // As a browser does: the token of the address is exchanged for a cookie.
      const { headers } = await fetch(address, { redirect: 'manual' });
      const page = await fetch(new URL('/', address), {
        headers: { cookie: headers.getSetCookie()[0]?.split(';')[0] ?? '' },
      });
      expect([page.status, await page.text()]).toEqual([200, expect.stringContaining('<title>Waystate')]);
    } finally {
      program.kill();
    }
  });
});
