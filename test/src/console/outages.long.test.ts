/** What the console says while the directory or the database is away. @module */
import { expect, test } from 'vitest';
import { showStatus } from '../../../src/cli/commands/status.ts';
import { chat, temporaryFolder } from '../embedded/embedded.ts';
import { fakeDirectory } from '../server/logins/fake-directory.ts';
import { contextOf } from '../server/operations/adapters.ts';
import { refusalOf } from '../server/operations/administered.ts';
import { withPostgres } from '../stores/postgres/suite.ts';
import { withConsole } from './client.ts';

test.each([true, false])('a leaver and a directory that is down are shown (sync: %s)', async (sync) => {
  let isUp = true;
  const entries = [['uid=juliet', { uid: ['juliet'], displayName: ['Lady Capulet'] }]] as const;
  const url = await fakeDirectory({ search: () => (isUp ? { entries } : { end: 'cut' }) });
  const [data, ldap] = [temporaryFolder(), { url, startTls: false, base: 'o=people', sync, timeoutMs: 15_000 }];
  const { server, stranger, online } = await withConsole({ data, ldap }, ['juliet', 'romeo']);
  const { accounts, messages, server: overview } = server.admin;
  await server.reload();
  const states = async () => (await accounts.list()).items.map(({ directory }) => directory);
  expect([await states(), (await overview.health()).problems]).toEqual([['present', 'absent'], []]);
  expect((await accounts.enable({ account: 'romeo' })).warning).toContain('still refuses');
  expect(await refusalOf(accounts.setName({ account: 'juliet', name: 'Lady J' }))).toMatch(
    sync ? /from the directory/ : /no refusal/,
  );
  expect((await accounts.list({ search: 'lady' })).items).toMatchObject([
    { nameSource: sync ? 'directory' : 'administrator' },
  ]);
  (await online('juliet')).send(chat('romeo', 'one'));
  await expect.poll(async () => (await messages.explain()).items).toMatchObject([{ summary: 'not in the directory' }]);

  isUp = false;
  const cause = expect.stringContaining(`the directory ${url} can't be used`) as string;
  expect(await overview.health()).toMatchObject({ state: 'degraded', problems: [cause] });
  expect((await overview.check()).findings.filter(({ level }) => level === 'error')).toMatchObject([{ text: cause }]);
  expect(await showStatus(contextOf(data).config, false)).toMatchObject({ exitCode: 1, complaint: cause });
  const { status, text } = await stranger.tryLogIn('juliet');
  expect([status, text.includes('LDAP directory'), text.includes(url)]).toEqual([503, true, false]);
  expect((await overview.warnings()).items.map(({ details }) => details)).toContainEqual(cause);
  expect(await states()).toEqual(sync ? ['present', 'absent'] : ['unknown', 'unknown']);
  isUp = true;
  expect((await overview.health()).state).toBe('healthy');
});

withPostgres('the console and its database', (cluster) => {
  test('while the database is down, every answer names it, and a refused change is never made', async () => {
    const store = { url: cluster.url(), patienceMs: 300_000 };
    const data = temporaryFolder();
    const { server, stranger } = await withConsole({ data, store });
    const [operator, juliet] = [await stranger.openLink(server.console), await stranger.logIn('juliet')];
    const program = await operator.createToken('billing');
    await server.sendMessage({ to: 'romeo', body: 'Come back' });
    const allow = (isUp: boolean) => cluster.sql(`ALTER DATABASE waystate ALLOW_CONNECTIONS ${isUp}`, 'postgres');
    const state = () => expect.poll(async () => (await server.admin.server.health()).state, { timeout: 50_000 });
    await allow(false);
    await cluster.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'waystate'", 'postgres');
    await state().toBe('degraded');
    const cases = [
      [operator.call('server.health'), /^200 .*PostgreSQL/],
      [operator.call('server.check'), /^200 .*"error","text":"The PostgreSQL/],
      [operator.call('messages.explain'), /^200 .*"warning":"The PostgreSQL/],
      [operator.call('accounts.list'), /^503 .*PostgreSQL/],
      [operator.call('accounts.disable', { account: 'romeo' }), /^503 .*PostgreSQL.*Nothing was changed/],
      [juliet.call('server.health'), /^503 .*PostgreSQL/],
      [program.call('server.health'), /^503 .*"The database does not answer/],
      [stranger.tryLogIn('nurse'), /^503 .*"The database does not answer/],
    ] as const;
    const answers = await Promise.all(cases.map(([answer]) => answer));
    await allow(true);
    expect(answers.map(({ status, text }) => `${status} ${text}`)).toEqual(
      cases.map(([, text]) => expect.stringMatching(text)),
    );
    await state().toBe('healthy');
    expect((await juliet.call('accounts.describe', { account: 'romeo' })).json).toMatchObject({ isDisabled: false });
    await server.stop();
    const { messages } = (await withConsole({ data, store }, [])).server.admin;
    expect((await messages.explain()).items).toMatchObject([{ to: 'romeo@localhost', summary: 'waits in the store' }]);
  });
});
