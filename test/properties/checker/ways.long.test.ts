/** Trace validation: what the real core does in every scenario, in simulated worlds and over sockets is one of the ways
 *  of the composed system that the explorer checks, and a core with a wrong wire has none. @module */
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { acceptTrace, sumOf, wordsOf } from '../../../properties/checker/ways/traces.ts';
import { historyOf } from '../../../properties/simulator/generator/history.ts';
import { traceOf } from '../../../properties/simulator/trace.ts';
import { accept } from '../../../properties/checker/ways/ways.ts';
import type { Accepted } from '../../../properties/checker/ways/ways.ts';
import { wrongWires } from '../../../properties/checker/ways/wrong-wires.ts';
import type { Core } from '../../../src/core/server.ts';
import { recorded } from '../../../src/core/traces/recording.ts';
import { decodeTrace } from '../../../src/core/traces/trace.ts';
import type { TraceStep } from '../../../src/core/traces/trace.ts';
import { readScenario, runScenario } from '../../scenarios/scenario.ts';
import { InProcess } from '../../support/world/in-process.ts';
import { Sockets } from '../../support/world/sockets.ts';

const directory = join(import.meta.dirname, '../../scenarios');
const scenarios = readdirSync(directory).filter((name) => name.endsWith('.txt'));
const linesOf = (file: string): ReturnType<typeof readScenario>['lines'] =>
  readScenario(readFileSync(join(directory, file), 'utf8')).lines;

/** Plays a scenario, and follows what the core does in it.
 *  @param around stands in for the core; a wrong one may end the dialogue early */
async function acceptScenario(file: string, around?: (core: Core) => Core): Promise<Accepted> {
  const steps: TraceStep[] = [];
  const world = new InProcess({
    around: (core) => recorded(around?.(core) ?? core, (step) => steps.push(step) > 0, { keepBodies: true }),
  });
  world.tolerant = around !== undefined;
  const played = runScenario(linesOf(file), world);
  await (around === undefined ? played : played.catch(() => {}));
  await world.dispose();
  return accept(steps);
}

/** Most of a run must be what the explorer takes too, or the check says little about what was explored. */
function expectMostIsExplored({ cascades, decisions }: Accepted): void {
  expect(cascades.explored).toBeGreaterThan(4 * cascades.added);
  expect(decisions.explored).toBeGreaterThan(4 * decisions.added);
}

describe('ways of the composed system', () => {
  test('every scenario is one', async () => {
    const all: Accepted[] = [];
    for (const file of scenarios) {
      const accepted = await acceptScenario(file);
      expect(accepted.refused, `${file}\n${wordsOf(accepted)}`).toBeUndefined();
      all.push(accepted);
    }
    const sum = sumOf(all);
    expect(sum.resources).toBeGreaterThan(100);
    expectMostIsExplored(sum);
  });

  test('simulated worlds are some, with their faults and crashes', async () => {
    const traces = await Promise.all([1, 2, 3, 4, 5, 6].map((seed) => traceOf(historyOf(seed))));
    const sum = sumOf(traces.flatMap(acceptTrace));
    expect(sum.refused, wordsOf(sum)).toBeUndefined();
    expect(sum.resources).toBeGreaterThan(10);
    expectMostIsExplored(sum);
  });

  test.each(['rooms-last-word.txt', 'directed-presence.txt', 'resource-conflict.txt'])(
    'what a server has recorded of its sockets is one: %s',
    async (file) => {
      const records = mkdtempSync(join(tmpdir(), 'waystate-ways-'));
      try {
        const world = await Sockets.start({ record: { directory: records } });
        await runScenario(linesOf(file), world);
        await world.dispose();
        const [record = ''] = readdirSync(records);
        const sum = sumOf(acceptTrace(decodeTrace(readFileSync(join(records, record), 'utf8'))));
        expect(sum.refused, wordsOf(sum)).toBeUndefined();
        expect(sum.resources).toBeGreaterThan(1);
      } finally {
        rmSync(records, { recursive: true });
      }
    },
  );

  test.each(wrongWires)('a core that $name has none', async ({ around }) => {
    const found = sumOf([
      await acceptScenario('rooms-last-word.txt', around),
      await acceptScenario('blocking-and-the-end.txt', around),
    ]);
    expect(found.refused).toBeDefined();
    expect(wordsOf(found)).toMatch(/no way is left at step \d+ .*\n {4}the core: .+\n {4}the composed system: .+/);
  });

  test('a trace that is not of one core from its start is not followed', () => {
    expect(() =>
      acceptTrace({
        header: { waystate: 'trace', version: 1, kind: 'watched', title: 'A part', replay: {} },
        steps: [],
      }),
    ).toThrow('of kind watched');
  });
});
