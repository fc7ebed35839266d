/** What the inspector shows and keeps of an account's inbox. Not here: the page
 *  (browser/browser-inbox.full.test.ts). @module */
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Core } from '../../../../src/core/index.ts';
import { Recorder } from '../../../../src/inspector/record/recorder.ts';
import { listOf, openedOf, queryOf } from '../../../../src/inspector/views/view.ts';
import { InProcess } from '../../../support/world/in-process.ts';

type Client = Awaited<ReturnType<InProcess['connect']>>;
let world: InProcess;
let recorder: Recorder;
let romeo: Client;
let phone: Client;
const account = 'account juliet@localhost';

beforeEach(async () => {
  const around = (core: Core): Core => (recorder = new Recorder(core, { keepBodies: false })).core;
  world = new InProcess({ config: { archive: {} }, around });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  phone = await world.connect('juliet', 'old phone');
  phone.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
  await world.settle();
});
afterEach(() => world.dispose());

async function write(...ids: readonly string[]): Promise<void> {
  for (const id of ids) romeo.send(`<message to="juliet@localhost" type="chat" id="${id}"><body>Lady</body></message>`);
  await world.settle();
  recorder.count();
}

async function acknowledge(stanzas: number): Promise<void> {
  phone.send(`<a xmlns="urn:xmpp:sm:3" h="${stanzas}"/>`);
  await write();
}

const accounts = (): readonly string[] =>
  listOf(recorder, queryOf(new URLSearchParams({ kind: 'account' }))).rows.map((row) => `${row.name} ${row.waiting}`);
const keyOf = (jid: string): string => recorder.roll.sessionAt(jid)?.key ?? '';

test('the messages from before the page are listed in order, for the account and its own sessions', async () => {
  await write('a', 'b');
  recorder.begin(world.now);
  expect(accounts()).toEqual(['juliet@localhost 2']);
  const copies = [{ session: 'juliet@localhost/old phone', isDetached: false }];
  const messages = ['a', 'b'].map((id) => ({ id, from: 'romeo@localhost/orchard', state: 'open', copies }));
  for (const key of [account, keyOf('juliet@localhost/old phone')])
    expect(openedOf(recorder, key, 0)?.inbox).toMatchObject({ account: 'juliet@localhost', size: 2, messages });
  expect(openedOf(recorder, keyOf('romeo@localhost/orchard'), 0)).not.toHaveProperty('inbox');
  expect(JSON.stringify(openedOf(recorder, account, 0))).not.toContain('Lady');
});

test('nothing is kept of messages that have left, and no steps unless the account is open', async () => {
  recorder.begin(world.now);
  await write('a', 'b');
  expect(openedOf(recorder, account, 0)?.entries).toEqual([]);
  await acknowledge(1);
  expect(openedOf(recorder, account, 0)?.inbox?.messages.map(({ id }) => id)).toEqual(['b']);
  await acknowledge(2);
  expect([accounts(), recorder.inboxes.get('juliet@localhost')?.messages]).toEqual([[], []]);
  const steps = [...recorder.roll.subjects].flatMap(({ log }) => log.items);
  expect(steps.filter((step) => 'machine' in step && step.machine === 'ledger')).toEqual([]);
});

test('an open account has its ledger with the steps of that, and stays when it is owed nothing', async () => {
  recorder.begin(world.now);
  recorder.open(account);
  await write('a');
  world.fire('saveDelay juliet@localhost');
  await write();
  expect(openedOf(recorder, account, 0)?.row.states).toEqual({ ledger: 'saved', texts: 'idle' });
  await acknowledge(1);
  expect(openedOf(recorder, account, 0)?.row.states).toEqual({ ledger: 'changed', texts: 'idle' });
  const transition = expect.any(String) as string;
  expect(openedOf(recorder, account, 0)).toMatchObject({
    inbox: { size: 0, aside: 1, stored: { count: 0 } },
    entries: ['changed', 'saving', 'saved', 'changed'].map((to) => ({ machine: 'ledger', to, transition })),
  });
});

test('a message that the store has too counts once, and one that a client has received is not stored', async () => {
  recorder.askStore(world.store, { domain: 'localhost' });
  recorder.begin(world.now);
  await write('a', 'b');
  await acknowledge(1);
  recorder.readStore();
  await expect.poll(() => recorder.store?.counts.get('juliet@localhost')).toMatchObject({ count: 0, hasMore: false });
  await write();
  const { messages } = listOf(recorder, queryOf(new URLSearchParams({ kind: 'message' })));
  expect(messages.map(({ id, fate }) => `${id} ${fate}`).sort()).toEqual(['a delivered', 'b waiting']);
  expect(accounts()).toEqual(['juliet@localhost 1']);
});

test("the reader of a session is followed to its end, and a successor's is not taken for it", async () => {
  recorder.begin(world.now);
  const first = keyOf('juliet@localhost/old phone');
  await write('a');
  expect(openedOf(recorder, first, 0)?.row.states).toMatchObject({ reader: 'reading' });
  await world.connect('juliet', 'old phone');
  await write();
  const keys = [first, keyOf('juliet@localhost/old phone')];
  expect(keys.map((key) => openedOf(recorder, key, 0)?.row.states['reader'])).toEqual(['ended', 'waiting']);
});

test('of a long inbox the first messages are listed and all are counted; a long id is cut', async () => {
  recorder.begin(world.now);
  await write('x'.repeat(900), ...Array.from({ length: 39 }, (_, index) => `m${index}`));
  const { size, messages = [] } = openedOf(recorder, account, 0)?.inbox ?? {};
  expect([size, messages.length, messages[0]?.id?.length, messages.at(-1)?.id]).toEqual([40, 32, 200, 'm30']);
});
