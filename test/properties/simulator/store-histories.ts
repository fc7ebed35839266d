/** Written-out histories in which the store's scheduling matters, each by the name of the fault that it shows
 *  (properties/mutants/code/faults.json). @module */
import { check } from '../../../properties/simulator/check.ts';
import type { Act } from '../../../properties/simulator/generator/acts.ts';
import { DEVICES, plainProfile, plainSettings } from '../../../properties/simulator/generator/settings.ts';
import type { Settings } from '../../../properties/simulator/generator/settings.ts';

const [JULIET, ROMEO, NURSE] = [0, 2, 4];

/** The seed decides the limits of batches, so each history is played with several. */
const SEEDS = 5;

const message = { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text' } as const;
const burst = { do: 'burst', to: JULIET, isFull: false, count: 8 } as const;

export const histories: Readonly<Record<string, { acts: Act[]; config?: Settings['config'] }>> = {
  'store-request-overtakes-its-account': {
    acts: [
      { do: 'login', by: ROMEO, then: 'rest' },
      { do: 'disk', server: 0, how: 'stall', forMs: 100, then: 'none' },
      { ...burst, by: ROMEO, count: 20, then: 'rest' },
    ],
  },
  'store-answers-the-wrong-request': {
    acts: [
      { do: 'login', by: ROMEO, then: 'rest' },
      { do: 'login', by: NURSE, then: 'rest' },
      { do: 'disk', server: 0, how: 'stall', forMs: 100, then: 'none' },
      { ...burst, by: ROMEO, then: 'none' },
      { do: 'misaddress', by: NURSE, to: 'no such account', type: 'chat', then: 'rest' },
    ],
  },
  'store-confirms-before-the-commit': {
    config: { 'archive.accounts': false },
    acts: [
      { ...message, then: 'rest' },
      { do: 'disk', server: 0, how: 'stall', forMs: 8_000, then: 'none' },
      { ...message, then: 'moment' },
      { do: 'restart', server: 0, signal: 'SIGKILL', step: 60, then: 'rest' },
    ],
  },
};

/** What the simulation finds in a history, as the theorem's number and the fault; undefined when all theorems hold. */
export async function faultIn(name: string, store: Settings['store']): Promise<string | undefined> {
  const { acts, config = {} } = histories[name] as (typeof histories)[string];
  const profiles = Array.from({ length: DEVICES }, () => ({ ...plainProfile, management: 'acks' as const }));
  for (let seed = 0; seed < SEEDS; seed += 1) {
    const settings = { ...plainSettings, seed, profiles, store, storeLatencyMs: 2, config };
    const found = await check({ settings, acts });
    if (found !== undefined) return `${found.theorem.number} ${found.fault}`;
  }
  return undefined;
}
