/** A server whose disk is full while it runs: a limit on the size of its files stands in for that. Spec:
 *  RFC 6120 §10.1, DESIGN D7. Not here: one that can't start (serve.test.ts). @module */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { answersTo, bound } from '../../../system/hostile/dialogue.ts';
import { connectTcp } from '../../../system/hostile/raw-client.ts';
import { Connection } from '../../../support/world/connection.ts';
import { spawnServer, type ServerProcess } from '../../cli/server-process.ts';

/** KiB that one file may have. */
const most = 3_000;
let directory: string;
let server: ServerProcess;
let port = 0;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'waystate-full-'));
  const options = [
    '--data',
    directory,
    '--host',
    '127.0.0.1',
    '--c2s-port',
    '0',
    '--c2s-tls-port',
    'off',
    '--http-port',
    'off',
    '--https-port',
    'off',
    '--inspector-port',
    '0',
    '--open-registration',
    '--insecure-plain',
  ];
  // Writes beyond the limit fail, as on a full disk, and do not end the process.
  server = spawnServer(options, { wrapper: ['bash', '-c', `trap '' XFSZ; ulimit -f ${most}; exec "$@"`, 'bash'] });
  const { c2s } = await server.addresses;
  port = Number(c2s?.split(':').at(-1));
  for (const name of ['juliet', 'romeo', 'nurse'])
    await (await Connection.open(`127.0.0.1:${port}`, 'plain')).register(name, 'secret');
});
afterAll(async () => {
  await server.stop('SIGKILL');
  await rm(directory, { recursive: true });
});

test("what can't be stored is answered with an error, live messages go on, and the server ends when it is told to (DESIGN D7)", async () => {
  const romeo = await bound(await connectTcp(port), 'romeo', 'orchard');
  const nurse = await bound(await connectTcp(port), 'nurse', 'hall');
  let answer = '';
  for (let sent = 0; !answer.includes('type="error"'); sent += 1) {
    answer = await answersTo(
      romeo,
      `<message to='juliet@localhost' type='chat' id='${sent}'><body>${'x'.repeat(200_000)}</body></message>`,
    );
    expect(sent).toBeLessThan(100);
  }
  expect(answer).toMatch(/<internal-server-error/);
  const juliet = await bound(await connectTcp(port), 'juliet', 'balcony');
  juliet.send('<presence/>');
  await juliet.hears('id="5"');
  romeo.send("<message to='juliet@localhost' type='chat' id='live'><body>live</body></message>");
  await juliet.hears('id="live"');
  romeo.send("<message to='nurse@localhost/hall' type='chat' id='other'><body>live</body></message>");
  await nurse.hears('id="other"');
  expect([0, 1]).toContain(await server.stop());
});
