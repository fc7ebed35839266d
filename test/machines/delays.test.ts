/** The lengths of delays, as hosts and actors read them from the machines. Spec: DESIGN D21.
 *  Not here: edited lengths (edits.full.test.ts). @module */
import { expect, test } from 'vitest';
import { SimulatedClock, createActor } from 'xstate';
import { iqMachine } from '../../machines/resource/iq.ts';
import { configSchema } from '../../src/config/config-schema.ts';
import schema from '../../src/config/config.schema.json' with { type: 'json' };

test("config.schema.json, which editors read, has the machines' delays as its defaults", () => {
  expect(schema).toEqual(configSchema);
});

test('an actor takes 0 for a delay that it is not provided with, as released', () => {
  const clock = new SimulatedClock();
  const machines = [iqMachine, iqMachine.provide({ delays: { requestTimeout: 2 } })];
  const actors = machines.map((machine) => createActor(machine, { clock }).start());
  clock.increment(1);
  expect(actors.map((actor) => actor.getSnapshot().status)).toEqual(['done', 'active']);
});
