/** A `ResourceState` that a program has stored with 0.4.0 takes each event as it did then. @module */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { stepResource } from '../../machines/index.ts';
import type { ResourceEvent, ResourceState, ResourceStep } from '../../machines/index.ts';
import { throughJson } from '../machines/resource/events.ts';

interface Line {
  readonly state: ResourceState;
  readonly steps: readonly (ResourceStep & { readonly event: ResourceEvent })[];
}

test('each stored state of a resource gives the effects and the next state that it gave', () => {
  const text = gunzipSync(readFileSync(new URL('data-b6b4fd04/resources.jsonl.gz', import.meta.url))).toString();
  const lines = text.split('\n').map((line) => JSON.parse(line) as Line);
  expect(lines.length).toBeGreaterThan(20);
  for (const { state, steps } of lines) {
    const today = steps.map(({ event }) => ({ event, ...throughJson(stepResource(state, event)) }));
    expect(today, JSON.stringify(state)).toMatchObject(steps);
  }
});
