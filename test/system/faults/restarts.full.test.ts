/** T15 with real processes: one process and workers are stopped and killed while people chat, also with another
 *  server. Nodes have their rounds in faults.long.test.ts. @module */
import { expect, test } from 'vitest';
import { runScript, timeout } from './script.ts';

const rounds = (...args: readonly string[]): ReturnType<typeof runScript> =>
  runScript(new URL('run.ts', import.meta.url), '--remote', '--lease-ms', '700', ...args);

test.each(['process', 'workers'])('restarts: %s: no acknowledged message is lost', { timeout }, async (form) => {
  const { code, output } = await rounds('--form', form, '--rounds', '3', '--seed', '194');
  expect(code, output).toBe(0);
  for (const fault of ['kill verona', 'terminate verona']) expect(output).toContain(fault);
  expect(output).toMatch(/^round 3.* [1-9]\d* heard, \d+ of [1-9]\d* remote returned, .* [1-9]\d* new sessions$/m);
});

test('restarts: a client with presence gets all that clients without it have had', { timeout }, async () => {
  const { code, output } = await rounds('--form', 'process', '--without-presence', '--rounds', '3', '--seed', '194');
  expect(code, output).toBe(0);
  for (const fault of ['kill verona', 'terminate verona']) expect(output).toContain(fault);
});

test.each(['process', 'workers'])(
  'restarts: %s: siblings lose nothing, and archive once',
  { timeout },
  async (form) => {
    const { code, output } = await rounds('--form', form, '--siblings', '--rounds', '3', '--seed', '194');
    expect(code, output).toBe(0);
    for (const fault of ['kill verona', 'terminate verona']) expect(output).toContain(fault);
  },
);

test.each(['process', 'workers'])('restarts: %s: sessions go on across a stop', { timeout }, async (form) => {
  const settings = JSON.stringify({ resumption: { acrossRestarts: true } });
  const plan = ['--rounds', '2', '--kinds', 'terminate', '--seed', '6'];
  const { code, output } = await rounds('--form', form, ...plan, '--settings', settings);
  expect(code, output).toBe(0);
  expect(output).toMatch(/^round 2.* 0 heard again, .* [1-9]\d* resumptions, 0 new sessions$/m);
});
