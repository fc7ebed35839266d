/** What the inspector shows and keeps of an account's inbox. Not here: the page
 *  (browser/browser-inbox.full.test.ts). @module */
import { afterEach, beforeEach, expect, test } from 'vitest';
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
  world = new InProcess({ around: (core) => (recorder = new Recorder(core, { keepBodies: false })).core });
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
  const messages = ['a', 'b'].map((id) => ({ id, from: 'romeo@localhost/orchard', state: 'sent', copies }));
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
  expect([accounts(), recorder.inboxes.size]).toEqual([[], 0]);
  const steps = [...recorder.roll.subjects].flatMap(({ log }) => log.items);
  expect(steps.filter((step) => 'machine' in step && step.machine === 'inbox')).toEqual([]);
});

test('an open account has the steps of its inbox, and stays when that is empty', async () => {
  recorder.begin(world.now);
  recorder.open(account);
  await write('a');
  await acknowledge(1);
  expect(openedOf(recorder, account, 0)).toMatchObject({
    inbox: { size: 0 },
    entries: ['sent', 'aside'].map((to) => ({ machine: 'inbox', to, transition: expect.any(String) as string })),
  });
  expect(openedOf(recorder, account, 0)?.row.states).toEqual({});
});

test('of a long inbox the first messages are listed and all are counted; a long id is cut', async () => {
  recorder.begin(world.now);
  await write('x'.repeat(900), ...Array.from({ length: 39 }, (_, index) => `m${index}`));
  const { size, messages = [] } = openedOf(recorder, account, 0)?.inbox ?? {};
  expect([size, messages.length, messages[0]?.id?.length, messages.at(-1)?.id]).toEqual([40, 32, 200, 'm30']);
});
