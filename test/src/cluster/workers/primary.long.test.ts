/** The primary of the installed package: a start that fails, what all workers share, and its own death. @module */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { Project } from '../../../system/package/installed.ts';
import { patience, Served } from './serving.ts';

let project: Project;
beforeAll(() => void (project = new Project()), 360_000);
afterAll(() => project.remove());

const installed = (settings: object): Served =>
  new Served({ memory: true, ...settings }, join(project.folder, 'node_modules/waystate/dist/src/cli/main.js'));

test('a port that is in use is said once, as one process says it', { timeout: 120_000 }, async () => {
  const other = createServer();
  await once(other.listen(0, '127.0.0.1'), 'listening');
  const { port } = other.address() as AddressInfo;
  const server = installed({ ports: { c2s: 0, c2sTls: port, http: false, https: false } });
  onTestFinished(() => server.remove().finally(() => other.close()));
  expect([await server.ended, server.output(), server.directories]).toEqual([1, '', []]);
  expect(server.complaints).toEqual([
    `waystate: 127.0.0.1 port ${port} is in use by another program. `
      + 'Choose another port with --c2s-tls-port or the key ports.c2sTls.',
  ]);
});

describe('workers with a store in memory', { timeout: 120_000 }, () => {
  let server: Served;
  let groups: string;
  beforeAll(async () => {
    groups = join(project.folder, 'groups.json');
    writeFileSync(groups, '{}');
    server = installed({ groups });
    await server.register('juliet');
  }, 120_000);
  afterAll(() => server.remove());

  test('all read the groups again when the primary gets SIGHUP', async () => {
    writeFileSync(groups, '{ "Verona": ["@all"] }');
    process.kill(server.pid, 'SIGHUP');
    await expect
      .poll(
        () =>
          server.log
            .filter((facts) => Number(facts['groups']) === 1)
            .map(({ worker }) => worker)
            .sort(),
        patience,
      )
      .toEqual([0, 1]);
  });

  test('a connection that was on its way to one that dies is closed, and the accounts stay', async () => {
    process.kill(server.pidOf(1), 'SIGSTOP');
    const clients = [await server.connect(), await server.connect(), await server.connect()];
    let answers = 0;
    for (const client of clients) client.openStream().catch(() => {});
    for (const { socket } of clients) socket.once('data', () => (answers += 1));
    await expect.poll(() => answers, patience).toBeGreaterThanOrEqual(2);
    await server.replace(1, 'SIGKILL');
    await expect
      .poll(() => clients.filter(({ socket }) => socket.bytesRead === 0 && !socket.destroyed).length, patience)
      .toBe(0);
    for (const client of [...clients, await server.online('juliet')]) client.drop();
  });

  test('end when the primary is killed, and remove their sockets', async () => {
    process.kill(server.pid, 'SIGKILL');
    await server.ended;
    expect(server.directories).toEqual([]);
  });
});
