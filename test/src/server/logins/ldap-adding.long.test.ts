/** Whoever adds an account that the directory keeps out is told so. @module */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { addAccount } from '../../../../src/cli/commands/account.ts';
import { runOperation } from '../../../../src/cli/commands/admin.ts';
import { runImport } from '../../../../src/cli/commands/import.ts';
import type { Outcome } from '../../../../src/cli/terminal/outcome.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { operationsByName } from '../../../../src/server/operations/all.ts';
import { withConsole } from '../../console/client.ts';
import { step, submitted } from '../../core/modules/features/commanding.ts';
import { temporaryFolder } from '../../embedded/embedded.ts';
import { contextOf } from '../operations/adapters.ts';
import { clientAt } from '../../../support/world/sockets.ts';
import { fakeDirectory } from './fake-directory.ts';
import { configWith } from './served.ts';

const [absent, unknown] = ["can't log in: the directory", "can't log in unless the directory"];
const textOf = ({ exitCode, output = '', complaint = '' }: Outcome): string => `${exitCode} ${output}\n${complaint}`;

/** A directory that has Juliet and everybody whose name begins with "known", while it is up. */
async function office() {
  const state = { isUp: true };
  const names = ['juliet', ...Array.from({ length: 9 }, (_, n) => `known${n}`)];
  const url = await fakeDirectory({
    search: ({ filter }) =>
      state.isUp
        ? { entries: names.filter((name) => filter.includes(name)).map((name) => [`uid=${name}`, { uid: [name] }]) }
        : { code: 52 },
  });
  return { state, ldap: { url, startTls: false, base: 'o=people', timeoutMs: 30_000 }, data: temporaryFolder() };
}

const byCommand = async (settings: { data: string; ldap?: object }, account: string): Promise<string> => {
  const context = { ...contextOf(settings.data, 'a password'), config: configWith(settings) };
  return textOf(await addAccount(context, account, { passwordStdin: true }));
};

test('every way to add an account says whether the directory has it, and adds it', async () => {
  const { state, ldap, data } = await office();
  const { server, log, online, stranger } = await withConsole({ ldap, data }, ['juliet']);
  const http = await stranger.logIn('juliet');
  const logged = async (creating: Promise<boolean>) => {
    log.lines.length = 0;
    return `${await creating} ${log.lines.flatMap(({ level, sentence }) => (level === 'warn' ? sentence : [])).join()}`;
  };
  const operation = operationsByName.get('accounts.add')!;
  const ways: ((account: string) => Promise<unknown>)[] = [
    (account) => server.admin.accounts.add({ account }),
    (account) => server.admin.accounts.add({ account, password: 'a password' }),
    (account) => logged(server.accounts.create(account)),
    (account) => logged(server.accounts.create(account, 'a password')),
    (account) => http.call('accounts.add', { account }),
    (account) =>
      runOperation(contextOf(data), { name: 'accounts.add', operation, given: { account }, secret: undefined }, {}),
    (account) => byCommand({ data }, account),
  ];
  for (const [index, add] of ways.entries()) {
    state.isUp = true;
    expect(JSON.stringify(await add(`known${index}@localhost`))).not.toContain("can't log in");
    expect(JSON.stringify(await add(`bot${index}@localhost`))).toContain(absent);
    state.isUp = false;
    expect(JSON.stringify(await add(`other${index}@localhost`))).toContain(unknown);
  }
  state.isUp = true;
  const [client, node] = [clientAt(await online('juliet'), ''), `${NS.admin}#add-user`];
  const { session } = await step(client, node, 'action="execute"');
  const values = submitted({ accountjid: 'bot@localhost', password: 'a password' });
  expect((await step(client, node, `sessionid="${session}"`, values)).note).toContain(unknown);
  await expect(server.admin.invitations.create({})).rejects.toThrow('ldap');
  expect(await server.accounts.list()).toHaveLength(2 + 3 * ways.length);
});

test('so do the commands while the server is stopped, also those that know only its data directory', async () => {
  const { state, ldap, data } = await office();
  await (await withConsole({ ldap, data }, [])).server.stop();
  expect(await byCommand({ data, ldap }, 'known0@localhost')).not.toContain("can't log in");
  expect(await byCommand({ data, ldap }, 'bot0@localhost')).toContain(absent);
  expect(await byCommand({ data }, 'bot1@localhost')).toContain(unknown);
  expect(await byCommand({ data }, 'bot2@example.org')).toMatch(/configured domain[^]*can't log in unless/);

  const file = join(temporaryFolder(), 'export.xml');
  const users = '<user name="known1" password="a"/><user name="gone" password="a"/>';
  writeFileSync(file, `<server-data xmlns="urn:xmpp:pie:0"><host jid="localhost">${users}</host></server-data>`);
  const report = async (settings: object, isDryRun = true) =>
    textOf(await runImport(configWith(settings), file, isDryRun, new PassThrough()));
  expect(await report({ data })).toContain(unknown);
  state.isUp = false;
  expect(await report({ data, ldap })).toContain('has not answered for 2 accounts');
  state.isUp = true;
  expect(await report({ data, ldap }, false)).toMatch(/^0 Imported[^]*entry for them:\n {2}gone@localhost\n(?! )/);

  await (await withConsole({ data }, [])).server.stop();
  expect(await byCommand({ data }, 'bot3@localhost')).not.toContain('ldap');
});
