/** The nick that `createAccounts` gives with each effect for a room. @module */
import { expect, test } from 'vitest';
import { memoryAccountsStore } from '../../../machines/index.ts';
import type { AccountsEffect } from '../../../machines/index.ts';
import { startProcess } from './process.ts';

async function started(store = memoryAccountsStore<string>()) {
  const told: string[] = [];
  const perform = (_: string, effect: AccountsEffect<string>) =>
    'room' in effect && told.push(`${effect.type} ${effect.nick}`);
  const process = await startProcess(store, { perform });
  const tell = (type: string, nick?: unknown) =>
    process.accounts.send('juliet', { type, session: 'phone', resource: 'phone', room: 'garden', nick } as never);
  return { ...process, store, told, tell };
}

test.for([
  ['the one that was asked for', [['directed.available', 'Jule']], 'Jule'],
  [
    'the one that the room has chosen',
    [
      ['directed.available', 'Jule'],
      ['room.entered', 'Juliet'],
    ],
    'Juliet',
  ],
  [
    'the old one until a change is confirmed',
    [
      ['directed.available', 'Jule'],
      ['directed.available', 'J'],
    ],
    'Jule',
  ],
  [
    'the new one after a change',
    [
      ['directed.available', 'A'],
      ['room.entered', 'A'],
      ['room.entered', 'B'],
    ],
    'B',
  ],
  ['the second after a conflict', [['directed.available', 'A'], ['room.refused'], ['directed.available', 'B']], 'B'],
  ['none if none was given', [['directed.available', 'A'], ['room.refused'], ['directed.available']], undefined],
] as const)('after a crash, the nick of a goodbye is %s', async ([, events, nick]) => {
  const { store, logIn, tell } = await started();
  logIn('phone');
  for (const [type, given] of events) tell(type, given);
  expect((await started(store)).told).toEqual([`sendUnavailable ${nick}`]);
  expect(store.restore()).toEqual([]);
});

test('the nick lasts until the server has spoken for a silent room', async () => {
  const { told, logIn, logOut, tell, wait } = await started();
  logIn('phone');
  tell('directed.available', 'Jule');
  tell('room.entered');
  logOut('phone');
  await wait(5);
  expect(told).toEqual(['routePresence Jule', 'deliverAnswer Jule', 'sendUnavailable Jule', 'speakForRoom Jule']);
});

test('a record of 0.8.0 has no nick, and its goodbye goes out without one', async () => {
  const store = memoryAccountsStore<string>();
  const text = '{"version":1,"session":"s","resource":"phone","room":"garden"}';
  store.save('juliet', [{ key: 'session ["s","garden"]', text }]);
  expect((await started(store)).told).toEqual(['sendUnavailable undefined']);
});

test('a nick that is no text is refused', async () => {
  const { logIn, tell } = await started();
  logIn('phone');
  expect(() => tell('directed.available', 1)).toThrow('`nick`');
});
