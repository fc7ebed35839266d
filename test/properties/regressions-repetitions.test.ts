/** Reduced histories about repetitions, order, archives and push, in which the server or a judge was once wrong. They
 *  are written out, since a seed makes another history whenever the generator changes. @module */
import { expect, test } from 'vitest';
import { check } from '../../properties/simulator/check.ts';
import type { Act } from '../../properties/simulator/generator/acts.ts';
import { DEVICES, plainProfile, plainSettings } from '../../properties/simulator/generator/settings.ts';
import type { Profile, Settings } from '../../properties/simulator/generator/settings.ts';

const [JULIET, DESK, ROMEO, NURSE] = [0, 1, 2, 4];

/** @param devices how the devices differ from plain ones, by their numbers */
async function faultOf(acts: Act[], devices: Record<number, Partial<Profile>>, changes: Partial<Settings> = {}) {
  const profiles = Array.from({ length: DEVICES }, (_, device) => ({ ...plainProfile, ...devices[device] }));
  return (await check({ settings: { ...plainSettings, seed: 1, profiles, ...changes }, acts }))?.fault;
}

test('the archive is read by a last login that has had to wait for a draining route (THEOREMS T13)', async () => {
  const acts: Act[] = [
    { do: 'join', by: ROMEO, room: 1, nick: 'own', then: 'rest' },
    { do: 'restart', server: 1, signal: 'SIGKILL', step: 31, isAtStore: false, then: 'rest' },
    { do: 'burst', by: JULIET, to: JULIET, isFull: true, count: 48, then: 'rest' },
  ];
  const settings: Partial<Settings> = { seed: 1_937_540_564, servers: 2, config: { 'accounts.resourceLimit': 1 } };
  expect(await faultOf(acts, {}, settings)).toBeUndefined();
});

test('a device is woken for each socket that dies with its message (THEOREMS T16)', async () => {
  const acts: Act[] = [
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'close', by: JULIET, how: 'stream error', then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'message', by: NURSE, to: ROMEO, isFull: false, type: 'error', content: 'text', then: 130 },
  ];
  const settings: Partial<Settings> = { seed: 1_869_502_988 };
  expect(await faultOf(acts, { [JULIET]: { push: true } }, settings)).toBeUndefined();
});

test('a device that opts in while a message is stored may be woken (THEOREMS T16)', async () => {
  const acts: Act[] = [
    { do: 'roster', by: NURSE, to: ROMEO, change: 'get', then: 'rest' },
    { do: 'presence', by: JULIET, priority: -1, content: 'plain', then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'normal', content: 'text', then: 'none' },
    { do: 'presence', by: JULIET, priority: 1, content: 'long', then: 'rest' },
  ];
  const settings: Partial<Settings> = { seed: 1_934_337_070 };
  expect(await faultOf(acts, { [JULIET]: { push: true }, [NURSE]: { presence: 5 } }, settings)).toBeUndefined();
});

test('a client whose presence was refused takes no message away from later ones (DESIGN D10)', async () => {
  const acts: Act[] = [
    { do: 'login', by: DESK, then: 'moment' },
    { do: 'message', by: 5, to: DESK, isFull: false, type: 'chat', content: 'text', then: 'none' },
    { do: 'disk', server: 1, how: 'flaky', forMs: 3000, step: 3, isAtStore: true, then: 'none' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'text', then: 10 },
    { do: 'message', by: 5, to: 5, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'message', by: ROMEO, to: NURSE, isFull: true, type: 'chat', content: 'text', then: 'rest' },
  ];
  const settings: Partial<Settings> = { seed: 1_244_108_626 };
  expect(await faultOf(acts, { 5: { presence: 0 } }, settings)).toBeUndefined();
});

test('the archive of an account that was made anew is read under any resourcepart (THEOREMS T13)', async () => {
  const acts: Act[] = [
    { do: 'remove', by: 5, who: 'operator', then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
  ];
  const settings: Partial<Settings> = { seed: 720_038_019 };
  expect(await faultOf(acts, {}, settings)).toBeUndefined();
});

test('a stored message that is read and not acknowledged still waits (THEOREMS T16)', async () => {
  const acts: Act[] = [
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'rest' },
    { do: 'doze', by: DESK, room: 0, how: 'reset', then: 700 },
    { do: 'doze', by: DESK, room: 0, how: 'reset', then: 700 },
  ];
  const settings: Partial<Settings> = { seed: 1_736_849_130 };
  expect(await faultOf(acts, { [DESK]: { management: 'resumption' } }, settings)).toBeUndefined();
});

test('a message that was set aside and given back comes once to one of two clients (DESIGN D10)', async () => {
  const acts: Act[] = [
    { do: 'burst', by: 3, to: 3, isFull: false, count: 32, then: 'moment' },
    { do: 'read', by: 5, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: NURSE, to: JULIET, isFull: false, count: 8, then: 'rest' },
    { do: 'login', by: ROMEO, then: 130 },
  ];
  const settings: Partial<Settings> = { seed: 1_748_170_434, servers: 2 };
  expect(
    await faultOf(acts, { 5: { transport: 'starttls', management: 'resumption', carbons: true } }, settings),
  ).toBeUndefined();
});

test('what a dead socket gives back is set aside in its order (THEOREMS T4)', async () => {
  const acts: Act[] = [
    { do: 'read', by: DESK, speed: 'stopped', then: 'rest' },
    { do: 'read', by: JULIET, speed: 'crawling', then: 'rest' },
    { do: 'cut', by: JULIET, how: 'silence', step: 16, isAtStore: false, then: 'rest' },
    { do: 'burst', by: NURSE, to: JULIET, isFull: false, count: 8, then: 'rest' },
  ];
  const settings: Partial<Settings> = { seed: 2_120_665_295 };
  expect(await faultOf(acts, { [JULIET]: { presence: 0 }, [DESK]: { carbons: true } }, settings)).toBeUndefined();
});
