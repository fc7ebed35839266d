/** Accounts and contacts that backend code manages, judged by what their users read. @module */
import { expect, test } from 'vitest';
import { drain, embedded, until } from './embedded.ts';

test('an account is created, changed, disabled and removed', async () => {
  const { server, connect, logged } = await embedded();
  const { accounts } = server;
  const logIn = async (password: string) => {
    const client = await connect();
    return client.logIn('juliet', password).then(() => client);
  };
  const removed = new Promise((resolve) => server.on('accountRemoved', resolve));
  expect([await accounts.create('Juliet', 'one'), await accounts.create('juliet', 'two')]).toEqual([true, false]);
  const first = await logIn('one');
  expect(await accounts.setPassword('juliet', 'two')).toBe(true);
  await until(first, '<reset');
  const second = await logIn('two');
  await accounts.disable('juliet');
  await until(second, 'disabled');
  await expect(logIn('two')).rejects.toThrow('account-disabled');
  await accounts.enable('juliet');
  const third = await logIn('two');
  expect(await accounts.remove('juliet@localhost')).toBe(true);
  await until(third, 'not-authorized');
  expect([await removed, await accounts.exists('juliet')]).toEqual(['juliet@localhost', false]);
  expect([await accounts.remove('juliet'), await accounts.setPassword('juliet', 'x')]).toEqual([false, false]);
  expect(logged('info').filter((line) => line === 'administrative action')).toHaveLength(5);
});

test('malformed names and unusable passwords are refused', async () => {
  const { accounts } = (await embedded()).server;
  for (const name of ['', 'a b', 'juliet/phone', 'juliet@localhost/phone', 'juliet@verona.test', undefined])
    await expect(accounts.create(name as string)).rejects.toThrow(TypeError);
  await expect(accounts.create('juliet', '')).rejects.toThrow(RangeError);
  expect(await accounts.list()).toEqual([]);
});

test('who is online', async () => {
  const { server, online } = await embedded();
  const [romeo] = [await online('romeo'), await online('juliet'), await server.accounts.create('nurse')];
  expect(await server.accounts.online()).toEqual(['juliet@localhost', 'romeo@localhost']);
  expect(await Promise.all(['romeo', 'nurse', 'nobody'].map((name) => server.accounts.sessions(name)))).toEqual([
    ['romeo@localhost/here'],
    [],
    [],
  ]);
  romeo.drop();
  await expect.poll(() => server.accounts.online()).toEqual(['juliet@localhost']);
});

test('contacts see each other without being asked, until they are removed', async () => {
  const { server, online, logged } = await embedded();
  const { contacts } = server;
  const [romeo, juliet] = [await online('romeo'), await online('juliet')];
  await contacts.add('juliet', 'romeo', { name: 'Romeo', groups: ['Montagues'] });
  await contacts.add('romeo', 'juliet');
  for (const [client, other] of [
    [romeo, 'juliet'],
    [juliet, 'romeo'],
  ] as const) {
    const read = await drain(client);
    expect(read).toMatch(new RegExp(`<presence[^>]* from="${other}@localhost/here"`));
    expect(read).not.toContain('type="subscribe"');
  }
  expect([await contacts.list('juliet'), await contacts.list('romeo')]).toEqual([
    [{ jid: 'romeo@localhost', name: 'Romeo', groups: ['Montagues'], subscription: 'both' }],
    [{ jid: 'juliet@localhost', groups: [], subscription: 'both' }],
  ]);
  expect([await contacts.remove('romeo', 'juliet'), await contacts.remove('romeo', 'juliet')]).toEqual([true, false]);
  expect(await drain(juliet)).toMatch(/type="unavailable".*subscription="remove"/);
  expect([await contacts.list('juliet'), await contacts.list('romeo'), logged('error')]).toEqual([[], [], []]);
});

test('a contact that does not exist changes nothing', async () => {
  const { accounts, contacts } = (await embedded()).server;
  await accounts.create('juliet');
  await expect(contacts.add('juliet', 'nobody', { name: 'N' })).rejects.toMatchObject({ condition: 'item-not-found' });
  await expect(contacts.add('juliet', 'juliet')).rejects.toThrow(TypeError);
  await expect(contacts.list('nobody')).rejects.toThrow('There is no account nobody@localhost.');
  expect(await contacts.list('juliet')).toEqual([]);
});
