/** Named timers, with and without slack. @module */
import { expect, it } from 'vitest';
import { Random } from '../../../../properties/random/world/random.ts';
import { Timers } from '../../../../src/runtime/driver/timers.ts';

/** Timers on a clock that runs only in `runOut`, which tells how often it has woken. */
function timersWith(slackMs: number) {
  const pending = new Set<{ at: number; run: () => void; unref: () => void }>();
  let now = 0;
  const timers = new Timers(
    {
      now: () => now,
      afterReading: () => {},
      setTimeout(run, delayMs) {
        expect(delayMs).toBeLessThan(2 ** 31);
        const timeout = { at: now + delayMs, run, unref: () => {} };
        pending.add(timeout);
        return timeout;
      },
      clearTimeout: (timeout) => void pending.delete(timeout as never),
    },
    slackMs,
  );
  function runOut(): number {
    let wakeUps = 0;
    for (; pending.size > 0; wakeUps += 1) {
      const next = [...pending].reduce((first, each) => (each.at < first.at ? each : first));
      pending.delete(next);
      now = next.at;
      next.run();
    }
    return wakeUps;
  }
  return { timers, runOut, now: () => now, pending };
}

it.each([0, 100])('with a slack of %i ms no timer is early, or late by more than it may be', (slackMs) => {
  const { timers, runOut, now } = timersWith(slackMs);
  const random = new Random(1);
  const fired: [delayMs: number, lateMs: number][] = [];
  for (let n = 0; n < 500; n += 1) {
    const delayMs = random.pick([0, 7, 999, 1_000, 30_000, 2 ** 31 - 1, 2 ** 33]);
    timers.start(`start ${n}`, n, () => {
      const dueAt = now() + delayMs;
      timers.start(`timer ${n}`, delayMs, () => fired.push([delayMs, now() - dueAt]));
    });
  }
  runOut();
  const mostLate = (delayMs: number) => (delayMs < 1_000 ? 0 : slackMs * Math.ceil((delayMs + slackMs) / 2 ** 31));
  expect(fired).toHaveLength(500);
  expect(fired.filter(([delayMs, lateMs]) => lateMs < 0 || lateMs > mostLate(delayMs))).toEqual([]);
});

it('a thousand timers that are due within a second wake the process ten times', () => {
  const { timers, runOut } = timersWith(100);
  let fired = 0;
  for (let n = 1; n <= 1_000; n += 1) timers.start(`ack ${n}`, 1_000 + n, () => (fired += 1));
  expect([runOut(), fired]).toEqual([10, 1_000]);
});

it('a timer can cancel and restart others that are due with it', () => {
  const { timers, runOut, now } = timersWith(100);
  const fired: string[] = [];
  const note = (name: string) => () => void fired.push(`${name} ${now()}`);
  timers.start('first', 1_010, () => {
    timers.cancel('cancelled');
    timers.start('restarted', 0, note('restarted'));
    timers.start('first', 1_000, note('first'));
  });
  timers.start('cancelled', 1_020, note('cancelled'));
  timers.start('restarted', 1_030, note('replaced'));
  timers.start('last', 1_040, note('last'));
  runOut();
  expect(fired).toEqual(['last 1100', 'restarted 1100', 'first 2100']);
});

it('cancelled timers leave no timeout that would keep the process alive', () => {
  const { timers, pending } = timersWith(100);
  for (const name of ['a', 'b', 'c']) timers.start(name, name === 'c' ? 5 : 1_000, () => {});
  timers.cancel('a');
  expect(pending.size).toBe(2);
  timers.cancelAll();
  expect(pending.size).toBe(0);
});
