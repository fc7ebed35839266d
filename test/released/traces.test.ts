/** A trace that the simulation of 0.2.0 saved (seed 4, 400 ticks, one server) still replays. @module */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { replayers } from '../../properties/replay.ts';
import { decodeTrace } from '../../src/core/traces/trace.ts';

test('a simulation of 0.2.0 is replayed from its steps, with the same output', () => {
  const trace = decodeTrace(gunzipSync(readFileSync(new URL('simulation-0.2.0.jsonl.gz', import.meta.url))).toString());
  const replayed = [...replayers.simulation!(trace)];
  expect(replayed).toHaveLength(152);
  expect(replayed.map(({ shown }) => shown)).toEqual(trace.steps.map(({ shown }) => shown));
});
