/** The programs of the release run on the package as it is installed today, unchanged. Not here: older examples
 *  (test/package/examples.long.test.ts, test/examples), and that all of them compile (api.long.test.ts). @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { io } from 'socket.io-client';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { createHubClient } from '../../machines/hub/client.ts';
import type { HubClientOptions } from '../../machines/hub/client.ts';
import type { Project } from '../package/installed.ts';
import { isUnchanged } from './editions.ts';
import { projectOfThen } from './project.ts';

let project: Project;
beforeAll(() => {
  project = projectOfThen();
}, 300_000);
afterAll(() => project.remove());

describe('programs of the release', () => {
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

describe('programs of 0.3.0', () => {
  type Transport = (host: string, user: string) => HubClientOptions<string, string>['connect'];

  const overWebSocket: Transport = (host, user) => `ws://${host}/?user=${user}`;
  const overSocketIo: Transport = (host, user) => (link) => {
    const options = { reconnection: false, forceNew: true, transports: ['websocket'] };
    const socket = io(`http://${host}`, { query: { user }, ...options });
    socket.on('connect', link.opened).on('hub', link.receive).on('disconnect', link.closed);
    return { send: (text: string) => void socket.emit('hub', text), close: () => void socket.disconnect() };
  };

  test.each([
    ['hub-ws.ts', overWebSocket],
    ['hub-socket-io.ts', overSocketIo],
  ])('%s serves the client, and keeps a message across a restart', async (example, transport) => {
    const cwd = mkdtempSync(join(project.folder, 'hub-'));
    const messages: string[] = [];
    async function startFor(user: string) {
      const file = join(project.folder, 'programs/examples', example);
      const program = spawn(process.execPath, [file, '0'], { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
      onTestFinished(() => void program.kill('SIGKILL'));
      const [line] = (await once(createInterface(program.stdout), 'line')) as [string];
      expect(await (await fetch(new URL('/client.js', line))).text()).toContain('function createHubClient');
      const client = createHubClient<string, string>({
        connect: transport(new URL(line).host, user),
        onEvent: (event) => void (event.type === 'message' && messages.push(event.message)),
      });
      onTestFinished(() => void client.stop());
      return { program, client };
    }
    const { program, client } = await startFor('juliet');
    await client.send({ user: 'romeo' }, 'hello');
    program.kill();
    expect(await once(program, 'exit')).toEqual([0, null]);
    await startFor('romeo');
    await expect.poll(() => messages).toEqual(['hello']);
  });

  // While today's example is the same file, test/package/check-hub.long.test.ts runs it.
  test.each(['check-hub.ts'].filter((name) => !isUnchanged(name)))(
    '%s finds that every theorem holds',
    async (name) => {
      expect(await project.run(process.execPath, `programs/examples/${name}`)).toMatchObject({ code: 0, stderr: '' });
    },
  );
});
