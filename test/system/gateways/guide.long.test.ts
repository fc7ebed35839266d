/** The guide to gateways, with its own settings and the real programs: Slidge, biboumi with ngIRCd, and slixmpp.
 *  WAYSTATE_SLIDGE names a Python that has Slidge, and with it slixmpp. @module */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'jsonc-parser';
import type { Element } from 'ltx';
import { afterAll, beforeAll, describe, expect, test, vi, type TestContext } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { main, spawnServer, type Facts, type ServerProcess } from '../../src/cli/server-process.ts';
import { freePort } from '../../support/free-port.ts';
import { Connection } from '../../support/world/connection.ts';
import { createAccounts, password } from '../clients/server.ts';
import { codeBlocks } from '../docs/pages.ts';

const python = process.env['WAYSTATE_SLIDGE'] ?? '';
const [biboumi, ngircd] = ['/usr/bin/biboumi', '/usr/sbin/ngircd'];
const has = { slidge: python !== '', irc: existsSync(biboumi) && existsSync(ngircd) };
const programs = join(import.meta.dirname, 'programs');
const patience = { timeout: 40_000, interval: 50 };
const secret = 'THE-SECRET';

const [gateways = '', slidgeFile = '', biboumiFile = '', proxy = ''] = codeBlocks
  .filter(({ page }) => page === 'docs/guides/gateways.md')
  .map(({ code }) => code.replaceAll('example.org', 'localhost'));

if (!has.slidge) console.warn('Not tested, because it is not installed: Slidge 0.5.3 from PyPI (WAYSTATE_SLIDGE)');
if (!has.irc) console.warn('Not tested, because it is not installed: biboumi, ngircd');

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('the gateways are installed (WAYSTATE_REQUIRE_ALL)', () => {
  expect(has).toEqual({ slidge: true, irc: true });
});

/** Runs a program until the test ends, and shows its output if that fails. */
function start({ onTestFinished }: TestContext, file: string, args: string[], env = {}): () => string {
  const child = spawn(file, args, { env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'pipe'] });
  const ended = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  onTestFinished(async ({ task }) => {
    child.kill('SIGKILL');
    await ended;
    if (task.result?.state === 'fail') console.error(output);
  });
  return () => output;
}

const portOf = (address = ''): string => address.split(':').at(-1) ?? '';

// The programs mostly wait for each other, so all tests run side by side.
describe.concurrent.each([1, 2])('with %i workers', { timeout: 90_000 }, (workers) => {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-gateways-'));
  const config = join(folder, 'waystate.json');
  let server: ServerProcess;
  let addresses: Facts;

  /** Saves a gateway's file of the guide, with this server's port and folder. */
  function save(name: string, text: string): string {
    const own = text.replace('5347', portOf(addresses['component'])).replace(/\/var\/lib\/\w+/, folder);
    writeFileSync(join(folder, name), own);
    return join(folder, name);
  }

  async function logIn({ onTestFinished }: TestContext, name: string, resource: string) {
    const connection = await Connection.open(addresses['c2s'], 'plain');
    onTestFinished(() => connection.drop());
    await connection.logIn(name, password, resource);
    const read: Element[] = [];
    let last = 0;
    /** The first stanza, read earlier or later, that has all these texts. */
    async function reads(...texts: string[]): Promise<Element> {
      const fits = (stanza: Element): boolean => texts.every((text) => String(stanza).includes(text));
      while (!read.some(fits)) read.push(await connection.element());
      return read.find(fits)!;
    }
    function ask(type: string, payload: string, to?: string): Promise<Element> {
      const id = `id="ask-${(last += 1)}"`;
      connection.send(`<iq type="${type}" ${id} ${to ? `to="${to}"` : ''}>${payload}</iq>`);
      return reads('<iq', id);
    }
    const finds = (domain: string) =>
      vi.waitFor(async () => {
        expect((await ask('get', `<query xmlns="${NS.discoInfo}"/>`, domain)).attrs.type).toBe('result');
      }, patience);
    return { read, reads, ask, finds, send: (xml: string) => connection.send(xml) };
  }

  beforeAll(async () => {
    const data = join(folder, 'data');
    const settings = {
      ...parse(gateways),
      transferProxy: { ...parse(proxy).transferProxy, port: 0, address: '127.0.0.1' },
      ports: { c2s: 0, c2sTls: false, http: 0, https: false, component: 0 },
      host: '127.0.0.1',
      inspector: { port: false },
      insecurePlain: true,
      monitors: true,
      workers,
      data,
    };
    for (const name of ['irc.secret', 'chat.secret']) writeFileSync(join(folder, name), secret, { mode: 0o600 });
    writeFileSync(config, JSON.stringify(settings));
    await createAccounts(data, ['juliet@localhost', 'romeo@localhost']);
    server = spawnServer(['--config', config]);
    addresses = await server.addresses;
  }, 60_000);

  afterAll(async () => {
    const code = await server.stop();
    rmSync(folder, { recursive: true });
    expect([code, server.log.filter(({ level }) => level === 'error' || level === 'fatal')]).toEqual([0, []]);
  }, 60_000);

  // With two workers, Juliet and Romeo have different homes, and only one of them has that of the components.
  test.runIf(has.slidge)(
    'Slidge fills rosters and bookmarks, and shows what is written in the other app',
    async (context) => {
      const args = ['-m', 'slidge', '--legacy-module', 'toy_network', '--config', save('slidge.ini', slidgeFile)];
      const env = { PYTHONPATH: programs, PYTHONDONTWRITEBYTECODE: '1' };
      const output = start(context, python, args, env);
      const contact = 'romeo@chat.localhost';
      for (const name of ['juliet', 'romeo']) {
        const desk = await logIn(context, name, 'desk');
        await desk.finds('chat.localhost');
        await desk.ask('get', `<query xmlns="${NS.roster}"/>`);
        await desk.ask('set', `<enable xmlns="${NS.carbons}"/>`);
        desk.send('<presence/>');
        const registration = `<query xmlns="${NS.register}"><username>u</username><password>p</password></query>`;
        expect((await desk.ask('set', registration, 'chat.localhost')).attrs.type).toBe('result');
        await desk.reads(`<item jid="${contact}" name="Romeo" subscription="both">`);
        await desk.reads('<presence', `from="${contact}/`);
        await vi.waitFor(async () => {
          const items = `<pubsub xmlns="${NS.pubsub}"><items node="${NS.bookmarks}"/></pubsub>`;
          expect(String(await desk.ask('get', items))).toContain('id="feast@chat.localhost"');
        }, patience);

        desk.send(`<message to="${contact}" type="chat" id="m"><body>Good night</body></message>`);
        await desk.reads('You said: Good night');
        await desk.reads(`<sent xmlns="${NS.carbons}"`, `to="${contact}"`, 'Written in the other app');
        const url = (await desk.reads('rose.txt')).getChild('x', NS.outOfBand)?.getChildText('url') ?? '';
        expect(await (await fetch(url)).text()).toBe('a rose');
        const phone = await logIn(context, name, 'phone');
        await phone.ask('set', `<query xmlns="${NS.archive}"/>`);
        expect(phone.read.filter((each) => String(each).includes('Written in the other app'))).toHaveLength(1);
      }
      expect(output()).not.toMatch(/privilege|Traceback/i);
      const { stdout } = await promisify(execFile)(process.execPath, [
        main,
        'admin',
        'server',
        'audit',
        '--json',
        '--config',
        config,
      ]);
      const change = { by: 'chat.localhost', action: 'privileged-roster-set' };
      expect(JSON.parse(stdout).items).toEqual(
        expect.arrayContaining([
          expect.objectContaining({ ...change, targets: ['juliet@localhost', contact] }),
          expect.objectContaining({ ...change, targets: ['romeo@localhost', contact] }),
          expect.objectContaining({ ...change, action: 'privileged-iq' }),
        ]),
      );
    },
  );

  test.runIf(has.irc)('biboumi joins a channel of ngIRCd, and its user is told that she has left', async (context) => {
    const port = await freePort();
    const options = '[Options]\nDNS = no\nIdent = no\nPAM = no\n[Limits]\nMaxPenaltyTime = 0';
    const settings = `[Global]\nName = irc.test\nInfo = test\nListen = 127.0.0.1\nPorts = ${port}\n${options}\n`;
    const log = start(context, ngircd, ['--nodaemon', '--config', save('ngircd.conf', settings)]);
    start(context, biboumi, [save('biboumi.cfg', biboumiFile)]);
    await vi.waitFor(() => expect(log()).toContain('Now listening'), patience);
    const irc = connect(port, '127.0.0.1').setEncoding('utf8');
    context.onTestFinished(() => void irc.destroy());
    let lines = '';
    irc.on('data', (text) => (lines += text)).on('error', () => {});
    const hears = (text: RegExp) => vi.waitFor(() => expect(lines).toMatch(text), patience);
    irc.write('NICK tybalt\r\nUSER tybalt 0 * :Tybalt\r\nJOIN #verona\r\n');
    await hears(/JOIN :#verona/);

    const [network, room] = ['127.0.0.1@irc.localhost', '#verona%127.0.0.1@irc.localhost'];
    for (const name of ['juliet', 'romeo']) {
      const desk = await logIn(context, name, 'irc');
      await desk.finds('irc.localhost');
      const command = (rest: string) =>
        desk.ask('set', `<command xmlns="${NS.commands}" node="configure" ${rest}`, network);
      const session = (await command('action="execute"/>')).getChild('command')?.attrs['sessionid'];
      const fields = `<field var="ports"><value>${port}</value></field><field var="tls_ports"/>`;
      const unthrottled = '<field var="throttle_limit"><value>-1</value></field>';
      const form = `<x xmlns="${NS.dataForms}" type="submit">${fields}${unthrottled}</x>`;
      expect(String(await command(`sessionid="${session}" action="complete">${form}</command>`))).toContain(
        'completed',
      );

      desk.send(`<presence to="${room}/${name}"><x xmlns="${NS.muc}"/></presence>`);
      await desk.reads(`from="${room}/${name}"`, 'code="110"');
      desk.send(`<message to="${room}" type="groupchat"><body>Peace</body></message>`);
      await hears(new RegExp(`:${name}!.* PRIVMSG #verona :Peace`));
      irc.write(`PRIVMSG #verona :I hate the word\r\nPRIVMSG ${name} :Turn and draw\r\n`);
      await desk.reads(`from="${room}/tybalt"`, 'I hate the word');
      await desk.reads('type="chat"', 'Turn and draw');
      desk.send('</stream:stream>');
      expect(String(await desk.reads(`from="${room}/${name}"`, 'type="unavailable"'))).not.toContain('code="333"');
    }
  });

  test.runIf(has.slidge)('one slixmpp sends a file to another through the proxy', async () => {
    const args = [join(programs, 'transfer.py'), portOf(addresses['c2s']), password, '3000000'];
    const { sent, received } = JSON.parse((await promisify(execFile)(python, args)).stdout);
    expect(received).toBe(sent);
    const ended = { account: 'juliet@localhost', bytes: 3_000_000, ending: 'complete' };
    await vi.waitFor(() => expect(server.log).toContainEqual(expect.objectContaining(ended)), patience);
  });
});
