/** The server of docs/guides/run.md, with two workers, behind nginx as docs/guides/proxy.md sets it up, and with the
 *  fail2ban filter. Only paths and ports are changed in the guides' text, and a site's own rules are added. @module */
import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'jsonc-parser';
import { parse as parseXml } from 'ltx';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { domainHeader } from '../../../src/runtime/listeners/http-door.ts';
import { nameServer } from '../../src/server/check/name-server.ts';
import { waystate } from '../../src/cli/command-line.ts';
import { serve, site } from '../../src/cli/site.ts';
import { strophe } from '../clients/claims.ts';
import { startClient } from '../clients/client.ts';
import { freePorts } from '../../support/free-port.ts';
import { createAuthority } from '../peers/authority.ts';
import { pages, root } from './pages.ts';
import { siteRules } from './site-rules.ts';

const programs = ['/usr/sbin/nginx', '/usr/bin/fail2ban-regex', '/usr/bin/curl'];
const lacking = programs.filter((program) => !existsSync(program)).join(', ');
if (lacking) console.warn(`Not tested, because it is not installed: ${lacking} (apt-get install)`);

const run = async (program: string, ...args: string[]) => (await promisify(execFile)(program, args)).stdout;
const patience = { timeout: 60_000 };

/** The code block of a guide that contains a text. */
function blockOf(guide: string, text: string): string {
  const page = pages.find(({ path }) => path === `docs/guides/${guide}`)?.text ?? '';
  return [...page.matchAll(/^```\w+\n(.*?)^```/gms)].find(([, code]) => code?.includes(text))?.[1] ?? '';
}

async function setUp() {
  const { folder, config, data } = site();
  const [proxy = 0, http = 0, c2s = 0, c2sTls = 0, s2s = 0, s2sTls = 0] = await freePorts(6);
  const authority = await createAuthority();
  const { key, cert } = await authority.issue(['example.org', 'rooms.example.org'], 90);
  const ca = join(folder, 'ca.pem');
  const files = { 'ca.pem': authority.cert, 'privkey.pem': key, 'fullchain.pem': cert + authority.cert };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);

  const localized = (text: string) =>
    text
      .replaceAll('/etc/waystate-tls', folder)
      .replace('/var/lib/waystate', data)
      .replaceAll('://example.org/', `://example.org:${proxy}/`)
      .replaceAll(':5280', `:${http}`)
      .replace('location', `${siteRules} location`)
      .replace('listen 443', `listen 127.0.0.1:${proxy}`)
      .replace(/listen \[::\].*/, '');
  const settings = {
    ...parse(localized(blockOf('run.md', '// /etc/waystate.json'))),
    ...parse(localized(blockOf('proxy.md', 'behindProxy'))),
    bosh: { enabled: true },
  };
  const ports = { ...settings.ports, http, c2s, c2sTls, s2s, s2sTls };
  writeFileSync(config, JSON.stringify({ ...settings, ports, host: '127.0.0.1', workers: 2 }));

  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (use) => `${use}_temp_path ${folder}/${use};`,
  );
  writeFileSync(
    join(folder, 'nginx.conf'),
    `daemon off; master_process off; pid ${folder}/nginx.pid; events {}
    http { access_log off; ${temporary.join(' ')} ${localized(blockOf('proxy.md', 'proxy_pass'))} }`,
  );
  const nginx = spawn('/usr/sbin/nginx', ['-e', 'stderr', '-c', join(folder, 'nginx.conf')], { stdio: 'ignore' });
  const ended = once(nginx, 'close');
  onTestFinished(async () => void (nginx.kill(), await ended));
  await expect.poll(() => existsSync(join(folder, 'nginx.pid')), patience).toBe(true);

  const resolver = await nameServer({
    'example.org': '127.0.0.1',
    '_xmpp-client._tcp.example.org': [c2s, 'example.org'],
    '_xmpp-server._tcp.example.org': [s2s, 'example.org'],
    '_xmpp-server._tcp.rooms.example.org': [s2s, 'example.org'],
  });
  const env = { NODE_EXTRA_CA_CERTS: ca, WAYSTATE_PASSWORD: 'secret' };
  return {
    folder,
    config,
    proxy,
    http,
    resolver,
    env,
    command: (...args: string[]) => waystate([...args, '--config', config], { env }),
    curl: (...args: string[]) =>
      run('curl', '-sSf', '--noproxy', '*', '--cacert', ca, '--resolve', `example.org:${proxy}:127.0.0.1`, ...args),
    /** A web client at an address of loopback, which claims to be elsewhere. */
    async logIn(localAddress: string, name: string, password: string) {
      const headers = { 'X-Forwarded-For': '192.0.2.1' };
      const options = { localAddress, headers, servername: 'example.org', ca: authority.cert };
      const socket = new WebSocket(`wss://127.0.0.1:${proxy}/xmpp-websocket`, 'xmpp', options);
      onTestFinished(() => socket.terminate());
      const frames: string[] = [];
      socket.on('message', (frame: Buffer) => frames.push(String(frame)));
      await once(socket, 'open');
      const hear = async (pattern: RegExp) => {
        while (!frames.some((frame) => pattern.test(frame))) await once(socket, 'message');
        return parseXml(frames.splice(0).find((frame) => pattern.test(frame)) ?? '');
      };
      const ask = (xml: string, pattern: RegExp) => (socket.send(xml), hear(pattern));
      const open = () => ask(`<open xmlns="${NS.framing}" to="example.org" version="1.0"/>`, /features/);
      await open();
      const plain = Buffer.from(`\0${name}\0${password}`).toString('base64');
      const answer = await ask(`<auth xmlns="${NS.sasl}" mechanism="PLAIN">${plain}</auth>`, /success|failure/);
      const iq = (attributes: string, payload: string) =>
        ask(`<iq xmlns="${NS.client}" id="q" ${attributes}>${payload}</iq>`, /^<iq[^>]* id=.q/);
      if (answer.name === 'success') await open().then(() => iq('type="set"', `<bind xmlns="${NS.bind}"/>`));
      return { outcome: answer.getChildElements()[0]?.name ?? answer.name, iq, hear };
    },
  };
}

test.runIf(!lacking || process.env['WAYSTATE_REQUIRE_ALL'])(
  'a server from the guides passes the check behind nginx, and serves and defends itself there',
  { timeout: 300_000 },
  async () => {
    const { folder, config, proxy, http, resolver, env, command, curl, logIn } = await setUp();
    const passed = { code: 0, stderr: '', stdout: expect.stringMatching(/\n0 errors, 0 warnings\.\n$/) };
    expect((await command('account', 'add', 'juliet@example.org')).code).toBe(0);
    expect(await command('check', '--resolver', resolver)).toEqual(passed);
    const server = serve(config);
    await server.addresses;
    const running = await command('check', '--resolver', resolver);
    expect(running).toEqual(passed);
    expect(running.stdout).toMatch(/opens a WebSocket\n.*takes uploads\n/);
    const { links } = JSON.parse(await curl(`https://example.org:${proxy}/.well-known/host-meta.json`));
    const bosh = `https://example.org:${proxy}/http-bind`;
    expect(links).toMatchObject([{ href: `wss://example.org:${proxy}/xmpp-websocket` }, { href: bosh }]);

    const [landing = ''] = /http\S+/.exec((await command('invite', '--no-qr')).stderr) ?? [];
    const form = 'username=romeo&password=nightingale&repeated=nightingale';
    expect(await curl('--data', form, landing)).toContain('Your account is ready');

    // Waystate's pages name their domain, and nginx's own don't.
    const asked = ['--no-fail', '-i', '-X', 'OPTIONS', `https://example.org:${proxy}/password/check`];
    expect((await curl(...asked)).toLowerCase()).toContain(`${domainHeader}: example.org`);

    expect(await curl('-X', 'OPTIONS', '-w', '%{http_version}', bosh)).toBe('2');

    // Strophe.js over BOSH, with requests that are lost, doubled and late.
    const web = startClient(strophe, env);
    onTestFinished(() => web.end());
    const { jid } = await web.connect({
      service: `${bosh}/?mishaps`,
      username: 'juliet',
      password: 'secret',
      resource: 'web',
    });
    for (const body of ['one', 'two', 'three']) {
      await web.message(jid, body);
      expect(await web.see({ kind: 'message' })).toMatchObject({ body });
    }
    await web.disconnect();

    // Uploads, above nginx's default limit: through the proxy, and with curl's offer of HTTP/2 on the plain port.
    const juliet = await logIn('127.0.0.2', 'juliet', 'secret');
    const [sent, received] = [join(folder, 'sent'), join(folder, 'received')];
    for (const base of [`https://example.org:${proxy}`, `http://127.0.0.1:${http}`]) {
      writeFileSync(sent, randomBytes(3_000_000));
      const request = `<request xmlns="${NS.upload}" filename="a.jpg" size="3000000"/>`;
      const put = (await juliet.iq('type="get" to="upload.example.org"', request)).getChild('slot')?.getChild('put');
      const url = String(put?.attrs['url']);
      const authorization = `Authorization: ${put?.getChildText('header')}`;
      await curl('--http2', '-T', sent, '-H', authorization, url.replace(`https://example.org:${proxy}`, base));
      await curl('-o', received, url);
      expect(readFileSync(received).equals(readFileSync(sent))).toBe(true);
    }

    // One worker alone would answer five guesses at once and queue three more; two that didn't share, twice as many.
    const guesses = await Promise.all(Array.from({ length: 16 }, () => logIn('127.0.0.3', 'juliet', 'guess')));
    expect(guesses.map(({ outcome }) => outcome)).toContain('temporary-auth-failure');
    expect((await logIn('127.0.0.2', 'juliet', 'secret')).outcome).toBe('success');
    const forged = '"address":"192.0.2.2","mechanism":"PLAIN","condition":"not-authorized","msg":"login failed"}';
    await logIn('127.0.0.4', `x"}\n{"level":"info","time":1798238000000,${forged}\n`, 'guess');

    await juliet.iq('type="set" to="example.org"', `<command xmlns="${NS.commands}" node="${NS.admin}#delete-motd"/>`);
    expect((await command('account', 'disable', 'juliet@example.org')).code).toBe(0);
    expect(String(await juliet.hear(/error/))).toContain('The account has been disabled.');
    expect((await logIn('127.0.0.2', 'juliet', 'secret')).outcome).toBe('account-disabled');
    expect((await command('account', 'list', '--disabled')).stdout).toBe('juliet@example.org\n');
    expect((await command('account', 'enable', 'juliet@example.org')).code).toBe(0);
    expect((await logIn('127.0.0.2', 'juliet', 'secret')).outcome).toBe('success');
    expect(await server.stop('SIGTERM')).toBe(0);

    const log: Record<string, unknown>[] = JSON.parse(server.logged());
    expect(log.filter(({ msg }) => msg === 'administrative action')).toMatchObject([
      { by: 'command line', action: 'create-invitation' },
      { by: 'romeo@example.org', action: 'accept-invitation' },
      { address: '127.0.0.2', action: 'delete-motd', by: expect.stringContaining('juliet@example.org/') },
      { by: 'command line', action: 'disable-user', targets: ['juliet@example.org'] },
      { by: 'command line', action: 'reenable-user' },
    ]);
    const failures = guesses.filter(({ outcome }) => outcome === 'not-authorized').map(() => '127.0.0.3');
    const sample = blockOf('defend.md', 'login failed').trim();
    const filter = join(root, 'docs/examples/fail2ban-filter.conf');
    for (const prefix of ['', 'verona node[4711]: ']) {
      const lines = [...log.map((facts) => JSON.stringify(facts)), sample].map((line) => `${prefix}${line}\n`);
      writeFileSync(join(folder, 'log'), lines.join(''));
      const banned = await run('fail2ban-regex', '--out', 'ip', join(folder, 'log'), filter);
      expect(banned.trim().split('\n')).toEqual([...failures, '127.0.0.4', '192.0.2.1']);
    }
  },
);
