/** One call creates many accounts, and a change of one name or membership reads no others. @module */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { wrapStore } from '../../../../src/core/store/wrap.ts';
import { runOperation } from '../../../../src/cli/commands/admin.ts';
import type { StoreRequest } from '../../../../src/core/store/store.ts';
import { addMany } from '../../../../src/server/operations/many-accounts.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { temporaryFolder } from '../../embedded/embedded.ts';
import { KeptLog } from '../../runtime/running.ts';
import { contextOf } from './adapters.ts';
import { administered, refusalOf } from './administered.ts';

const password = 'wherefore art thou';
const entriesOf = (...names: string[]) => names.map((account) => ({ account, password, name: account.toUpperCase() }));

/** A store in memory that shows each request before it is made, and each reply. */
function watchedStore(onRequest: (request: StoreRequest) => void, onReply: (reply: unknown) => void = () => {}) {
  const store = memoryStore();
  const perform = async (request: StoreRequest): Promise<unknown> => {
    onRequest(request);
    const reply = await (store.perform as typeof perform)(request);
    onReply(reply);
    return reply;
  };
  return wrapStore(store, (request) => perform(request));
}

test('new accounts can log in, and one that exists keeps its password and its name', async () => {
  const { admin, connect, audited } = await administered();
  await admin.accounts.setName({ account: 'prince', name: 'Escalus' });
  expect(await admin.accounts.addMany({ accounts: [...entriesOf('ann', 'prince'), { account: 'Bob' }] })).toEqual({
    created: ['ann@localhost', 'bob@localhost'],
    existing: ['prince@localhost'],
    warnings: ['Some accounts have no password yet.'],
  });
  await (await connect()).logIn('ann', password);
  await expect((await connect()).logIn('prince', password)).rejects.toThrow();
  expect((await admin.accounts.list()).items.map(({ name }) => name)).toEqual(['ANN', undefined, 'Escalus']);
  expect(audited().slice(1)).toMatchObject([{ action: 'add-user', targets: ['ann@localhost', 'bob@localhost'] }]);
});

test('an invalid entry is named, and no account is created', async () => {
  const { admin } = await administered();
  const refusal = (...more: unknown[]) =>
    refusalOf(admin.accounts.addMany({ accounts: [...entriesOf('ann'), ...more] as never }));
  for (const [entry, sentence] of [
    [{ account: 'ANN' }, 'ann@localhost is entry 1 too. No account was created.'],
    [{ account: 'bob@elsewhere.test' }, 'elsewhere.test'],
    [{ account: 'bob', password: '' }, "The password can't be used."],
    [{ account: 'bob', password: 1234 }, '"password" must be a text.'],
    [{ account: 'bob', name: 'B\u0000' }, '"name" contains a control character.'],
    [{ account: 'bob', name: 'B'.repeat(101) }, 'A name has up to 100 characters.'],
    [{ account: 'bob', email: 'b' }, '"email" is unknown.'],
    [{ password }, '"account" is missing.'],
    ['bob', 'must be an object.'],
  ] as const) {
    const text = await refusal(entry);
    expect(text).toContain(': Entry 2 of "accounts": ');
    expect(text).toContain(sentence);
  }
  expect(await refusal(...Array.from({ length: 1_000 }, (_, index) => ({ account: `u${index}` })))).toBe(
    'bad-request: "accounts" must be a list of at most 1000 objects.',
  );
  expect((await admin.accounts.list()).total).toBe(1);
});

test('after a failure half-way the same call does the rest, and no password is logged', async () => {
  let isFailing = true;
  const store = watchedStore((request) => {
    if (isFailing && request.op === 'item.write' && request.item.id === 'bob ') throw new Error('the disk is full');
  });
  const log = new KeptLog();
  const { admin } = await administered({ store, log });
  const accounts = entriesOf('ann', 'bob', 'cid');
  expect(await refusalOf(admin.accounts.addMany({ accounts }))).toMatch(/Entry 2 of .* before it are done; repeat/);
  isFailing = false;
  expect((await admin.accounts.addMany({ accounts })).created).toEqual(['cid@localhost']);
  expect((await admin.accounts.list()).items.map(({ name }) => name)).toEqual(['ANN', 'BOB', 'CID', undefined]);
  expect(JSON.stringify(log.lines)).toContain('"targets":["ann@localhost","bob@localhost"]');
  expect(JSON.stringify(log.lines)).not.toContain(password);
});

test('a stop ends the call at the entry that it has reached', async () => {
  let stopped: Promise<void> | undefined;
  const store = watchedStore((request) => {
    if (request.op !== 'account.create' || request.account !== 'bob@localhost') return;
    stopped = server.stop();
    throw new Error('the store is closed');
  });
  const { admin, server, errors } = await administered({ store });
  const refusal = await refusalOf(admin.accounts.addMany({ accounts: entriesOf('ann', 'bob', 'cid') }));
  await stopped;
  expect(refusal).toMatch(/^service-unavailable: Entry 2 of .* before it are done/);
  expect(errors()).toEqual([]);
});

test('the command line reads a JSON file, and quotes nothing of a wrong one', async () => {
  const data = temporaryFolder();
  await administered({ data });
  const run = async (content: string | Buffer): Promise<string> => {
    const accounts = join(data, 'accounts.json');
    writeFileSync(accounts, content);
    const request = { name: 'accounts.addMany', operation: addMany, given: { accounts }, secret: undefined };
    return JSON.stringify(await runOperation(contextOf(data), request, {}));
  };
  expect(await run(Buffer.from(`\ufeff${JSON.stringify(entriesOf('zoë'))}`, 'utf16le'))).toContain('zoë@localhost');
  expect(await run(JSON.stringify({ accounts: entriesOf('ann') }))).toContain('ann@localhost');
  expect(await run(Buffer.from(JSON.stringify(entriesOf('zoë')), 'latin1'))).toContain('is not in UTF-8');
  const complaint = await run(`[\n{"account": "bob", "password": ${password}}]`);
  expect(complaint).toContain('line 2: invalid symbol');
  expect(complaint).not.toContain('wherefore');
});

test('a change of a name, a group or an account reads nothing of other accounts', async () => {
  let read = '';
  const store = watchedStore(
    () => {},
    (reply) => (read += JSON.stringify(reply)),
  );
  const { accounts, groups } = (await administered({ store })).admin;
  await accounts.addMany({ accounts: entriesOf('ann', 'bystander') });
  await groups.create({ group: 'Others' });
  await groups.addMember({ group: 'Others', account: 'bystander' });
  expect(read).toContain('bystander');
  read = '';
  await accounts.setName({ account: 'ann', name: 'Anna' });
  await accounts.add({ account: 'bob' });
  await groups.create({ group: 'Design' });
  for (const account of ['ann', 'bob']) await groups.addMember({ group: 'Design', account });
  await groups.removeMember({ group: 'Design', account: 'bob' });
  expect((await groups.members({ group: 'Design' })).items).toMatchObject([{ account: 'ann@localhost', name: 'Anna' }]);
  await groups.remove({ group: 'Design' });
  await accounts.remove({ account: 'ann' });
  expect(read).not.toContain('bystander');
});
