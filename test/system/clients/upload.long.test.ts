/** Files that real clients upload: a library, and a page of another origin in a browser. Spec: XEP-0363. Not here: each
 *  refusal (test/src/runtime/files). @module */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startServer } from '../../../src/server/start.ts';
import type { RunningServer } from '../../../src/server/running-server.ts';
import { browsing, isInstalled } from '../../src/inspector/browser/browsing.ts';
import { Connection } from '../../support/world/connection.ts';
import { quiet, settingsOf } from '../../support/world/sockets.ts';
import { reasonOf, slixmpp } from './claims.ts';
import { startClient } from './client.ts';
import { password, startServer as startProcess } from './server.ts';

const lacks =
  spawnSync('/usr/bin/python3', ['-c', 'import slixmpp, aiohttp']).status === 0
    ? undefined
    : 'python3-slixmpp and python3-aiohttp';

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('what uploads is installed (WAYSTATE_REQUIRE_ALL)', () => {
  expect([lacks, isInstalled]).toEqual([undefined, true]);
});

describe.skipIf(lacks)(`slixmpp${reasonOf(lacks)}`, () => {
  test('finds the service, uploads a file over HTTPS, and its contact reads it', async () => {
    const server = await startProcess(['romeo', 'juliet']);
    const romeo = startClient(slixmpp, server.trust);
    const juliet = startClient(slixmpp, server.trust);
    try {
      for (const [client, username] of [
        [romeo, 'romeo'],
        [juliet, 'juliet'],
      ] as const)
        await client.connect({ service: server.services.tls, username, password, resource: 'phone' });
      const url = await romeo.upload('Brief für Julia.txt', 'It is the east');
      await juliet.presence();
      await romeo.message('juliet@localhost', url);
      const { body = '' } = await juliet.see({ kind: 'message' });
      const [response] = (await once(
        get(body, { ca: readFileSync(server.trust['SSL_CERT_FILE'] ?? '') }),
        'response',
      )) as [IncomingMessage];
      expect([
        decodeURIComponent(new URL(body).pathname.split('/')[3] ?? ''),
        Buffer.concat((await response.toArray()) as Buffer[]).toString(),
      ]).toEqual(['Brief für Julia.txt', 'It is the east']);
    } finally {
      await Promise.all([romeo.end(), juliet.end()]);
    }
    expect(await server.stop()).toEqual({ code: 0, complaints: [] });
  });
});

describe.skipIf(!isInstalled)('a browser', () => {
  const { open, complaints } = browsing();
  const pages = createServer(
    (_request, response) =>
      void response.writeHead(200, { 'Content-Type': 'text/html' }).end('<!doctype html><title>chat</title>'),
  );
  let server: RunningServer;
  let juliet: Connection;
  let origin = '';
  beforeAll(async () => {
    await once(pages.listen(0, '127.0.0.1'), 'listening');
    origin = `http://127.0.0.1:${(pages.address() as AddressInfo).port}`;
    server = await startServer(settingsOf(['c2s', 'c2sTls', 'http'], { memory: true, openRegistration: true }), {
      log: quiet,
    });
    const stranger = await Connection.open(server.addresses.c2sTls, 'tls');
    await stranger.register('juliet', 'secret');
    stranger.drop();
    juliet = await Connection.open(server.addresses.c2sTls, 'tls');
    await juliet.logIn('juliet', 'secret', 'balcony');
  });
  afterAll(async () => {
    juliet.drop();
    pages.close();
    await server.stop();
  });

  /** Has a page of another origin upload something, as Converse.js does it. */
  async function upload(
    name: string,
    type: string,
    text: string,
    size = text.length,
  ): Promise<{ readonly url: string; readonly status: number; readonly answer: string }> {
    const slot = await juliet.ask(
      '<iq id="u" type="get" to="upload.localhost">'
        + `<request xmlns="urn:xmpp:http:upload:0" filename="${name}" size="${size}" content-type="${type}"/></iq>`,
    );
    const put = slot.getChild('slot')?.getChild('put');
    const given = { url: put?.attrs.url ?? '', token: put?.getChildText('header') ?? '', type, text };
    const page = await open(origin);
    // In the words of the browser, of which the types of this project know nothing.
    const script = `(async ({ url, token, type, text }) => {
      const response = await fetch(url, { method: 'PUT', body: new Blob([text]), headers: { 'Content-Type': type, 'Authorization': token } });
      return { status: response.status, answer: await response.text() };
    })(${JSON.stringify(given)})`;
    return { url: given.url, ...(await page.evaluate<{ status: number; answer: string }>(script)) };
  }

  test("uploads from a page of another origin, and can show why it couldn't", async () => {
    expect((await upload('a.txt', 'text/plain', 'a rose')).status).toBe(201);
    expect(await upload('a.txt', 'text/plain', 'a rose', 5)).toMatchObject({
      status: 413,
      answer: 'The file was announced with 5 bytes, and has 6.\n',
    });
  });

  test('shows a picture and a text by their addresses', async () => {
    const text = await upload('a.txt', 'text/plain', 'a rose');
    const shown = await open(text.url);
    expect(await shown.evaluate<string>('document.body.innerText')).toContain('a rose');
    const picture = await upload(
      'a.gif',
      'image/gif',
      'GIF89a\x01\x00\x01\x00\x00\x00\x00,\x00\x00\x00\x00\x01\x00\x01\x00\x00\x02\x02D\x01\x00;',
    );
    const page = await open(picture.url);
    expect(await page.evaluate<number>('document.images[0].naturalWidth')).toBe(1);
    expect(complaints.filter((complaint) => complaint.includes('Content Security Policy'))).toEqual([]);
  });

  test.each([
    ['text/html', '<script>document.title = "run"</script>'],
    ['image/svg+xml', '<svg xmlns="http://www.w3.org/2000/svg"><script>document.title = "run"</script></svg>'],
  ])('runs nothing of %s: it is a download (§9.1)', async (type, text) => {
    const { url, status } = await upload('page.html', type, text);
    expect(status).toBe(201);
    await expect(open(url)).rejects.toThrow('Download is starting');
  });
});
