/** The link with which a user sets a new password, over real HTTP. @module */
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { operationNodePrefix } from '../../../../src/core/application/operation.ts';
import { fieldIn, gistOf, gists, serve, settings, submit, temporaryFolder } from './visiting.ts';

test('a link sets a password once, ends the old sessions, and is in neither the store nor the log', async () => {
  const data = temporaryFolder();
  const { log, logIn, passwordLink } = await serve({ data });
  const url = await passwordLink('Juliet@localhost');
  expect([await gistOf(url), await gistOf(url)]).toEqual([gists.choose, gists.choose]);
  expect(await submit(url, '', '1')).toContain('422 password: This password is too short');
  expect(await submit(url, '', 'one', 'other')).toContain('422 password: The two passwords differ');
  const phone = await logIn('juliet');

  const answers = await Promise.all(['the first', 'the second'].map((password) => submit(url, '', password)));
  expect(answers.toSorted()).toEqual([gists.changed, gists.noLink]);
  expect(String(await phone.until((element) => element.name.endsWith('error')))).toContain('<reset');
  await expect(logIn('juliet')).rejects.toThrow('not-authorized');
  await logIn('juliet', answers[0] === gists.changed ? 'the first' : 'the second');
  expect(await gistOf(url)).toBe(gists.noLink);

  const stored = readdirSync(data).filter((name) => name.startsWith('waystate.db'));
  const kept = [JSON.stringify(log.lines), ...stored.map((name) => readFileSync(join(data, name), 'latin1'))].join();
  expect([kept.includes('urn:waystate:password-link'), kept.includes(url.slice(-32))]).toEqual([true, false]);
});

test('a link ends with the next one, a new password, the account, and its time', async () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const { server, passwordLink } = await serve();
  const { accounts } = server;
  const endings = [
    () => passwordLink(),
    () => accounts.setPassword('juliet', 'secret'),
    () => accounts.remove('juliet').then(() => accounts.create('juliet', 'secret')),
    () => vi.setSystemTime(Date.now() + 86_400_000),
    () => accounts.disable('juliet'),
  ];
  for (const end of endings) {
    const url = await passwordLink();
    expect(await gistOf(url)).toBe(gists.choose);
    await end();
    expect(await submit(url, '', 'stolen')).toBe(gists.noLink);
  }
  await expect(passwordLink()).rejects.toMatchObject({ condition: 'not-allowed' });
  await expect(passwordLink('nobody')).rejects.toMatchObject({ condition: 'item-not-found' });
});

test('an administrator gets a link in her client, and a trace does not have it', async () => {
  const directory = temporaryFolder();
  const { server, logIn } = await serve({ admins: ['juliet@localhost'], record: { directory, bodies: true } });
  const juliet = await logIn('juliet');
  const node = `${operationNodePrefix}accounts.passwordLink`;
  const start = `<command xmlns="http://jabber.org/protocol/commands" node="${node}"`;
  const { sessionid } = (await juliet.must('set', `${start}/>`, 'localhost'))!.attrs;
  const form = '<x xmlns="jabber:x:data" type="submit"><field var="account"><value>juliet</value></field></x>';
  const result = await juliet.must('set', `${start} sessionid="${sessionid}">${form}</command>`, 'localhost');
  const url = fieldIn(result!, 'url');
  expect(await gistOf(url)).toBe(gists.choose);
  await juliet.appear(`<presence/><message to="juliet@localhost"><body>${url}</body></message>`);
  await server.stop();
  const trace = readFileSync(join(directory, readdirSync(directory)[0]!), 'utf8');
  expect([trace.includes(`${url.slice(0, -32)}redacted`), trace.includes(url.slice(-32))]).toEqual([true, false]);
});

test('a link is for one account, whatever its name', async () => {
  const { server, logIn, passwordLink } = await serve();
  await Promise.all(['..', 'ро%2f?#'].map((name) => server.accounts.create(name, 'secret')));
  const [own, dots, odd] = [await passwordLink(), await passwordLink('..'), await passwordLink('ро%2f?#')];
  expect(await submit(own.slice(0, -32) + dots.slice(-32), '', 'stolen')).toBe(gists.noLink);
  expect([await submit(dots, 'juliet', 'a new one'), await submit(odd, '', 'a new one')]).toEqual([
    gists.changed,
    gists.changed,
  ]);
  await Promise.all([logIn('..', 'a new one'), logIn('ро%2f?#', 'a new one'), logIn('juliet')]);
});

test('there is no link without an HTTP port, and with ldap not even an earlier one', async () => {
  const closed = await serve({ ports: { ...settings.ports, http: false } });
  await expect(closed.passwordLink()).rejects.toThrow("Browsers can't reach this server");
  expect(await closed.admin.invitations.create()).not.toHaveProperty('url');

  const data = temporaryFolder();
  const before = await serve({ data });
  const paths = [await before.passwordLink(), await before.invite()].map((url) => new URL(url).pathname);
  await before.server.stop();
  const directory = createServer((socket) => socket.destroy());
  await once(directory.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void directory.close());
  const ldap = { url: `ldaps://127.0.0.1:${(directory.address() as AddressInfo).port}`, base: 'dc=example' };
  const { server, admin, passwordLink } = await serve({ data, ldap });
  for (const call of [passwordLink, () => admin.invitations.create()])
    await expect(call()).rejects.toMatchObject({
      condition: 'not-allowed',
      message: expect.stringContaining('ldap') as string,
    });
  const pages = await Promise.all(paths.map((path) => gistOf(`http://${server.addresses.http}${path}`)));
  expect(pages).toEqual([gists.noLink, gists.noInvitation]);
});
