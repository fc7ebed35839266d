/** docs/examples/xmpp-server.ts as a process with a slow store, and `@xmpp/client`: it loses nothing that it has
 *  acknowledged. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { client, xml } from '@xmpp/client';
import type { Element } from 'ltx';
import { expect, onTestFinished, test } from 'vitest';
import { Random } from '../../../properties/random/world/random.ts';

const patience = { timeout: 60_000, interval: 10 };

async function start(file: string) {
  const args = [
    '--conditions=waystate-source',
    '--no-warnings',
    join(import.meta.dirname, 'xmpp-server/slow.ts'),
    file,
  ];
  const server = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void server.kill('SIGKILL'));
  const [url] = await once(createInterface(server.stdout), 'line');
  return { url: url as string, kill: () => (server.kill('SIGKILL'), once(server, 'exit')) };
}

async function logIn(service: string, username: string, hear: (element: Element) => void) {
  const xmpp = client({ service, domain: 'localhost', resource: 'a', username, password: 'secret', timeout: 60_000 });
  let isEnabled = false;
  xmpp.reconnect.stop();
  xmpp.on('error', () => {});
  xmpp.on('element' as 'stanza', (element: Element) => (element.is('enabled') ? (isEnabled = true) : hear(element)));
  await xmpp.start();
  await expect.poll(() => isEnabled, patience).toBe(true);
  return xmpp;
}

test('20 kills lose no acknowledged message', { timeout: 300_000 }, async () => {
  const directory = mkdtempSync(join(tmpdir(), 'waystate-kills-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const [file, random] = [join(directory, 'messages.sqlite'), new Random(1)];
  const [acknowledged, read] = [[] as string[], new Set<string | null>()];
  const reads = (element: Element): void => void read.add(element.getChildText('body'));
  for (let round = 0; round < 20; round += 1) {
    const { url, kill } = await start(file);
    // In turn she is away, reads, and has lost a session that she could resume.
    const juliet = round % 3 > 0 ? await logIn(url, 'juliet', reads) : undefined;
    await juliet?.send(xml('presence'));
    if (round % 3 === 2) (juliet as unknown as { socket: { end(): void } }).socket.end();
    let handled = 0;
    const romeo = await logIn(url, 'romeo', (element) => element.is('a') && (handled = Number(element.attrs['h'])));
    // The kill comes while later messages are on their way to the store.
    const enough = random.between(10, 40);
    for (let sent = 0; handled < enough; sent += 1, await sleep(3)) {
      if (sent >= 100) continue;
      await romeo.send(xml('message', { to: 'juliet@localhost', type: 'chat' }, xml('body', {}, `${round} ${sent}`)));
      await romeo.send(xml('r', { xmlns: 'urn:xmpp:sm:3' }));
    }
    await kill();
    acknowledged.push(...Array.from({ length: handled }, (_, index) => `${round} ${index}`));
  }
  const { url, kill } = await start(file);
  await (await logIn(url, 'juliet', reads)).send(xml('presence'));
  await expect.poll(() => acknowledged.filter((text) => !read.has(text)), patience).toEqual([]);
  await kill();
});
