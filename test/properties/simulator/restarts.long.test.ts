/** T15 on the whole simulated server: a stop or a crash before each step of the core, and the wrong servers that the
 *  theorem must refute. @module */
import { expect, test } from 'vitest';
import { check } from '../../../properties/simulator/check.ts';
import type { Act } from '../../../properties/simulator/generator/acts.ts';
import type { History } from '../../../properties/simulator/generator/history.ts';
import { DEVICES, plainProfile, plainSettings } from '../../../properties/simulator/generator/settings.ts';
import { statements as specified } from '../../../properties/simulator/specification/statements.ts';
import type { Store } from '../../../src/core/store/store.ts';

const [JULIET, ROMEO, NURSE] = [0, 2, 4];
type Signal = 'SIGTERM' | 'SIGKILL';

const message = (to: number, then: Act['then'] = 'rest'): Act => ({
  do: 'message',
  by: ROMEO,
  to,
  isFull: false,
  type: 'chat',
  content: 'text',
  then,
});
const restart = (signal: Signal, step = 0, then: Act['then'] = 'rest'): Act => ({
  do: 'restart',
  server: 0,
  signal,
  step,
  then,
});
const present: readonly Act[] = [JULIET, ROMEO, NURSE].map((by) => ({ do: 'login', by, then: 'rest' }));
const partition: Act = { do: 'link', how: 'unanswered', forMs: 8_000, then: 'none' };

function historyOf(acts: readonly Act[], config = {}): History {
  const profile = { ...plainProfile, management: 'resumption', presence: 0 } as const;
  const profiles = Array.from({ length: DEVICES }, () => profile);
  const network = { servers: 2, storeLatencyMs: 2, latencyMs: 2 } as const;
  return { settings: { ...plainSettings, ...network, seed: 1, profiles, config }, acts: [...present, ...acts] };
}

const stops: readonly (readonly [Signal, object])[] = [
  ['SIGKILL', {}],
  ['SIGTERM', {}],
  ['SIGTERM', { 'resumption.acrossRestarts': true }],
];

test.each(stops)(
  'restarts: every theorem holds with %s before each step, %j (THEOREMS T15)',
  async (signal, config) => {
    const faults: string[] = [];
    // A message to each kind of recipient is settled within so many steps.
    for (const step of Array.from({ length: 24 }, (_, index) => index + 1)) {
      const acts = [restart(signal, step, 'none'), message(JULIET, 'none'), message(NURSE, 'rest'), ...present];
      const found = await check(historyOf(acts, config));
      if (found !== undefined) faults.push(`step ${step}: ${found.fault}`);
    }
    expect(faults).toEqual([]);
  },
);

/** A store that does something else with the requests whose text matches. */
const wrong = (pattern: RegExp, instead: (request: never, store: Store) => unknown) => (store: Store) => {
  const perform = async (request: never): Promise<unknown> =>
    pattern.test(JSON.stringify(request)) ? instead(request, store) : store.perform(request);
  return { ...store, perform } as Store;
};

const detached: readonly Act[] = [{ do: 'cut', by: JULIET, how: 'reset', then: 'rest' }, message(JULIET)];

const refuted: Record<string, readonly [readonly Act[], (store: Store) => Store]> = {
  'the queue of a link is only in memory': [
    [partition, message(NURSE), restart('SIGTERM', 0, 130)],
    wrong(/note\.write.*outbound/, () => null),
  ],
  'the queue of a detached session is only in memory': [
    [...detached, restart('SIGKILL')],
    wrong(/archive\.append/, (request: { entries: object[] }, store) =>
      store.perform({ ...request, entries: request.entries.map((each) => ({ ...each, log: undefined })) } as never),
    ),
  ],
  'an error for a sender who has left is dropped': [
    [{ ...partition, forMs: 120_000 }, message(NURSE), { do: 'close', by: ROMEO, how: 'tag', then: 130 }],
    wrong(/archive\.append.*type=\\"error/, () => ['no-owner']),
  ],
  'the position advances before the client acknowledges': [
    [...detached, restart('SIGKILL')],
    wrong(/inbox\.save/, (request: { ledger: object }, store) =>
      store.perform({ ...request, ledger: { ...request.ledger, open: [] } } as never),
    ),
  ],
};

test.each(Object.entries(refuted))('restarts: T15 refutes a server where %s', async (_, [acts, wrapStore]) => {
  expect((await check(historyOf(acts)))?.fault).toBeUndefined();
  const found = await check(historyOf(acts), { only: [specified.survival], wrapStore });
  expect(found?.fault).toMatch(/is neither read nor returned/);
});
