/** Several domains behind the nginx of docs/guides/proxy.md, and the HAProxy of docs/guides/many-machines.md. Only
 *  names, paths and ports are changed in the guides' text. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { waystate } from '../../src/cli/command-line.ts';
import { siteRules } from '../docs/site-rules.ts';
import { nameServer } from '../../src/server/check/name-server.ts';
import { freeNetwork, freePorts } from '../../support/free-port.ts';
import { codeBlocks } from '../docs/pages.ts';
import { createAuthority } from '../peers/authority.ts';
import { club, guests, Hosted, main } from './hosted.ts';
import { ask, useAddresses } from './proxy.ts';

const [nginx, haproxy] = ['/usr/sbin/nginx', '/usr/sbin/haproxy'];
const isTested = [nginx, haproxy].every((program) => existsSync(program)) || process.env['WAYSTATE_REQUIRE_ALL'];
if (!isTested) console.warn('Not tested, because one is not installed: nginx, haproxy');

const books = 'books.test';
const domains = [main, club, books];
const timeout = 300_000;

const blockOf = (guide: string, text: string): string =>
  codeBlocks.find(({ page, code }) => page === `docs/guides/${guide}` && code.includes(text))?.code ?? '';

async function setUp() {
  const server = new Hosted();
  onTestFinished(() => server.remove());
  const authority = await createAuthority();
  const { key, cert } = await authority.issue([...domains, guests], 90);
  const tls = { keyFile: server.write('privkey.pem', key), certFile: server.write('fullchain.pem', cert) };
  async function run(program: string, args: readonly string[], url: string): Promise<void> {
    const child = spawn(program, args, { stdio: 'ignore' });
    const ended = once(child, 'close');
    onTestFinished(async () => void (child.kill(), await ended));
    await expect.poll(async () => (await ask(url, { ca: authority.cert }))[0], { timeout: 60_000 }).toBe(200);
  }
  return { server, ca: authority.cert, tls, run };
}

test.runIf(isTested).for([1, 2])('domains: behind nginx, with workers: %i', { timeout }, async (workers) => {
  const { server, ca, run } = await setUp();
  const { folder } = server;
  const [port = 0] = await freePorts(1);
  const at = (domain: string): string => `https://${domain}:${port}`;
  await server.start({
    workers,
    webSocket: { behindProxy: true, trustedProxies: ['127.0.0.1'], url: `wss://${main}:${port}/xmpp-websocket` },
    files: { url: `${at(main)}/files` },
    domains: {
      [club]: { files: { url: `${at(club)}/files` } },
      [books]: { openRegistration: true, files: { url: `${at(main)}/domains/${books}/files` } },
    },
  });
  const blocks = domains.map((domain) =>
    blockOf('proxy.md', 'proxy_pass')
      .replace('example.org', domain)
      .replace(/location \^~ \/files\/ [^}]*\}/, (block) => block + block.replace('/', `/domains/${books}/`))
      .replace('location', `${siteRules} location`)
      .replaceAll('/etc/waystate-tls', folder)
      .replaceAll(':5280', `:${server.port('http')}`)
      .replace('listen 443', `listen 127.0.0.1:${port}`)
      .replace(/listen \[::\].*/, ''),
  );
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((use) => `${use}_temp_path ${folder};`);
  const top = `daemon off; master_process off; pid ${folder}/nginx.pid; events {}`;
  server.write('nginx.conf', `${top} http { access_log off; ${[...temporary, ...blocks].join('\n')} }`);
  await run(nginx, ['-e', 'stderr', '-c', join(folder, 'nginx.conf')], `${at(club)}/.well-known/host-meta`);

  for (const domain of domains) await useAddresses(server, domain, ca);
  const resolver = await nameServer(Object.fromEntries(domains.map((domain) => [domain, '127.0.0.1'])));
  const env = { NODE_EXTRA_CA_CERTS: join(folder, server.write('ca.pem', ca)) };
  const args = ['check', '--resolver', resolver, '--config', join(folder, 'waystate.json')];
  const { stdout } = await waystate(args, { env });
  expect(stdout.match(/takes uploads|(?<=has the pages of ).*|leads to/g)).toEqual([
    'takes uploads',
    'takes uploads',
    club,
    'takes uploads',
    books,
  ]);
});

test.runIf(isTested)('domains: behind HAProxy', { timeout }, async () => {
  const { server, ca, tls, run } = await setUp();
  const [https = 0, health = 0] = await freePorts(2);
  const host = `${freeNetwork()}.1`;
  await server.start({
    ...{ tls, insecurePlain: false, host, health: { host, port: health } },
    ports: { c2s: false, c2sTls: 0, http: false, https },
    proxyProtocol: { trustedProxies: ['127.0.0.1'], ports: ['https'] },
  });
  const text = blockOf('many-machines.md', 'send-proxy-v2')
    .replace(/bind .*/, `bind 127.0.0.1:${https}`)
    .replace('mode tcp', 'mode tcp\n  timeout check 60s')
    .replace('port 5290', `port ${health}`)
    .replace('10.0.0.1', host)
    .replace(/ *server (mantua|padua).*\n?/g, '');
  const file = join(server.folder, server.write('haproxy.cfg', `${text}\n`));
  await run(haproxy, ['-db', '-n', '100', '-f', file], `https://${club}:${https}/`);
  for (const domain of [main, club]) await useAddresses(server, domain, ca);
});
