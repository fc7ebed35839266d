/** Homes under watch: what a trace shows of requests and notes, and what monitors find. @module */
import { expect, test } from 'vitest';
import type { Effect } from '../../../src/core/effect.ts';
import type { Core } from '../../../src/core/server.ts';
import { recorded } from '../../../src/core/traces/recording.ts';
import { redacted } from '../../../src/core/watching/redaction.ts';
import { HomeMonitors } from '../../../src/monitors/homes.ts';
import { Clustered } from '../../support/world/clustered.ts';
import { juliet, romeo } from './pair.ts';

/** One person writes to the other, whose home then dies. */
async function meet(around: (core: Core, shard: number) => Core): Promise<void> {
  const world = new Clustered({ nodes: 2, shards: 2, config: { archive: {} }, around });
  for (const name of [juliet, romeo]) await world.account(name);
  const [she, he] = [await world.connect(juliet, 'balcony'), await world.connect(romeo, 'orchard')];
  he.send(`<presence to="${juliet}@localhost"><status>nightingale</status></presence>`);
  for (const id of ['1', '2'])
    she.send(`<message id="${id}" to="${romeo}@localhost" type="chat"><body>nightingale</body></message>`);
  await world.settle();
  await world.kill('n1');
  await world.dispose();
}

test('the trace of a home names requests and notes, and shows nothing that is in them', async () => {
  const steps: unknown[] = [];
  await meet((core) => recorded(core, (step) => steps.push(step) > 0, { keepBodies: false }));
  const text = JSON.stringify(steps).replaceAll('\\', '');
  for (const kind of ['home.ask', 'home.pass', 'stream.admit', 'stanza.route', 'note.write', 'note.list'])
    expect(text).toContain(kind);
  expect(text).not.toMatch(/nightingale|"newcomer":\{|"text":"\{/);
});

test.each([
  [
    {
      type: 'errand.arrived',
      id: 1,
      errand: { type: 'of.tomorrow', proof: 'lark', pin: 1234, to: ['lark'], more: { type: 'lark' } },
    },
  ],
  [
    {
      type: 'store',
      request: 1,
      operation: { op: 'home.ask', shard: 1, errand: { type: 'of.tomorrow', proof: 'lark' } },
    },
  ],
  [{ type: 'store', request: 0, operation: { op: 'home.tomorrow', reply: 'lark' } }],
  [{ type: 'store', request: 1, operation: { op: 'note.tomorrow', key: 'lark', text: 'lark' } }],
])('kinds and fields that a later release adds are hidden, also where bodies are kept: %j', (value) => {
  const text = JSON.stringify(redacted(value, { keepBodies: true }));
  expect(text).toContain('tomorrow');
  expect(text).not.toMatch(/lark|1234/);
});

test('a doubled message from another home is found, and that outlives its home (THEOREMS T3)', async () => {
  const monitors = new HomeMonitors(() => {});
  const doubled = (effects: readonly Effect[] = []): Effect[] =>
    effects.flatMap((each) => (each.type === 'send' && each.xml.startsWith('<message') ? [each, each] : [each]));
  const twice = (core: Core): Core => ({
    ...core,
    step: (input, at) => doubled(core.step(input, at)),
    order: (order, at) => doubled(core.order(order, at)),
  });
  await meet((core, shard) => monitors.watch(twice(core), shard));
  expect(monitors.violations[0]?.sentence).toContain(`shard 1: message 1 of ${juliet}@localhost/balcony is read twice`);
  expect(
    monitors
      .lights()
      .filter(({ violations }) => violations > 0)
      .map(({ name }) => name),
  ).toEqual(['every message has one fate']);
});
