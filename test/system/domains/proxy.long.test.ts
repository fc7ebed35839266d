/** Several domains behind a web server that passes `Host` on, or doesn't. The real programs are in proxy.full.test.ts.
 *  @module */
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { nameServer } from '../../src/server/check/name-server.ts';
import { club, main } from './hosted.ts';
import { command, hostedForTest } from './operator.ts';
import { ask, useAddresses } from './proxy.ts';

test(
  'domains: each has its files and pages at a proxy, and check knows which answers',
  { timeout: 180_000 },
  async () => {
    let passesHost = true;
    const proxy = createServer((asked, response) => {
      const headers = { ...asked.headers, ...(!passesHost && { host: '127.0.0.1' }) };
      const target = { host: '127.0.0.1', port: server.port('http'), path: asked.url, agent: false };
      const onward = request({ ...target, method: asked.method, headers }, (answer) =>
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
      );
      asked.pipe(onward.on('error', () => response.destroy()));
      onward.flushHeaders();
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => proxy.close().closeAllConnections());
    const at = (domain: string): string => `http://${domain}:${(proxy.address() as AddressInfo).port}`;
    const server = await hostedForTest({
      webSocket: { behindProxy: true, trustedProxies: ['127.0.0.1'] },
      files: { url: `${at(main)}/files` },
      domains: { [club]: { files: { url: `${at(club)}/files` } } },
    });
    const resolver = await nameServer({ [main]: '127.0.0.1', [club]: '127.0.0.1' });
    const check = async () => (await command(server, 'check', '--domain', club, '--resolver', resolver)).stdout;

    await useAddresses(server, main);
    const file = await useAddresses(server, club);
    expect((await ask(file.replace(club, main)))[0]).toBe(404);
    expect(await check()).toMatch(/ok .*\/files takes uploads\nok .*\/invite\/ has the pages of club\.test/);

    passesHost = false;
    expect((await check()).match(/^error .*/gm)?.slice(-2)).toEqual(
      ['/files', '/invite/'].map((path): unknown =>
        expect.stringContaining(`${path} leads to ${main}, not to ${club}.`),
      ),
    );
    expect(await ask(file.replace('/files', `/domains/${club}/files`))).toEqual([200, 'hello']);
  },
);
