/** What concerns a few accounts doesn't have the store list all of them, and what concerns all leaves room for users.
 *  @module */
import { expect, onTestFinished, test, vi } from 'vitest';
import { wrapStore } from '../../../../src/core/store/wrap.ts';
import { parseConfig } from '../../../../src/config/config.ts';
import { SharedGroups } from '../../../../src/core/state/groups.ts';
import { readAccountPageWith, readEach } from '../../../../src/core/store/account-pages.ts';
import { createServer } from '../../../../src/index.ts';
import { checkStore } from '../../../../src/server/check/store.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { sqliteStore } from '../../../../src/stores/sqlite/sqlite.ts';
import { Client } from '../../../bench/load/client.ts';
import { temporaryFolder } from '../../embedded/embedded.ts';
import { freePort } from '../../../support/free-port.ts';
import { credentials, jid } from '../../stores/fixtures.ts';

const at = (names: string) => names.split(' ').map((name) => jid(`${name}@localhost`));

async function watched() {
  const store = memoryStore();
  for (const account of at('anna bob cleo dan joan'))
    await store.perform({ op: 'account.create', account, credentials: credentials() });
  const perform = vi.fn(store.perform);
  return {
    store: wrapStore(store, (request) => perform(request)),
    asked: () => perform.mock.calls.map(([{ op }]) => op),
  };
}

test('a search that also matches display names pages through both kinds without a list', async () => {
  const { store, asked } = await watched();
  const page = (after: string) =>
    readAccountPageWith(store, { domain: 'localhost', search: 'an', after, limit: 2 }, at('dan bob gone'));
  expect(await page('')).toEqual({ accounts: at('anna bob'), total: 4 });
  expect(await page('bob@localhost')).toEqual({ accounts: at('dan joan'), total: 4 });
  expect(asked()).not.toContain('account.list');
});

test('the check of a running server counts the accounts, and finds the missing ones, without a list', async () => {
  const { store, asked } = await watched();
  const settings = { data: temporaryFolder(), admins: at('anna eve'), groups: { team: at('bob fred') } };
  const findings = await checkStore(parseConfig(JSON.stringify(settings), 'waystate.json'), store);
  const texts = findings.map(({ text }) => text).join('\n');
  expect(texts).toContain('has 5 accounts of localhost');
  expect(texts.match(/\w+@localhost/g)).toEqual(at('eve fred'));
  expect(asked()).not.toContain('account.list');
});

test('a read of all accounts has only a batch under way', async () => {
  const accounts = Array.from({ length: 1_000 }, (_, n) => jid(`user${n}@localhost`));
  let [open, most] = [0, 0];
  const read = await readEach(accounts, async (account) => {
    most = Math.max(most, (open += 1));
    await Promise.resolve();
    open -= 1;
    return account;
  });
  expect([read, most]).toEqual([accounts, 32]);
});

test('without groups, a registration does not go through the display names', async () => {
  const [port, logLevel] = [await freePort(), 'error' as const];
  const ports = { c2s: port, c2sTls: false, http: false, https: false } as const;
  const server = await createServer({ memory: true, openRegistration: true, insecurePlain: true, ports, logLevel });
  onTestFinished(() => server.stop());
  const fill = vi.spyOn(SharedGroups.prototype, 'fill');
  onTestFinished(() => fill.mockRestore());
  await new Client({ port, domain: 'localhost', tls: false }).register('anna');
  expect((await server.admin.accounts.list({})).total).toBe(1);
  expect(fill).not.toHaveBeenCalled();
});

test('a server with groups reads neither the accounts nor the display names of those who are in none', async () => {
  const store = await sqliteStore({ directory: temporaryFolder() });
  onTestFinished(() => store.close());
  const ports = { c2s: await freePort(), c2sTls: false, http: false, https: false } as const;
  const options = { store, data: temporaryFolder(), ports, logLevel: 'error', groups: { team: at('anna') } } as const;
  const first = await createServer(options);
  const accounts = ['anna', 'bob', 'cleo', 'zed'].map((account) => ({ account, name: `${account} Doe` }));
  await first.admin.accounts.addMany({ accounts });
  await first.stop();

  const perform = vi.fn(store.perform.bind(store));
  const server = await createServer({ ...options, store: wrapStore(store, (request) => perform(request)) });
  onTestFinished(() => server.stop());
  const { admin } = server;
  await admin.groups.create({ group: 'guests' });
  await admin.groups.addMember({ group: 'guests', account: 'bob' });
  await admin.accounts.remove({ account: 'cleo' });
  await admin.accounts.remove({ account: 'anna' });
  expect((await admin.groups.members({ group: 'guests' })).items).toMatchObject([{ name: 'bob Doe' }]);
  expect((await admin.accounts.list({ search: 'BOB doe' })).items).toMatchObject([{ name: 'bob Doe' }]);
  const replies = perform.mock.settledResults.filter((_, n) => {
    const [request] = perform.mock.calls[n]!;
    // The newest entry only tells whether something has changed.
    return !('isLast' in request && request.isLast);
  });
  expect(JSON.stringify(replies)).toContain('anna Doe');
  expect(JSON.stringify(replies)).not.toContain('zed');
  expect(await admin.accounts.describe({ account: 'zed' })).toMatchObject({ name: 'zed Doe' });
});
