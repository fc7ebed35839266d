/** The whole server, killed: what it had answered for is there when it comes back. DESIGN §2, THEOREMS T3. @module */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { spawnServer, type ServerProcess } from '../cli/server-process.ts';
import { Connection } from '../../support/world/connection.ts';

const directory = mkdtempSync(join(tmpdir(), 'waystate-kill-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Starts the server of the command line and waits for its address. */
async function serve(): Promise<{ readonly server: ServerProcess; readonly address: string }> {
  const options = ['--data', directory, '--c2s-port', '0', '--c2s-tls-port', 'off', '--http-port', 'off', '--https-port', 'off', '--open-registration', '--insecure-plain'];
  const server = spawnServer(options);
  return { server, address: (await server.addresses)['c2s'] ?? '' };
}

test('a server that is killed has kept every message it went on after, and opens again (DESIGN D7, THEOREMS T3)', async () => {
  let { server, address } = await serve();
  for (const name of ['juliet', 'romeo']) await (await Connection.open(address, 'plain')).register(name, 'secret');
  let sent = 0;
  let fenced = 0;
  // A few lives; in each, the answer to a ping proves what came before it (RFC 6120 §10.1).
  for (const fences of [5, 12, 25]) {
    const juliet = await Connection.open(address, 'plain');
    await juliet.logIn('juliet', 'secret');
    for (let fence = 0; fence < fences; fence += 1) {
      const batch = Array.from({ length: 7 }, () => `<message to="romeo@localhost" type="chat" id="${++sent}"><body>${sent}</body></message>`).join('');
      await juliet.ask(`${batch}<iq id="fence" type="get" to="localhost"><ping xmlns="urn:xmpp:ping"/></iq>`);
      fenced = sent;
    }
    juliet.send(`<message to="romeo@localhost" type="chat" id="${++sent}"><body>${sent}</body></message>`);
    await server.stop('SIGKILL');
    ({ server, address } = await serve());
    // What was under way when the server died may have been kept or not.
    sent += 100;
  }
  const romeo = await Connection.open(address, 'plain');
  await romeo.logIn('romeo', 'secret');
  romeo.send('<presence/><iq id="end" type="get"><ping xmlns="urn:xmpp:ping"/></iq>');
  const heard: number[] = [];
  for (;;) {
    const { name, attrs } = await romeo.element();
    if (name === 'message') heard.push(Number(attrs.id));
    if (heard.at(-1) !== undefined && (heard.at(-1) ?? 0) >= fenced) break;
  }
  const expected = heard.filter((number, index) => index === 0 || number > (heard[index - 1] ?? 0));
  expect(heard).toEqual(expected);
  // Within each life the numbers run without a gap up to the last fence.
  const gaps = heard.slice(1).map((number, index) => number - (heard[index] ?? 0)).filter((step) => step !== 1);
  expect(gaps.length).toBeLessThanOrEqual(2);
  expect(gaps.every((step) => step >= 100 && step <= 108)).toBe(true);
  expect(heard[0]).toBe(1);
  expect(fenced).toBeGreaterThan(20);
  await server.stop('SIGKILL');
});
