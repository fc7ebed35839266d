/** Groups of the configuration file, and of a file of their own that changes while the server runs, over a real socket.
 *  @module */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { GroupsKeeper, groupsIn } from '../../../../src/server/shared-groups/groups.ts';
import type { RunningServer } from '../../../../src/server/running-server.ts';
import { startServer } from '../../../../src/server/start.ts';
import type { Groups } from '../../../../src/core/state/groups.ts';
import { deriveCredentials } from '../../../../src/runtime/sasl/credentials.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { KeptLog } from '../../runtime/running.ts';
import { Connection } from '../../../support/world/connection.ts';
import { quiet, settingsOf } from '../../../support/world/sockets.ts';

let directory: string;
let file: string;
let server: RunningServer | undefined;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'waystate-groups-'));
  file = join(directory, 'groups.json');
});
afterEach(async () => {
  await server?.stop();
  server = undefined;
  await rm(directory, { recursive: true });
});

test('colleagues are pushed when the file has changed, and a new one when it registers', async () => {
  await writeFile(file, '{}');
  server = await startServer(settingsOf(['c2sTls'], { memory: true, openRegistration: true, groups: file }), {
    log: quiet,
  });
  const open = (): Promise<Connection> => Connection.open(server?.addresses.c2sTls, 'tls');
  const register = async (name: string): Promise<void> => {
    const connection = await open();
    await connection.register(name, 'secret');
    connection.drop();
  };
  await register('juliet');
  await register('nurse');
  const juliet = await open();
  await juliet.logIn('juliet', 'secret', 'balcony');
  expect(String(await juliet.ask('<iq id="r" type="get"><query xmlns="jabber:iq:roster"/></iq>'))).not.toContain(
    '<item',
  );
  await writeFile(file, '{ "Capulets": ["@all"] } // all of them');
  await server.readGroups?.();
  expect(String(await juliet.element())).toContain(
    '<item jid="nurse@localhost" subscription="both"><group>Capulets</group></item>',
  );
  await register('tybalt');
  expect(String(await juliet.element())).toContain('<item jid="tybalt@localhost" subscription="both">');
  juliet.drop();
});

test("a server does not start with groups that it can't read", async () => {
  await writeFile(file, '{ "Capulets": ["juliet"] }');
  await expect(startServer(settingsOf(['c2sTls'], { memory: true, groups: file }), { log: quiet })).rejects.toThrow(
    'Capulets[0] is "juliet"; it must be an account such as juliet@example.org or @all.',
  );
  expect(() => groupsIn('{ "Capulets": "@all" }', 'groups.json')).toThrow('groups.json:1: Capulets is "@all"; it');
  expect(() => groupsIn('{ "A": ["@all",\n"@all"] }', 'g.json')).toThrow(
    'g.json:2: A[1] is "@all", which the list has',
  );
});

test('a file that goes bad leaves the groups as they are, and is told of once', async () => {
  const log = new KeptLog();
  const seen: Groups[] = [];
  const keeper = new GroupsKeeper({ groups: file, domain: 'localhost' }, log, (groups) => seen.push(groups));
  await writeFile(file, '{ "Capulets": ["Juliet@localhost", "romeo@mantua.test"] }');
  await keeper.read();
  await writeFile(file, '{ "Capulets": ');
  await keeper.look();
  await rm(file);
  await keeper.look();
  await keeper.look();
  expect(seen).toEqual([{ Capulets: ['juliet@localhost', 'romeo@mantua.test'] }]);
  expect(log.lines.filter(({ level }) => level !== 'info').map(({ sentence }) => sentence)).toEqual([
    expect.stringContaining('not romeo@mantua.test'),
    expect.stringContaining('is not valid JSON'),
    expect.stringContaining('ENOENT'),
  ]);
});

test('a member without an account is named with its group', async () => {
  const log = new KeptLog();
  const store = memoryStore();
  const account = 'juliet@localhost' as BareJid;
  await store.perform({ op: 'account.create', account, credentials: await deriveCredentials('secret', 4_096) });
  const groups = { Capulets: ['Juliet@localhost', 'nruse@localhost'], All: ['@all'] };
  await new GroupsKeeper({ groups, domain: 'localhost' }, log, () => {}, store).read();
  expect(log.lines.filter(({ level }) => level === 'warn').map(({ sentence }) => sentence)).toEqual([
    'these members of groups have no account: nruse@localhost (Capulets)',
  ]);
});
