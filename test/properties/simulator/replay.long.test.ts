/** The server and `stepAccount` have the same lifecycles: in the simulation, each of their events has the same effects
 *  in both. Set REPLAY_RUNS for more histories. @module */
import { expect, test } from 'vitest';
import { historyOf } from '../../../properties/simulator/generator/history.ts';
import { play } from '../../../properties/simulator/play.ts';
import { AccountReplay } from '../../../properties/simulator/replay/replay.ts';
import { noErrors } from '../../../properties/simulator/theorems/resources.ts';
import type { Kernel } from '../../../src/core/kernel/kernel.ts';
import { kernelIn } from '../../../src/core/server.ts';
import type { Core } from '../../../src/core/server.ts';

async function replayed(runs: number, change: (kernel: Kernel) => void = () => {}) {
  const replay = new AccountReplay();
  const wrapCore = (core: Core) => (change(kernelIn(core)!), replay.wrapCore(core));
  for (let seed = 1; seed <= runs; seed += 1)
    expect(await play(historyOf(seed), { theorems: [noErrors], wrapCore })).toBeUndefined();
  return replay;
}

test('each step of a lifecycle replays through stepAccount', { timeout: 3_600_000 }, async () => {
  const { differences, compared, replayed: events } = await replayed(Number(process.env['REPLAY_RUNS'] ?? 40));
  expect(differences.slice(0, 3)).toEqual([]);
  expect([...compared]).toEqual(
    expect.arrayContaining(['deliverQueue', 'deliverAnswer', 'speakForRoom', 'closeRoute']),
  );
  expect([...events]).toEqual(expect.arrayContaining(['resource.bound', 'stream.lost', 'timer.expired']));
});

test('a server with a row of its own is found', { timeout: 60_000 }, async () => {
  const { differences } = await replayed(2, ({ table: { entries } }) => {
    Object.assign(entries, { 'stream.ended': entries['stream.lost'] });
  });
  expect(differences.join()).toContain('stream.ended');
});
