/** Lets `createAccounts` of a release crash on one of its SQL stores, and today's go on with the same tables.
 *  @module */
import { expect } from 'vitest';
import { SimulatedClock } from 'xstate';
import * as today from '../../machines/index.ts';
import type { AccountsEffect, AccountsEvent, AccountsStore } from '../../machines/index.ts';

type Machines = typeof today;

async function start({ createAccounts }: Machines, store: AccountsStore<string>) {
  const [effects, errors]: [(AccountsEffect<string> & { user: string })[], unknown[]] = [[], []];
  const accounts = createAccounts<string>({
    edition: '0.7',
    store,
    clock: new SimulatedClock(),
    perform: (user, effect) => effects.push({ ...effect, user }),
    onError: (error) => errors.push(error),
  });
  await accounts.start();
  const send = (user: string, ...events: AccountsEvent<string>[]) =>
    events.forEach((each) => accounts.send(user, each));
  const writtenTo = (user: string) =>
    effects.flatMap((each) => (each.user === user && each.type === 'write' ? each.message : []));
  return { send, writtenTo, effects, errors };
}

const bound = (session: string) => ({ type: 'resource.bound', session, resource: session }) as const;
const available = (session: string) => ({ type: 'presence.available', session, priority: 0 }) as const;
const accepted = (...messages: string[]) =>
  messages.map((message) => ({ type: 'message.accepted', message, from: 'nurse' }) as const);

/** Expects waiting, set-aside and unacknowledged messages to arrive after the upgrade, and a room to get its goodbye.
 *  @param open gives the store of a release, each time on the same database */
export async function checkAccountsUpgrade(
  release: Machines,
  open: (machines: Machines) => AccountsStore<string>,
): Promise<void> {
  const store = open(release);
  const old = await start(release, store);
  old.send('romeo', ...accepted('waits 🌙', 'waits too'));
  old.send('mércutio', bound('script'), ...accepted('set aside'));
  const inRoom = { type: 'directed.available', session: 'phone', room: 'garden' } as const;
  old.send('juliet', bound('phone'), { type: 'acks.enabled', session: 'phone' }, available('phone'), inRoom);
  old.send('juliet', ...accepted('unacknowledged'));
  await expect.poll(() => store.load('romeo', 0, 9)).toHaveLength(2);
  await expect.poll(() => store.load('mércutio', 0, 9)).toMatchObject([{ had: ['script'] }]);
  await expect.poll(async () => JSON.stringify(await store.restore?.())).toMatch(/unacknowledged/);
  await expect.poll(async () => JSON.stringify(await store.restore?.())).toMatch(/garden/);

  const upgraded = open(today);
  const { send, writtenTo, effects, errors } = await start(today, upgraded);
  expect(await upgraded.load('mércutio', 0, 9)).toMatchObject([{ had: ['script'] }]);
  const users = ['romeo', 'mércutio', 'juliet'];
  for (const user of users) send(user, bound('desk'), available('desk'));
  await expect.poll(() => users.map(writtenTo)).toEqual([['waits 🌙', 'waits too'], ['set aside'], ['unacknowledged']]);
  expect(effects).toContainEqual(expect.objectContaining({ type: 'sendUnavailable', room: 'garden', user: 'juliet' }));
  await expect.poll(() => Promise.all(users.map(async (user) => upgraded.load(user, 0, 9)))).toEqual([[], [], []]);
  expect([...old.errors, ...errors]).toEqual([]);
}
