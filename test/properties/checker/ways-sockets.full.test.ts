/** Trace validation in long: more simulated worlds, and every scenario over sockets. Not here: the wrong cores
 *  (ways.long.test.ts). @module */
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { acceptTrace, sumOf, wordsOf } from '../../../properties/checker/ways/traces.ts';
import { historyOf } from '../../../properties/simulator/generator/history.ts';
import { traceOf } from '../../../properties/simulator/trace.ts';
import { decodeTrace } from '../../../src/core/traces/trace.ts';
import { readScenario, runScenario } from '../../scenarios/scenario.ts';
import { Sockets } from '../../support/world/sockets.ts';
import { sampleOf } from '../../support/effort.ts';

const scenarios = join(import.meta.dirname, '../../scenarios');

test.each(sampleOf([100, 110, 120, 130]))(
  'simulated worlds are ways of the composed system: ten seeds from %i',
  async (first) => {
    const traces = await Promise.all(Array.from({ length: 10 }, (_, index) => traceOf(historyOf(first + index))));
    const sum = sumOf(traces.flatMap(acceptTrace));
    expect(sum.refused, wordsOf(sum)).toBeUndefined();
    expect(sum.resources).toBeGreaterThan(50);
  },
  180_000,
);

test.each(readdirSync(scenarios).filter((name) => name.endsWith('.txt')))(
  'what a server has recorded of its sockets is a way of the composed system: %s',
  async (file) => {
    const records = mkdtempSync(join(tmpdir(), 'waystate-ways-'));
    try {
      const world = await Sockets.start({ record: { directory: records } });
      await runScenario(readScenario(readFileSync(join(scenarios, file), 'utf8')).lines, world);
      await world.dispose();
      const [record = ''] = readdirSync(records);
      const sum = sumOf(acceptTrace(decodeTrace(readFileSync(join(records, record), 'utf8'))));
      expect(sum.refused, wordsOf(sum)).toBeUndefined();
    } finally {
      rmSync(records, { recursive: true });
    }
  },
);
