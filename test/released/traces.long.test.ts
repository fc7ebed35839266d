/** Traces of the simulation of 0.2.0 (seed 4, 400 ticks, one server) and of a server of 0.5.0 still replay. @module */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { replayers } from '../../properties/commands/replay.ts';
import { replay } from '../../src/cli/commands/replay.ts';
import { decodeTrace } from '../../src/core/traces/trace.ts';
import type { TraceStep } from '../../src/core/traces/trace.ts';
import { temporaryFolder } from '../src/embedded/embedded.ts';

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
  // At a logout from a local room, a timer is now cancelled before the room's goodbye (DESIGN D21).
  const timersApart = (shown: TraceStep['shown']) => Object.groupBy(shown, ({ to }) => String(to === 'timers'));
  expect(replayed.map(({ shown }) => timersApart(shown))).toEqual(trace.steps.map(expectedOf).map(timersApart));
});

test('a record of 0.5.0 with a request during the wait for a stored message replays without a difference', async () => {
  const file = join(temporaryFolder(), 'session.jsonl');
  writeFileSync(file, gunzipSync(readFileSync(new URL('session-0.5.0.jsonl.gz', import.meta.url))));
  expect(await replay(file, { print() {}, colours: false, json: true })).toMatchObject({ exitCode: 0 });
});

test('so does one in which sessions end in local rooms, whose steps nested then', async () => {
  const file = join(temporaryFolder(), 'session.jsonl');
  writeFileSync(file, gunzipSync(readFileSync(new URL('rooms-0.5.0.jsonl.gz', import.meta.url))));
  expect(await replay(file, { print() {}, colours: false, json: true })).toMatchObject({ exitCode: 0 });
});
