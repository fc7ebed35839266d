/** The server and `stepAccount` are one: in the simulation, each event of an account has the same effects in both.
 *  Set REPLAY_RUNS for more histories. @module */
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

test('each step of an account replays through stepAccount', { timeout: 3_600_000 }, async () => {
  const { differences, steps, compared, replayed: events } = await replayed(Number(process.env['REPLAY_RUNS'] ?? 40));
  expect(differences.slice(0, 3)).toEqual([]);
  expect(steps.get('in full')).toBeGreaterThan(0.85 * [...steps.values()].reduce((sum, count) => sum + count));
  const wanted = ['write', 'load', 'remove', 'aside', 'deliverQueue', 'deliverAnswer', 'speakForRoom', 'closeRoute'];
  expect([...compared]).toEqual(expect.arrayContaining(wanted));
  const ofSockets = ['confirmed', 'congested', 'drained', 'lost'].map((fact) => `socket.${fact}`);
  expect([...events]).toEqual(expect.arrayContaining([...ofSockets, 'store.confirmed', 'turn.due']));
});

test('every step is counted', { timeout: 60_000 }, async () => {
  let taken = 0;
  const { steps } = await replayed(2, ({ steps: queue }) => {
    const run = queue.run.bind(queue);
    queue.run = (...args) => ((taken += Number(queue.account === undefined)), run(...args));
  });
  expect([...steps.values()].reduce((sum, count) => sum + count)).toBe(taken);
});

test('a server that ignores the confirmations of its sockets is found', { timeout: 60_000 }, async () => {
  const { differences } = await replayed(2, ({ steps }) => {
    const run = steps.run.bind(steps);
    steps.run = (account, event, step, subject) =>
      run(account, event, () => (event.type === 'socket.confirmed' ? undefined : step()), subject);
  });
  expect(differences.join()).toContain('socket.confirmed');
});

test('a server with a row of its own is found', { timeout: 60_000 }, async () => {
  const { differences } = await replayed(2, ({ table: { entries } }) => {
    Object.assign(entries, { 'stream.ended': entries['stream.lost'] });
  });
  expect(differences.join()).toContain('stream.ended');
});

test('a server with a rule of delivery of its own is found', { timeout: 60_000 }, async () => {
  const { differences } = await replayed(2, ({ ports }) => {
    const { routeOrRefuse } = ports;
    ports.routeOrRefuse = (entry) => routeOrRefuse(entry) && { reach: 'store' };
  });
  expect(differences.join()).toContain('message.accepted');
});
