/** A server that embeds `stepResource`, in the page: docs/examples/xmpp-server-inspected.ts. @module */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { client, xml } from '@xmpp/client';
import { describe, expect, onTestFinished, test } from 'vitest';
import { browsing, isInstalled } from './browsing.ts';
import '../../../system/clients/programs/native-scram.ts';

describe.runIf(isInstalled)('an embedded resource in a browser', () => {
  const { open, complaints, picture } = browsing();

  test('a login is listed, and its route drains until the room has answered', async () => {
    const example = join(import.meta.dirname, '../../../../docs/examples/xmpp-server-inspected.ts');
    const args = ['--conditions=waystate-source', example, '0'];
    const program = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    onTestFinished(() => void program.kill('SIGKILL'));
    const lines = createInterface(program.stdout)[Symbol.asyncIterator]();
    const [address = '', service = ''] = [(await lines.next()).value, (await lines.next()).value];
    const login = { domain: 'localhost', username: 'juliet', password: 'secret', resource: 'balcony' };
    const juliet = client({ service, ...login, timeout: 60_000 });
    juliet.reconnect.stop();
    await juliet.start();

    const page = await open(address);
    await page.locator('.row a', { hasText: 'juliet@localhost/balcony' }).click();
    await page.locator('.opened .m-route').first().waitFor();
    const muc = xml('x', { xmlns: 'http://jabber.org/protocol/muc' });
    await juliet.send(xml('presence', { to: 'garden@rooms.localhost/Juliet' }, muc));
    await page.locator('.entry', { hasText: 'visiting.asked → visiting.present' }).first().waitFor();
    await picture(page, 'resource');
    await juliet.stop();
    await page.locator('.entry', { hasText: 'draining → closed' }).first().waitFor();
    await picture(page, 'resource-closed');
    expect(complaints).toEqual([]);
  });
});
