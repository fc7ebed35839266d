/** The script of the format `bundle` runs where there is nothing but the language. @module */
import { constants, createContext, runInContext } from 'node:vm';
import { expect, test } from 'vitest';
import { initialResource, recipientsOf, stepResource } from '../../../machines/index.ts';
import type * as Entry from '../../../src/machine-formats/bundle/entry.ts';
import { machinesScript } from '../../../src/machine-formats/bundle/script.ts';
import { accountVectors } from '../../../src/machine-formats/joined/account.ts';
import type { AccountTrace } from '../../../src/machine-formats/joined/account.ts';
import { version } from '../../../src/support/version.ts';

const script = machinesScript();
const bare = createContext(constants.DONT_CONTEXTIFY);
const waystate = runInContext(`delete globalThis.console;\n${script};\nwaystate`, bare) as typeof Entry;
const json = (value: unknown): string => JSON.stringify(value);

test('bundle: both ways to step an account pass its vectors', () => {
  const [head = '', ...traces] = accountVectors().trim().split('\n');
  expect(traces.length).toBeGreaterThan(20);
  for (const trace of traces) {
    let state = waystate.initialAccount(json(JSON.parse(head).settings));
    const account = waystate.openAccount(state);
    for (const { event, effects, ignored = false } of (JSON.parse(trace) as AccountTrace).steps) {
      const steps = [waystate.stepAccount(state, json(event)), account.step(json(event))].map((it) => JSON.parse(it));
      for (const step of steps) expect([step.effects, step.ignored]).toEqual([effects, ignored]);
      state = json(steps[0].state);
    }
    expect(JSON.parse(account.save())).toEqual(JSON.parse(state));
  }
});

test('bundle: the functions of a resource answer as those of the package', () => {
  const event = { type: 'presence.available', priority: 1 } as const;
  const step = stepResource(initialResource(), event);
  expect(waystate.stepResource(waystate.initialResource(), json(event))).toBe(json(step));
  expect(waystate.hearsPresence(json(step.state))).toBe('true');
  expect(waystate.recipientsOf('{}', json({ desk: step.state }))).toBe(json(recipientsOf({}, { desk: step.state })));
});

test('bundle: it names its release', () => {
  expect(waystate.version()).toBe(json(version));
});

test('bundle: it refuses what is not JSON text, and carries the licences of its code', () => {
  expect(() => waystate.initialAccount({} as never)).toThrow('must be JSON text');
  expect(script.match(/Permission is hereby granted/g)).toHaveLength(2);
});
