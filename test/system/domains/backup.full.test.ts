/** Backups of a server with several domains, and a domain that moves out by one. @module */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { waystate } from '../../src/cli/command-line.ts';
import { spawnServer } from '../../src/cli/server-process.ts';
import { withPostgres } from '../../src/stores/postgres/suite.ts';
import { Connection } from '../../support/world/connection.ts';
import { chat, club, guests, main, next, ping, request, type Hosted, type Settings } from './hosted.ts';
import { command, hostedForTest, outputOf } from './operator.ts';

const [juliet, ann] = [`juliet@${main}`, `ann@${club}`];
const timeout = 180_000;

/** Leaves a message for each of the two, and a file of Ann's.
 *  @returns the file's path */
async function fill(server: Hosted): Promise<string> {
  await server.register(juliet, ann, `bob@${club}`);
  const bob = await server.logIn(`bob@${club}`);
  bob.send(chat(juliet, 'for-juliet') + chat(ann, 'for-ann'));
  await ping(bob, main);
  const wish = '<request xmlns="urn:xmpp:http:upload:0" filename="a.txt" size="5"/>';
  const put = (await request(bob, 'get', wish, `upload.${club}`)).at(-1)?.getChild('slot')?.getChild('put');
  const url = new URL(String(put?.attrs['url']));
  const headers = { authorization: put?.getChildText('header') ?? '' };
  expect((await fetch(url, { method: 'PUT', headers, body: 'hello' })).status).toBe(201);
  bob.drop();
  return url.pathname;
}

const download = async (address: string | undefined, path: string): Promise<string> =>
  (await fetch(`http://${address}${path}`)).text();

async function expectMessage(client: Connection, text: string): Promise<void> {
  client.send('<presence/>');
  expect((await next(client, text)).attrs['from']).toBe(`bob@${club}/here`);
}

/** @param settings those of the server that is backed up, and of the one that takes the backup
 *  @param alone further keys of the club's own server */
async function backUpAndRestore([before, after]: readonly Settings[], alone: object = {}): Promise<void> {
  const server = await hostedForTest(before);
  const path = await fill(server);
  const backup = join(server.folder, 'backup');
  expect((await outputOf(command(server, 'store', 'backup', backup))).split('\n')).toHaveLength(3);
  expect((await command(server, 'store', 'restore', backup)).stderr).toContain('Stop it before you restore');

  const second = await hostedForTest(after);
  await second.process.stop();
  await outputOf(command(second, 'store', 'restore', backup));
  await second.start(after);
  await expectMessage(await second.logIn(juliet), 'for-juliet');
  await expectMessage(await second.logIn(ann), 'for-ann');
  expect(await download(second.addresses['http'], path)).toBe('hello');

  const ports = { c2s: 0, c2sTls: false, http: 0, https: false };
  const keys = { domain: club, data: 'own', host: '127.0.0.1', ports, s2s: { enabled: false }, insecurePlain: true };
  const file = join(server.folder, server.write('club.json', JSON.stringify({ ...keys, ...alone })));
  await outputOf(waystate(['store', 'restore', backup, '--config', file]));
  expect(existsSync(join(server.folder, 'own/domains'))).toBe(false);
  const own = spawnServer(['--config', file]);
  try {
    const addresses = await own.addresses;
    const client = await Connection.open(addresses['c2s'], 'plain', club);
    onTestFinished(() => client.drop());
    await client.logIn('ann', 'secret');
    await expectMessage(client, 'for-ann');
    expect(await download(addresses['http'], path)).toBe('hello');
    expect(JSON.stringify(own.log)).not.toContain(main);
  } finally {
    await own.stop('SIGKILL');
  }
}

test('domains: one backup restores all, and a server of its own takes one of them', { timeout }, () =>
  backUpAndRestore([{}, {}]),
);

withPostgres('domains: a backup of a database for each', (cluster) => {
  async function inDatabases(prefix: string): Promise<Settings> {
    const store = async (name: string) => ({ store: await cluster.database(`${prefix}_${name}`) });
    return { ...(await store('main')), domains: { [club]: await store('club'), [guests]: await store('guests') } };
  }

  test('restores all, and a server of its own takes one of them', { timeout }, async () =>
    backUpAndRestore([await inDatabases('old'), await inDatabases('new')], { store: await cluster.database('own') }),
  );
});

test(
  "domains: a restore gives no domain another's data, and changes none unless all are good",
  { timeout },
  async () => {
    const server = await hostedForTest();
    await server.register(juliet, ann);
    await server.process.stop();
    const [whole = '', ofClub = '', data = '', fresh = ''] = ['whole', 'club', 'data', 'fresh'].map((name) =>
      join(server.folder, name),
    );
    const restore = (...args: readonly string[]) => command(server, 'store', 'restore', ...args);
    await outputOf(waystate(['store', 'backup', whole, '--data', data]));
    await outputOf(command(server, 'store', 'backup', ofClub, '--domain', club));

    expect((await restore(ofClub, '--domain', main)).stderr).toContain(`The backup has ${club}, and not ${main}.`);
    expect(await outputOf(restore(ofClub))).toContain(`to ${join(data, 'domains', club)}.`);
    await outputOf(waystate(['store', 'restore', whole, '--data', fresh]));
    expect(await outputOf(waystate(['account', 'list', '--domain', club, '--data', fresh]))).toBe(ann);

    writeFileSync(join(whole, 'domains', guests, 'secret'), 'damaged');
    expect(await restore(whole)).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining('Nothing was changed') as string,
    });

    server.write('waystate.json', JSON.stringify({ domain: main, domains: { [guests]: {}, 'new.test': {} } }));
    expect((await restore(whole)).stderr).toContain(`${club} is not configured`);
    rmSync(whole, { recursive: true });
    const { code, stderr } = await command(server, 'store', 'backup', whole);
    expect([code, stderr]).toEqual([
      0,
      expect.stringMatching(/new\.test is not in the backup.*\n.*club\.test is not conf/),
    ]);
  },
);
