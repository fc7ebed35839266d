/** A trace that the simulation of 0.2.0 saved (seed 4, 400 ticks, one server) still replays. @module */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { replayers } from '../../properties/replay.ts';
import { decodeTrace } from '../../src/core/traces/trace.ts';
import type { TraceStep } from '../../src/core/traces/trace.ts';

/** 0.2.0 gave the header before this step's error the id of the replaced stream, which RFC 6120 §4.3.3 forbids. */
const corrected = { step: 16, repeatedId: 'pp4mrbkw6oqf8eop', newId: '12df2d1b7dddfe60' };

const expectedOf = ({ step, shown }: TraceStep): TraceStep['shown'] =>
  step === corrected.step
    ? shown.map(({ to, what }) => ({ to, what: what.replace(corrected.repeatedId, corrected.newId) }))
    : shown;

test('a simulation of 0.2.0 is replayed from its steps, with the same output', () => {
  const trace = decodeTrace(gunzipSync(readFileSync(new URL('simulation-0.2.0.jsonl.gz', import.meta.url))).toString());
  const replayed = [...replayers.simulation!(trace)];
  expect(replayed).toHaveLength(152);
  expect(replayed.map(({ shown }) => shown)).toEqual(trace.steps.map(expectedOf));
});
