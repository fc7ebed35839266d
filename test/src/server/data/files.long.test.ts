/** Files that users send each other, with a server as it is started. Spec: XEP-0363. Not here: each refusal
 *  (test/src/runtime/files, test/src/core/modules/features). @module */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { parseConfig } from '../../../../src/config/config.ts';
import { Files } from '../../../../src/server/data/files.ts';
import { withAccounts } from '../../../../src/server/control/account-access.ts';
import { replay } from '../../../../src/cli/commands/replay.ts';
import { startServer } from '../../../../src/server/start.ts';
import { parseBare } from '../../../../src/core/stanzas/jid.ts';
import { KeptLog } from '../../runtime/running.ts';
import { Connection } from '../../../support/world/connection.ts';
import { quiet, settingsOf } from '../../../support/world/sockets.ts';

const directory = mkdtempSync(join(tmpdir(), 'waystate-upload-'));
afterAll(() => rmSync(directory, { recursive: true }));

const settings = (data: string, others: object = {}): ReturnType<typeof settingsOf> =>
  settingsOf(['c2sTls', 'http', 'https'], {
    data: join(directory, data),
    openRegistration: true,
    drainTimeoutMs: 100,
    limits: { closeTimeoutMs: 50 },
    ...others,
  });

interface Uploaded {
  readonly client: Connection;
  /** The address on the port that has no TLS. */
  readonly url: string;
  readonly token: string;
}

/** Makes an account, and has it upload a file. */
async function upload(
  addresses: { readonly c2sTls?: string; readonly http?: string },
  name: string,
): Promise<Uploaded> {
  const stranger = await Connection.open(addresses.c2sTls, 'tls');
  await stranger.register(name, 'secret');
  stranger.drop();
  const client = await Connection.open(addresses.c2sTls, 'tls');
  await client.logIn(name, 'secret', 'balcony');
  const slot = await client.ask(
    '<iq id="u" type="get" to="upload.localhost">'
      + '<request xmlns="urn:xmpp:http:upload:0" filename="love letter.txt" size="6"/></iq>',
  );
  const put = slot.getChild('slot')?.getChild('put');
  const { protocol, pathname } = new URL(put?.attrs.url ?? '');
  expect(protocol).toBe('https:');
  const token = put?.getChildText('header') ?? '';
  const url = `http://${addresses.http}${pathname}`;
  expect((await fetch(url, { method: 'PUT', body: 'a rose', headers: { Authorization: token } })).status).toBe(201);
  return { client, url, token };
}
const statusOf = (url: string): Promise<number> => fetch(url).then(({ status }) => status);
const filesIn = (data: string): readonly string[] =>
  readdirSync(join(directory, data, 'files'), { recursive: true, encoding: 'utf8' }).filter((name) =>
    /[\da-z]{36}$/.test(name),
  );

describe('files: a server as it is started', () => {
  test('keeps them when it starts again, and an account that leaves takes its own along', async () => {
    const first = await startServer(settings('kept'), { log: quiet });
    const hers = await upload(first.addresses, 'juliet');
    hers.client.drop();
    await first.stop();
    const server = await startServer(settings('kept'), { log: quiet });
    const his = await upload(server.addresses, 'romeo');
    const again = `http://${server.addresses.http}${new URL(hers.url).pathname}`;
    expect([await statusOf(again), await statusOf(his.url)]).toEqual([200, 200]);
    await his.client.ask('<iq id="r" type="set"><query xmlns="jabber:iq:register"><remove/></query></iq>');
    await expect.poll(() => statusOf(his.url)).toBe(404);
    expect(await statusOf(again)).toBe(200);
    // A stop may leave a file that nobody can find to the next start.
    await expect.poll(() => filesIn('kept')).toHaveLength(1);
    await server.stop();
    expect(filesIn('kept')).toHaveLength(1);
    await withAccounts(settings('kept'), quiet, (accounts) => accounts.remove(parseBare('juliet@localhost')!));
    expect(filesIn('kept')).toEqual([]);
  });

  test('keeps nothing on the disk with --memory', async () => {
    const server = await startServer(
      settingsOf(['c2sTls', 'http', 'https'], { memory: true, openRegistration: true }),
      { log: quiet },
    );
    const { client, url } = await upload(server.addresses, 'juliet');
    expect(await statusOf(url)).toBe(200);
    client.drop();
    await server.stop();
    expect(existsSync('data/files')).toBe(false);
  });

  test('records no address, no token and no name of a file, and the record plays again to the same effects (RFC 6120 §13.9.1)', async () => {
    const folder = join(directory, 'records');
    const log = new KeptLog();
    const server = await startServer(settings('recorded', { record: { directory: folder } }), { log });
    const { client, url, token } = await upload(server.addresses, 'juliet');
    client.drop();
    await server.stop();
    const [name = ''] = readdirSync(folder);
    const text = readFileSync(join(folder, name), 'utf8');
    const id = new URL(url).pathname.split('/')[2] ?? '';
    expect(text).toContain('urn:xmpp:http:upload:0');
    for (const secret of [id, token.slice(7, 60), 'love']) expect(text.includes(secret), secret).toBe(false);
    expect(JSON.stringify(log.lines).includes(id)).toBe(false);
    expect((await replay(join(folder, name), { print: () => {}, colours: false, json: false })).exitCode).toBe(0);
  });
});

describe('files: the address that clients get', () => {
  const listening = [
    { kind: 'http', host: '127.0.0.1', port: 5280 },
    { kind: 'https', host: '127.0.0.1', port: 5443 },
  ] as const;

  test.each<[string, object, string | undefined, string | undefined]>([
    ['by default, for localhost', {}, 'https://localhost:5443/files', 'http://localhost:5280/files'],
    ['of a domain', { domain: 'example.org' }, 'https://example.org:5443/files', 'https://example.org:5443/files'],
    [
      'of a domain that is not ASCII',
      { domain: 'münchen.example' },
      'https://xn--mnchen-3ya.example:5443/files',
      'https://xn--mnchen-3ya.example:5443/files',
    ],
    [
      'of a domain that only this machine can reach',
      { domain: 'verona.test', host: '127.0.0.1', ports: { https: false } },
      'http://127.0.0.1:5280/files',
      'http://127.0.0.1:5280/files',
    ],
    [
      'behind a proxy',
      { domain: 'example.org', ports: { https: false }, files: { url: 'https://example.org/files/' } },
      'https://example.org/files',
      'https://example.org/files',
    ],
    [
      'nowhere: only this machine reaches HTTP',
      { domain: 'example.org', httpHost: '::1', ports: { https: false } },
      undefined,
      undefined,
    ],
    ['nowhere: there is no port for it', { domain: 'example.org', ports: { https: false } }, undefined, undefined],
    [
      'nowhere: the proxy has an address that nobody has told',
      { host: '127.0.0.1', ports: { https: false }, webSocket: { behindProxy: true } },
      undefined,
      undefined,
    ],
    [
      'nowhere: a component is the upload service',
      { domain: 'example.org', ports: { component: 0 }, components: [{ domain: 'upload.example.org', secret: 'a' }] },
      undefined,
      undefined,
    ],
    ['nowhere: there is nothing below an address', { domain: '127.0.0.1' }, undefined, undefined],
    ['nowhere: it is switched off', { files: { enabled: false } }, undefined, undefined],
  ])('%s', (_, given, secure, plain) => {
    const config = parseConfig(JSON.stringify(given), 'test.json');
    const files = Files.of(config, quiet);
    files?.listen(listening.filter(({ kind }) => config.ports[kind] !== false));
    const url = files?.core.url;
    expect(typeof url === 'function' ? [url(true), url(false)] : [undefined, undefined]).toEqual([secure, plain]);
  });

  test.each([
    ["below the accounts'", {}, 'upload.localhost'],
    ['that is named, however it is written', { files: { domain: 'Files.Example.org' } }, 'files.example.org'],
  ])('the service has the domain %s', (_, given, domain) => {
    expect(Files.of(parseConfig(JSON.stringify(given), 'test.json'), quiet)?.core.domain).toBe(domain);
  });

  test('files are kept as long as the archive keeps messages, unless told otherwise', () => {
    const daysOf = (given: object): number =>
      (Files.of(parseConfig(JSON.stringify(given), 'test.json'), quiet)?.core.time ?? 0) / 86_400_000;
    expect([
      daysOf({}),
      daysOf({ archive: { days: 7 } }),
      daysOf({ archive: { days: 7 }, files: { days: 90 } }),
    ]).toEqual([30, 7, 90]);
  });
});
