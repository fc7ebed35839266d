/** `waystate replay` of a record from a release that had no shutdown machine. @module */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { replay } from '../../../../src/cli/commands/replay.ts';
import { createCore } from '../../../../src/core/server.ts';
import { recorded } from '../../../../src/core/traces/recording.ts';
import { sessionHeader } from '../../../../src/core/traces/session-trace.ts';
import { encodeTrace } from '../../../../src/core/traces/trace.ts';
import type { TraceStep } from '../../../../src/core/traces/trace.ts';
import { worldConfig } from '../../../support/world/in-process.ts';

const directory = mkdtempSync(join(tmpdir(), 'waystate-traces-'));
afterAll(() => rmSync(directory, { recursive: true }));

test.each([
  { has: 'both', kept: 2, exitCode: 0 },
  { has: 'none', kept: 0, exitCode: 0 },
  { has: 'only one', kept: 1, exitCode: 1 },
])('the replay of a stop with $has of its transitions exits with $exitCode', async ({ kept, exitCode }) => {
  const making = { config: worldConfig, features: [], keepBodies: false };
  const steps: TraceStep[] = [];
  const keep = (step: TraceStep): boolean => steps.push({ ...step, transitions: step.transitions.slice(0, kept) }) > 0;
  recorded(createCore(worldConfig, []), keep, making).step({ type: 'server.stopping' }, 0);
  const file = join(directory, 'stop.jsonl');
  writeFileSync(file, encodeTrace({ header: sessionHeader(making), steps }));
  expect(await replay(file, { print: () => {}, colours: false, json: false })).toMatchObject({ exitCode });
});
