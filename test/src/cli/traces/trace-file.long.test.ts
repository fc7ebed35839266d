/** Traces that are cut off, long or too large, as `replay` reads them. @module */
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { replay } from '../../../../src/cli/commands/replay.ts';
import { defaultConfig } from '../../../../src/core/config/config.ts';
import { createCore } from '../../../../src/core/server.ts';
import { recorded } from '../../../../src/core/traces/recording.ts';
import { sessionHeader } from '../../../../src/core/traces/session-trace.ts';
import { encodeTrace } from '../../../../src/core/traces/trace.ts';
import type { TraceStep } from '../../../../src/core/traces/trace.ts';

const folder = mkdtempSync(join(tmpdir(), 'waystate-trace-'));
const file = join(folder, 'trace.jsonl');
afterAll(() => rmSync(folder, { recursive: true }));

function traceOf(length: number): string {
  const config = { domain: 'localhost', ...defaultConfig };
  const steps: TraceStep[] = [];
  const core = recorded(createCore(config, []), (step) => steps.push(step) > 0, { keepBodies: true });
  for (let at = 0; at < length; at += 1) core.step({ type: 'timer.fired', timer: '\\"['.repeat(3) }, at);
  return encodeTrace({ header: sessionHeader({ config, features: [], keepBodies: true }), steps });
}

async function played(text?: string) {
  if (text !== undefined) writeFileSync(file, text);
  const notes: string[] = [];
  const note = (sentence: string) => notes.push(sentence);
  return {
    ...(await replay(file, { print: () => {}, colours: false, json: false, warn: note, progress: note })),
    notes,
  };
}

test.each([
  ['in mid-line', traceOf(3).slice(0, -20), 2, 4],
  ['with the zeros of a block that was never written', traceOf(3) + '\0'.repeat(100), 3, 5],
  ['without a line break', traceOf(3).trimEnd(), 3, undefined],
  ['with a blank line', `${traceOf(3)}\r\n`, 3, undefined],
])('a trace that ends %s is read up to there', async (_, text, steps, line) => {
  expect(await played(text)).toEqual({
    exitCode: 0,
    output: `The replay matches the trace: all ${steps} steps.`,
    notes: line ? [`${file}: line ${line} is incomplete, as after a crash. The trace is read up to there.`] : [],
  });
});

test('a long trace shows its progress', async () => {
  const { notes } = await played(traceOf(1_000));
  const tenths = Array.from({ length: 10 }, (_, n) => `replayed ${100 * (n + 1)} of 1000 steps`);
  expect(notes).toEqual(['replaying 1000 steps', ...tenths]);
});

test.each([
  ['line 3: this is not JSON', () => traceOf(3).replace('{"step":2', '"step":2')],
  ['line 3: this is nested more than 1000 levels deep', () => `${traceOf(1)}${'['.repeat(5_000)}\n`],
  ['line 1: the version is "vvv', () => `{"waystate":"trace","version":"${'v'.repeat(1_000_000)}"}`],
])('a short refusal: %s', async (message, make) => {
  const { exitCode, complaint = '' } = await played(make());
  expect([exitCode, complaint.length < 1_200]).toEqual([2, true]);
  expect(complaint).toContain(message);
});

test('a trace of 200 MB is refused unread', async () => {
  writeFileSync(file, '');
  truncateSync(file, 200_000_000);
  expect((await played()).complaint).toContain('larger than 128 MiB, the limit for a trace');
});
