/** Several domains behind a web server that passes `Host` on, or doesn't. The real programs are in proxy.full.test.ts.
 *  @module */
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../../support/free-port.ts';
import { nameServer } from '../../src/server/check/name-server.ts';
import { club, guests, main } from './hosted.ts';
import { command, hostedForTest, outputOf } from './operator.ts';
import { ask, upload, useAddresses } from './proxy.ts';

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
    expect(await check()).toMatch(/ok .*\/files takes uploads\nok .*\/invite\/ has the pages of club\.test/);

    passesHost = false;
    const findings = await check();
    expect(findings).toMatch(/ok .*\/files takes uploads/);
    expect(findings.match(/^error .*/gm)?.at(-1)).toContain(`/invite/ leads to ${main}, not to ${club}.`);
    expect(await ask(file)).toEqual([200, 'hello']);
    expect(await ask(file.replace('/files', `/domains/${club}/files`))).toEqual([200, 'hello']);
  },
);

test.for([1, 2])('domains: all can have one address for files (workers: %i)', { timeout: 180_000 }, async (workers) => {
  const [http = 0] = await freePorts(1);
  const files = { url: `http://share.test:${http}/files` };
  const server = await hostedForTest({
    workers,
    ports: { c2s: 0, c2sTls: false, http, https: false },
    files,
    domains: { [club]: { openRegistration: true, files }, [guests]: {} },
  });
  const [ofMain, ofClub] = [await upload(server, main), await upload(server, club)];
  expect([ofMain, ofClub].map((url) => url.startsWith(`${files.url}/`))).toEqual([true, true]);
  expect((await ask(ofClub, { method: 'PUT', body: 'other' }))[0]).toBe(401);

  await outputOf(command(server, 'account', 'remove', `ann@${club}`, '--yes'));
  expect([(await ask(ofMain))[0], (await ask(ofClub))[0]]).toEqual([200, 404]);
});
