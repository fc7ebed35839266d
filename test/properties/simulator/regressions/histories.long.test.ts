/** Reduced histories in which the server once broke a theorem. They are written out, since a seed makes another
 *  history whenever the generator changes. @module */
import { expect, test } from 'vitest';
import type { Act } from '../../../../properties/simulator/generator/acts.ts';
import { DEVICES } from '../../../../properties/simulator/generator/settings.ts';
import type { Settings } from '../../../../properties/simulator/generator/settings.ts';
import { faultOf, JULIET, NURSE, ROMEO } from '../written-history.ts';

/** What goes wrong in these acts with each kind of stream management. */
async function faultsOf(acts: Act[], changes: Partial<Settings> = {}): Promise<string[]> {
  const faults: string[] = [];
  for (const [seed, management] of (['none', 'acks', 'resumption'] as const).entries()) {
    const profiles = Array.from({ length: DEVICES }, () => ({ management }));
    const fault = await faultOf({ seed, storeLatencyMs: 2, ...changes }, profiles, acts);
    if (fault !== undefined) faults.push(fault);
  }
  return faults;
}

test('a burst for an absent account with a privacy list is stored in order (THEOREMS T4)', async () => {
  const faults = await faultsOf([
    { do: 'block', by: JULIET, to: NURSE, is: false, how: 'list', then: 'rest' },
    { do: 'close', by: JULIET, how: 'tag', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 32, then: 'rest' },
  ]);
  expect(faults).toEqual([]);
});

test('a store that fails while a message waits behind stored ones is not asked without pause', async () => {
  const message = { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text' } as const;
  const faults = await faultsOf(
    [
      { ...message, then: 'rest' },
      { do: 'login', by: JULIET, then: 'rest' },
      { do: 'disk', server: 0, how: 'stall', forMs: 100, then: 'none' },
      { do: 'presence', by: JULIET, priority: 0, then: 'moment' },
      { ...message, content: 'no-permanent-store', then: 'moment' },
      { do: 'disk', server: 0, how: 'fail', forMs: 8_000, then: 'rest' },
    ],
    { storeLatencyMs: 0 },
  );
  expect(faults).toEqual([]);
});

test('a chat state with <store/> is not deferred for an inactive client (XEP-0352 §5)', async () => {
  const faults = await faultsOf(
    [
      { do: 'clientState', by: JULIET, isActive: false, then: 'rest' },
      { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'chat', content: 'stored chat state', then: 'rest' },
      { do: 'relogin', by: JULIET, resume: false, then: 'rest' },
    ],
    { config: { 'archive.accounts': false } },
  );
  expect(faults).toEqual([]);
});

test('a chat state with <store/> outlasts the connection that never took it (THEOREMS T3, XEP-0334 §4.4)', async () => {
  const faults = await faultsOf([
    { do: 'presence', by: JULIET, priority: 0, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then: 'rest' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'stored chat state', then: 'rest' },
    { do: 'cut', by: JULIET, how: 'reset', then: 'rest' },
  ]);
  expect(faults).toEqual([]);
});

test('a session replaced while its join waits for the store leaves no occupant behind (THEOREMS T2)', async () => {
  const faults = await faultsOf(
    [
      { do: 'login', by: ROMEO, then: 'rest' },
      { do: 'join', by: ROMEO, room: 1, nick: 'own', then: 'none' },
      { do: 'relogin', by: ROMEO, resume: false, then: 'rest' },
    ],
    { servers: 2, storeLatencyMs: 40 },
  );
  expect(faults).toEqual([]);
});

test('an error that is sent again on resumption is no second bounce to the monitors (XEP-0198 §5)', async () => {
  const faults = await faultsOf([
    { do: 'login', by: ROMEO, then: 'rest' },
    { do: 'read', by: ROMEO, speed: 'stopped', then: 'rest' },
    { do: 'message', by: ROMEO, to: JULIET, isFull: true, type: 'normal', content: 'text', then: 'rest' },
    { do: 'relogin', by: ROMEO, resume: true, then: 'rest' },
  ]);
  expect(faults).toEqual([]);
});
