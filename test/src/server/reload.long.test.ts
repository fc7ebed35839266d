/** SIGHUP and the configuration file, on a real server. Not here: with workers (test/src/cluster/workers). @module */
import { EventEmitter } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { loadConfig, type Config } from '../../../src/config/config.ts';
import { createLog } from '../../../src/server/logging/log.ts';
import { serve } from '../../../src/cli/commands/serve.ts';
import type { Addresses } from '../../../src/server/running-server.ts';
import { startServer } from '../../../src/server/start.ts';
import { Connection } from '../../support/world/connection.ts';

const ports = { c2s: 0, c2sTls: false, http: false, https: false };
const base = { memory: true, openRegistration: true, insecurePlain: true, ports, inspector: { enabled: false } };

async function serving(settings: object) {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-reload-'));
  const file = join(folder, 'config.json');
  const save = (keys: object | string): void =>
    writeFileSync(file, typeof keys === 'string' ? keys : JSON.stringify({ ...base, ...keys }));
  const readConfig = (): Config => loadConfig({ file, options: {}, flags: new Map() });
  const lines: string[] = [];
  const destination = { write: (line: string) => void lines.push(String(JSON.parse(line).msg)) };
  const log = createLog({ level: 'info', plain: false, destination });
  const signals = new EventEmitter();
  const { promise: addresses, resolve: announce } = Promise.withResolvers<Addresses>();
  const clients: Connection[] = [];
  save(settings);
  const ended = serve(readConfig(), { startServer, log, readConfig, announce, signals, exit: () => {} });
  onTestFinished(async () => {
    for (const client of clients) client.drop();
    signals.emit('SIGTERM', 'SIGTERM');
    await ended;
    rmSync(folder, { recursive: true });
  });
  const { c2s } = await addresses;
  return {
    log,
    lines,
    /** @returns what the log says of it */
    async reload(keys: object | string, last = 'certificates read again'): Promise<string> {
      save(keys);
      lines.length = 0;
      signals.emit('SIGHUP');
      await expect.poll(() => lines.join('\n'), { timeout: 20_000 }).toContain(last);
      return lines.join('\n');
    },
    async user(name: string): Promise<Connection> {
      const [stranger, client] = [await Connection.open(c2s, 'plain'), await Connection.open(c2s, 'plain')];
      clients.push(stranger, client);
      await stranger.register(name, 'secret');
      await client.logIn(name, 'secret');
      return client;
    },
  };
}

async function mayAdminister(client: Connection): Promise<boolean> {
  const node = 'http://jabber.org/protocol/admin#get-online-users-num';
  const command = `<command xmlns="http://jabber.org/protocol/commands" node="${node}"/>`;
  return (await client.ask(`<iq id="c" type="set" to="localhost">${command}</iq>`)).attrs['type'] === 'result';
}

test('administrators gain and lose their rights in open sessions', async () => {
  const { reload, user } = await serving({});
  const both = [await user('juliet'), await user('nurse')];
  const rights = (): Promise<boolean[]> => Promise.all(both.map(mayAdminister));
  expect(await rights()).toEqual([false, false]);
  expect(await reload({ admins: ['juliet@localhost'] })).toContain('applied: admins');
  expect(await rights()).toEqual([true, false]);
  await reload({ admins: ['Nurse@localhost'] });
  expect(await rights()).toEqual([false, true]);
  await reload({});
  expect(await rights()).toEqual([false, false]);
});

test('keys that need a restart are named each time, and the others applied', async () => {
  const { reload, user } = await serving({});
  const juliet = await user('juliet');
  const keys = { limits: { maxDepth: 10 }, store: { synchronous: 'normal' }, contacts: { abuse: ['mailto:a@b.test'] } };
  expect(await reload(keys)).toMatch(/applied: contacts.abuse\n.*need a restart: store.synchronous, limits.maxDepth\n/);
  const info = '<iq id="i" type="get" to="localhost"><query xmlns="http://jabber.org/protocol/disco#info"/></iq>';
  expect(String(await juliet.ask(info))).toContain('mailto:a@b.test');
  expect(await reload(keys)).toMatch(/nothing to apply\n.*need a restart: store.synchronous, limits.maxDepth\n/);
});

test('groups in the configuration come and go', async () => {
  const { reload, user } = await serving({});
  const [juliet] = [await user('juliet'), await user('nurse')];
  await juliet.ask('<iq id="r" type="get"><query xmlns="jabber:iq:roster"/></iq>');
  await reload({ groups: { Capulets: ['@all'] } });
  expect(String(await juliet.element())).toContain('<item jid="nurse@localhost" subscription="both">');
  await reload({});
  expect(String(await juliet.element())).toContain('<item jid="nurse@localhost" subscription="remove"');
});

test('a broken file is reported with its line, and changes nothing', async () => {
  const { reload, user } = await serving({});
  const juliet = await user('juliet');
  await reload({ admins: ['juliet@localhost'] });
  expect(await reload('{\n"admns": [] }')).toMatch(/stays as it is: .*config.json:2: admns is not a key/);
  expect(await mayAdminister(juliet)).toBe(true);
});

test('administrators of a changed domain get no rights before the restart', async () => {
  const { reload } = await serving({});
  const keys = { domain: 'verona.test', host: '127.0.0.1', admins: ['prince@verona.test'] };
  expect(await reload(keys)).toMatch(/nothing to apply\n.*need a restart: domain, .*admins/);
});

test('the level of the log changes', async () => {
  const { reload, log, lines } = await serving({});
  await reload({ logLevel: 'debug' });
  log.debug({}, 'a detail');
  expect(lines).toContain('a detail');
});
