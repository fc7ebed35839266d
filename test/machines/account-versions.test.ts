/** The state of a large account has getters. It behaves as its JSON does, and no later step changes it. @module */
import { expect, test } from 'vitest';
import { initialAccount, stepAccount } from '../../machines/index.ts';
import type { AccountEvent, AccountState } from '../../machines/index.ts';
import { Random } from '../../properties/random/world/random.ts';
import { actions, worldAfter, worldOf } from '../../src/machine-formats/joined/account-actions.ts';
import type { Action } from '../../src/machine-formats/joined/account-actions.ts';

const often: readonly Action[] = ['chat', 'chat', 'store answers', 'store answers', 'phone enables acks'];
const choices = [...actions.keys(), ...often, ...often, ...often, ...often, ...often];
const json = <T>(value: T): T => JSON.parse(JSON.stringify(value));

/** A session in many rooms, which takes no messages, keeps the account large. */
const opening: AccountEvent<string>[] = [
  { type: 'resource.bound', session: 'bot', resource: 'bot' },
  { type: 'presence.available', session: 'bot', priority: -1 },
  ...Array.from(
    { length: 20 },
    (_, room) => ({ type: 'directed.available', session: 'bot', room: `${room}` }) as const,
  ),
];

const seeds = Array.from({ length: Number(process.env['VERSIONS_RUNS'] ?? 8) }, (_, seed) => seed);

test.for(seeds)('the same effects and states as through JSON, in history %i', (seed) => {
  const random = new Random(seed);
  let state = initialAccount<string>({ pageSize: 2, window: seed % 2 ? 3 : 100 });
  for (const event of opening) ({ state } = stepAccount(state, event));
  expect(Object.getOwnPropertyDescriptor(state, 'messages')).toHaveProperty('get');
  let world = worldOf(json(state));
  const earlier: (readonly [AccountState<string>, AccountState<string>])[] = [];
  for (let count = 0; count < 300; count += 1) {
    const event = actions.get(random.pick(choices))?.(world);
    if (event === undefined || event.type === 'server.restarted') continue;
    // A state may be stepped twice.
    if (random.chance(0.05)) stepAccount(state, { type: 'stream.lost', session: 'bot' });
    const [step, wanted] = [stepAccount(state, event), json(stepAccount(world.account, event))];
    expect({ ...step, state: 0 }).toEqual({ ...wanted, state: 0 });
    ({ state } = step);
    world = worldAfter(world, event, wanted);
    if (random.chance(0.1)) earlier.push([state, wanted.state]);
  }
  for (const [kept, wanted] of earlier) expect(json(structuredClone(kept))).toEqual(wanted);
});

test('the state of a large account has the values of its JSON', () => {
  const message = { type: 'message.accepted', message: 'x', from: 'romeo' } as const;
  const bound = { type: 'resource.bound', session: 'phone', resource: 'phone' } as const;
  let [state, json] = [initialAccount(), initialAccount()];
  for (const event of [bound, ...Array<AccountEvent>(20).fill(message)]) {
    ({ state } = stepAccount(state, event));
    json = JSON.parse(JSON.stringify(stepAccount(json, event).state)) as typeof json;
  }
  expect(Object.getOwnPropertyDescriptor(state, 'log')).toHaveProperty('get');
  expect(JSON.parse(JSON.stringify(state))).toEqual(json);
});
