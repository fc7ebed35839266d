/** The operations on accounts, judged by what their users read. @module */
import { expect, test } from 'vitest';
import type { Store } from '../../../../src/core/store/store.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { withConsole } from '../../console/client.ts';
import { run } from '../../core/modules/features/commanding.ts';
import { embedded, temporaryFolder, until } from '../../embedded/embedded.ts';
import { clientAt } from '../../../support/world/sockets.ts';
import { administered, refusalOf } from './administered.ts';

test('an account is added, changed, disabled and removed, and each change is logged', async () => {
  const { admin, connect, audited } = await administered();
  const account = 'Juliet';
  const logIn = async (password: string) => {
    const client = await connect();
    return client.logIn('juliet', password).then(() => client);
  };
  expect(await admin.accounts.add({ account, password: 'one' })).toEqual({ account: 'juliet@localhost' });
  expect(await refusalOf(admin.accounts.add({ account }))).toMatch(/^conflict/);
  const first = await logIn('one');
  await admin.accounts.setPassword({ account, password: 'two' });
  await until(first, '<reset');
  const second = await logIn('two');
  await admin.accounts.disable({ account });
  await until(second, 'disabled');
  await expect(logIn('two')).rejects.toThrow('account-disabled');
  expect((await admin.accounts.list()).items).toMatchObject([
    { account: 'juliet@localhost', isDisabled: true, isAdmin: false },
    { account: 'prince@localhost', isDisabled: false, isAdmin: true },
  ]);
  await admin.accounts.enable({ account });
  const third = await logIn('two');
  await admin.accounts.remove({ account });
  await until(third, 'not-authorized');
  expect(await refusalOf(admin.accounts.enable({ account }))).toMatch(/^item-not-found/);
  expect(audited()).toEqual(
    ['add-user', 'change-user-password', 'disable-user', 'reenable-user', 'delete-user'].map((action) => ({
      by: 'program',
      action,
      targets: ['juliet@localhost'],
    })),
  );
  // Whoever takes the name has not logged in.
  await admin.accounts.add({ account });
  expect((await admin.accounts.list({ search: 'jul' })).items[0]).not.toHaveProperty('lastLogin');
});

test('bad input is refused with its cause', async () => {
  const { server, admin, errors } = await administered();
  const { add, list } = admin.accounts;
  const cases = [
    [add({ account: 'a b' }), "bad-request: 'a b' is neither a name nor"],
    [add({ account: 'juliet@verona.test' }), 'is not an address of localhost'],
    [add({ account: 'juliet', password: '' }), "not-acceptable: The password can't be used."],
    [add(null as never), 'The input must be an object.'],
    [list({ limit: 0 }), '"limit" must be an integer from 1 to 1000.'],
    [list({ search: 'a\0' }), '"search" contains a control character.'],
    [list({ search: 'a'.repeat(10_001) }), '"search" has more than 10000 characters.'],
  ] as const;
  expect(await Promise.all(cases.map(([call]) => refusalOf(call)))).toEqual(
    cases.map(([, text]) => expect.stringContaining(text)),
  );
  await server.stop();
  expect([await refusalOf(list()), errors()]).toEqual([expect.stringMatching(/^service-unavailable/), []]);
});

test('an administrator cannot lock herself out', async () => {
  const juliet = await (await withConsole({}, ['juliet'])).stranger.logIn('juliet');
  for (const verb of ['disable', 'remove'])
    expect((await juliet.call(`accounts.${verb}`, { account: 'Juliet' })).json).toEqual({
      condition: 'not-allowed',
      message: `You can't ${verb} your own account.`,
    });
});

test('the last login survives a restart, also for the command of XEP-0133', async () => {
  const data = temporaryFolder();
  const before = await administered({ data });
  const since = new Date().toISOString();
  await before.online('juliet');
  const [{ lastLogin = '' } = {}] = (await before.admin.accounts.list()).items;
  expect(lastLogin >= since).toBe(true);
  await before.server.stop();
  const { admin, prince } = await administered({ data });
  expect((await admin.accounts.list()).items[0]).toMatchObject({ account: 'juliet@localhost', lastLogin });
  const { fields } = await run(clientAt(prince, ''), 'get-user-lastlogin', { accountjids: 'juliet@localhost' });
  expect(fields['lastlogin']).toEqual([lastLogin]);
});

/** A program's store that knows only the operations of the first release. */
function ownStore(onLogin: () => void): Store {
  const inner: Store = memoryStore();
  return {
    contract: 1,
    close: () => inner.close(),
    async perform(request) {
      if ('space' in request && 'xml' in request && request.space === 'urn:waystate:login') onLogin();
      return inner.perform(request);
    },
  };
}

test("pages and searches work with a program's own store, which is given each login", async () => {
  let writes = 0;
  const store = ownStore(() => (writes += 1));
  const { server, online } = await embedded({ store });
  const { list } = server.admin.accounts;
  for (const name of ['romeo', 'juliet', 'julia', 'nurse']) await server.accounts.create(name, 'secret');
  const names = async (input: Parameters<typeof list>[0]) => {
    const { items, ...rest } = await list(input);
    return { names: items.map(({ account }) => account.split('@')[0]).join(), ...rest };
  };
  expect(await names({ limit: 2 })).toEqual({ names: 'julia,juliet', total: 4, next: 'juliet@localhost' });
  expect(await names({ limit: 2, after: 'juliet@localhost' })).toEqual({ names: 'nurse,romeo', total: 4 });
  expect(await names({ search: ' JUL' })).toEqual({ names: 'julia,juliet', total: 2 });
  expect(await names({ search: 'romeo@local' })).toEqual({ names: 'romeo', total: 1 });
  expect(await names({ search: 'local' })).toEqual({ names: '', total: 0 });
  await online('juliet');
  await expect.poll(() => writes).toBe(1);
});
