/** Invitations and password links end with the authority of the account or token that has made them. @module */
import { hash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { ApiTokens } from '../../../src/console/api-tokens.ts';
import { credentialsFrom } from '../../../src/core/store/keys.ts';
import { operationNodePrefix } from '../../../src/core/application/operation.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { deriveCredentials } from '../../../src/runtime/sasl/credentials.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { moveDomain } from '../../../src/stores/sqlite/move.ts';
import { fakeDirectory } from '../server/logins/fake-directory.ts';
import { stranger as newcomer } from '../server/logins/served.ts';
import { gists, submit, temporaryFolder, visit } from '../server/pages/visiting.ts';
import { changes, command, type Started } from './changes.ts';
import { admins, withConsole, type Client } from './client.ts';

const ports = { c2s: 0, c2sTls: 0, http: 0, https: false } as const;

/** The paths of an invitation, and of a password link for an account that is made for it. */
async function linksBy(client: Client, name: string): Promise<string[]> {
  await client.call('accounts.add', { account: name });
  const invitation = await client.call('invitations.create', { name: `${name}.guest` });
  return [invitation, await client.call('accounts.passwordLink', { account: name })].map(({ text }) => pathIn(text));
}

const pathIn = (text: string): string =>
  /\/password\/[\w-]+\/\w+/.exec(text)?.[0] ?? `/invite/${/preauth=(\w+)/.exec(text)![1]}`;
const urlOf = ({ server }: Started, path: string): string => `http://${server.addresses.http}${path}`;

/** The distinct statuses of the pages. */
const statusesOf = async (started: Started, paths: readonly string[]) => [
  ...new Set(await Promise.all(paths.map(async (path) => (await visit(urlOf(started, path))).status))),
];

test.each(Object.entries(changes))("an administrator's links, and only hers, end when %s", async (_, change) => {
  const started = await withConsole({ ports });
  const { server, stranger, online } = started;
  const [juliet, client] = [await stranger.logIn('juliet'), await online('juliet')];
  const hers = [
    ...(await linksBy(juliet, 'session')),
    ...(await linksBy(await juliet.createToken('hers'), 'token')),
    pathIn(await command(client, `${NS.invite}#create-account`, 'username', 'paris')),
    pathIn(await command(client, `${operationNodePrefix}accounts.passwordLink`, 'account', 'nurse')),
  ];
  const others = [
    ...(await linksBy(await stranger.logIn('nurse'), 'colleague')),
    ...(await linksBy(await stranger.openLink(server.console), 'operator')),
  ];
  expect(await statusesOf(started, hers)).toEqual([200]);
  await change(started);
  others.push(...(await linksBy(await stranger.logIn('juliet'), 'later')));
  expect([await statusesOf(started, hers), await statusesOf(started, others)]).toEqual([[404], [200]]);
  expect(await submit(urlOf(started, hers.at(-1)!), 'nurse', 'taken over')).toBe(gists.noLink);
  const { items } = await server.admin.invitations.list();
  expect(items.map(({ name }) => name).sort()).toEqual(['colleague.guest', 'later.guest', 'operator.guest']);
  expect(await submit((await server.admin.invitations.create({})).url!, 'paris')).toBe(gists.created);
});

test("a token's links end with it, also for a client that has presented one, and if its name is reused", async () => {
  const started = await withConsole({ ports }, []);
  const { server, stranger } = started;
  const operator = await stranger.openLink(server.console);
  const links = await linksBy(await operator.createToken('shop'), 'paris');
  const guest = await newcomer(server.addresses.c2sTls!);
  expect(await guest.preauth(`preauth=${links[0]!.slice(-32)}`)).toBe('result');
  await server.admin.tokens.revoke({ id: (await server.admin.tokens.list()).items[0]!.id });
  await operator.createToken('shop');
  expect([await guest.register('paris.guest'), await statusesOf(started, links)]).toEqual(['item-not-found', [404]]);
});

test('links outlast a restart and a new domain, but not a start without their administrator', async () => {
  const data = temporaryFolder();
  const first = await withConsole({ ports, data });
  const hers = await linksBy(await first.stranger.logIn('juliet'), 'paris');
  const others = await linksBy(await first.stranger.logIn('nurse'), 'peter');
  await first.server.stop();
  moveDomain({ directory: data }, 'localhost', 'verona.test', false);
  const moved = { ports, data, domain: 'verona.test', s2s: { enabled: false } };
  const second = await withConsole({ ...moved, admins: ['nurse@verona.test'] }, []);
  await second.server.reload({ admins: ['nurse@verona.test', 'juliet@verona.test'] });
  expect([await statusesOf(second, hers), await statusesOf(second, others)]).toEqual([[404], [200]]);
});

test("a user's invitations need the key invitations.users, and ended ones don't count against her limit", async () => {
  const store = memoryStore();
  const first = await withConsole({ ports, store, invitations: { users: 'accounts' } });
  const request = `<command xmlns="${NS.commands}" node="${NS.invite}#invite"/>`;
  const invite = async (count: number): Promise<string[]> => {
    const [romeo, paths] = [await first.online('romeo'), [] as string[]];
    while (paths.length < count)
      paths.push(pathIn(String(await romeo.ask(`<iq id="i" type="set" to="localhost">${request}</iq>`))));
    return paths;
  };
  await invite(20);
  await first.server.accounts.setPassword('romeo', 'secret');
  const links = await invite(1);
  expect(await statusesOf(first, links)).toEqual([200]);
  await first.server.stop();
  const second = await withConsole({ ports, store, invitations: { users: 'contacts' } }, []);
  expect(await statusesOf(second, links)).toEqual([404]);
});

describe('with a directory', () => {
  const search = () => ({ entries: [['uid=juliet,o=people', { uid: ['juliet'] }] as const] });
  const directory = async () => ({ url: await fakeDirectory({ search }), startTls: false, base: 'o=people' });

  test("a removed administrator's sessions and tokens end, also if her name returns", async () => {
    const { server, stranger } = await withConsole({ ldap: await directory() }, []);
    const juliet = await stranger.logIn('juliet');
    const token = await juliet.createToken('hers');
    await server.accounts.disable('juliet');
    await server.accounts.remove('juliet');
    expect(await token.who()).toBe(401);
    const later = await stranger.logIn('juliet');
    expect([await juliet.who(), await token.who(), await later.who()]).toEqual([401, 401, 'juliet@localhost']);
  });

  test('tokens of an earlier release work until their account is removed', async () => {
    const store = memoryStore();
    const fingerprintOf = (text: string) => hash('sha256', text, 'base64url').slice(0, 16);
    const keys = await deriveCredentials('secret', 4096);
    const [juliet, nurse, gone] = [...admins, 'gone@localhost'] as [BareJid, BareJid, BareJid];
    await store.perform({ op: 'account.create', account: juliet, credentials: credentialsFrom({}) });
    await store.perform({ op: 'account.create', account: nurse, credentials: keys });
    const tokens: string[] = [];
    for (const account of [juliet, nurse, gone]) {
      const password = account === nurse ? fingerprintOf(keys['SCRAM-SHA-1'].storedKey) : '';
      const grant = { account, password, lockout: fingerprintOf('') };
      tokens.push((await new ApiTokens(store, 'localhost').create({ name: 'old', by: account, grant })).token);
    }
    const { server, stranger } = await withConsole({ store, ldap: await directory(), admins: [...admins, gone] }, []);
    const who = () => Promise.all(tokens.map((token) => stranger.with({ authorization: `Bearer ${token}` }).who()));
    expect(await who()).toEqual(['token old', 'token old', 401]);
    await server.accounts.remove('juliet');
    expect(await who()).toEqual([401, 'token old', 401]);
  });
});
