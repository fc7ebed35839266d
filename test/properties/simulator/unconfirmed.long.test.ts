/** A failure is counted if it falls between a write and its confirmation, and only then. @module */
import { expect, test } from 'vitest';
import { Counts } from '../../../properties/simulator/coverage/counts.ts';
import { gapsOf } from '../../../properties/simulator/coverage/report.ts';
import type { Interruption } from '../../../properties/simulator/environment/unconfirmed.ts';
import type { Act } from '../../../properties/simulator/generator/acts.ts';
import { DESK, NURSE, PHONE, ROMEO, chat } from '../../../properties/simulator/generator/openings.ts';
import { plainProfile, plainSettings } from '../../../properties/simulator/generator/settings.ts';
import { withUnconfirmedWrites } from '../../../properties/simulator/generator/unconfirmed.ts';
import { play } from '../../../properties/simulator/play.ts';

async function interruptionsIn(acts: readonly Act[]): Promise<Interruption[]> {
  const seen: Interruption[] = [];
  const profiles = [plainProfile, { ...plainProfile, transport: 'websocket' } as const];
  const settings = { ...plainSettings, seed: 1, servers: 2, profiles } as const;
  await play({ settings, acts }, { theorems: [], onInterruption: (each) => seen.push(each) });
  return seen;
}

test.each([
  ['tcp: crash', PHONE, 0, 'SIGKILL'],
  ['websocket: stop', DESK, 0, 'SIGTERM'],
  ['outgoing link: crash of the peer', NURSE, 1, 'SIGKILL'],
] as const)('%s', async (name, to, server, signal) => {
  const login: Act = { do: 'login', by: to, then: 'rest' };
  const failure: Act = { do: 'restart', server, signal, then: 'rest' };
  const message = chat(ROMEO, to);
  expect(await interruptionsIn([login, { ...message, then: 'none' }, { ...failure, cue: 'message' }])).toEqual([name]);
  expect(await interruptionsIn([login, message, failure])).toEqual([]);
});

test('a kind that has not happened is a gap in the coverage', () => {
  const counts = new Counts();
  counts.onInterruption('bosh: crash');
  const gaps = gapsOf(counts, [], { isThorough: false, isListed: false });
  expect(gaps.filter((gap) => /^bosh: \w+$/.test(gap))).toEqual(['bosh: cut', 'bosh: stop']);
});

test('a reader that miscounts goes on doing so, unless its scene lets it resume or takes its count away', () => {
  const profiles = Array(6).fill({ ...plainProfile, management: 'acks', uncounted: 'answers' });
  const restart: Act = { do: 'restart', server: 0, signal: 'SIGTERM', then: 'rest' };
  const kinds = Array.from({ length: 200 }, (_, seed) => ({ ...plainSettings, seed, profiles }))
    .flatMap((settings) => withUnconfirmedWrites(settings, [restart]).settings.profiles)
    .map(({ management, uncounted = 'nothing' }) => `${management} leaves out ${uncounted}`);
  expect(new Set(kinds)).toEqual(
    new Set(['acks leaves out answers', 'resumption leaves out nothing', 'none leaves out nothing']),
  );
});
