/** T1.b of the simulation gives verdicts where clients are away or don't read, and refutes wrong servers. @module */
import { expect, test } from 'vitest';
import { check } from '../../../properties/simulator/check.ts';
import type { CheckOptions } from '../../../properties/simulator/check.ts';
import { openfireWires } from '../../../machines/openfire-wires.ts';
import type { Act } from '../../../properties/simulator/generator/acts.ts';
import { DESK } from '../../../properties/simulator/generator/openings.ts';
import { DEVICES, plainProfile, plainSettings } from '../../../properties/simulator/generator/settings.ts';
import { independence } from '../../../properties/simulator/independence.ts';
import { noteOutcomes } from '../../../properties/simulator/outcomes.ts';
import type { Outcomes } from '../../../properties/simulator/outcomes.ts';
import { play } from '../../../properties/simulator/play.ts';
import { rewire } from '../../../src/core/server.ts';
import { JULIET, ROMEO } from './written-history.ts';
import { deafAfterUnavailable, deafTo } from './wrong-servers.ts';

const available: Act = { do: 'presence', by: JULIET, priority: 0, then: 'rest' };
const message: Act = {
  do: 'message',
  by: ROMEO,
  to: JULIET,
  isFull: false,
  type: 'chat',
  content: 'text',
  then: 'rest',
};
const burst: Act = { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 8, then: 'rest' };

/** The fault, and how each obligation has ended. An even seed removes presence, and an odd one reverses it. */
async function verdictOf(seed: number, acts: readonly Act[], wrong?: CheckOptions) {
  const outcomes: string[] = [];
  const settings = { ...plainSettings, seed, profiles: Array.from({ length: DEVICES }, () => plainProfile) };
  const onOutcome = (_theorem: unknown, outcome: string): void => void outcomes.push(outcome);
  const found = await check({ settings, acts }, { ...wrong, only: [independence], onOutcome });
  return { fault: found?.fault, outcomes };
}

test.each<[string, CheckOptions, number, Act[], string]>([
  [
    'has no route before initial presence',
    { wrapCore: (core) => rewire(core, openfireWires) },
    2,
    [available, message],
    'at once',
  ],
  ['ends a route with unavailable presence', deafAfterUnavailable, 1, [available, message], 'at once'],
  ['lets stored messages wait for presence', deafTo(/^wait /), 2, [message], 'in the end'],
])('a server that %s is refuted', async (_about, wrong, seed, acts, when) => {
  expect((await verdictOf(seed, acts, wrong)).fault).toContain(`with other presence it is not read ${when}`);
  expect(await verdictOf(seed, acts)).toEqual({ fault: undefined, outcomes: ['judged', 'judged'] });
});

test('an alert is compared although the phone that presence has chosen loses its connection', async () => {
  const profiles = Array.from({ length: DEVICES }, () => ({ ...plainProfile, management: 'resumption' }) as const);
  const acts: Act[] = [
    available,
    ...[DESK, ROMEO].map((by): Act => ({ do: 'login', by, then: 'rest' })),
    { do: 'read', by: JULIET, speed: 'stopped', then: 'none' },
    { ...message, type: 'headline', then: 'moment' },
    { do: 'cut', by: JULIET, how: 'reset', then: 'rest' },
  ];
  const outcomes = new Set<string>();
  const onOutcome = (_theorem: unknown, outcome: string): void => void outcomes.add(outcome);
  const found = await check(
    { settings: { ...plainSettings, seed: 2, profiles }, acts },
    { only: [independence], onOutcome },
  );
  expect([found?.fault, [...outcomes]]).toEqual([undefined, ['judged']]);
});

test('messages for a client that has stopped reading are compared in the end', async () => {
  const acts: Act[] = [available, { do: 'read', by: JULIET, speed: 'stopped', then: 'rest' }, burst];
  expect(await verdictOf(2, acts)).toEqual({ fault: undefined, outcomes: Array(8).fill('judged') });
});

test('a message is not compared if it is returned because its server has crashed after reading it', async () => {
  // The user of this device is on the second server. The first crashes after it has read two messages of her burst.
  const by = 4;
  const crash: Act = { do: 'restart', server: 0, signal: 'SIGKILL', step: 3, isAtStore: false, then: 'none' };
  const profiles = Array.from({ length: DEVICES }, () => plainProfile);
  const settings = {
    ...plainSettings,
    seed: 1,
    servers: 2,
    store: 'batched',
    storeLatencyMs: 2,
    latencyMs: 2,
  } as const;
  const outcomes: Outcomes = new Map();
  await play(
    { settings: { ...settings, profiles }, acts: [{ ...message, by }, crash, { ...burst, by }] },
    { theorems: [], watch: (world, context) => noteOutcomes(world, context, outcomes) },
  );
  const final = [...outcomes.values()].filter(({ when }) => when === 'in the end');
  expect(final.map(({ isRead, skip }) => [isRead, skip])).toEqual([
    [true, undefined],
    ...Array(8).fill([false, 'failure']),
  ]);
});
