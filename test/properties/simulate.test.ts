/** The simulation of the whole server in short: seeded histories hold and repeat exactly, each theorem refutes a wrong
 *  server, and a failure is reduced. `npm run properties` plays many more. @module */
import { describe, expect, test } from 'vitest';
import { replayers } from '../../properties/replay.ts';
import { check, shrink, statements } from '../../properties/simulator/check.ts';
import type { CheckOptions } from '../../properties/simulator/check.ts';
import { dialogueOf } from '../../properties/simulator/dialogue.ts';
import { kinds } from '../../properties/simulator/generator/acts.ts';
import { historyOf } from '../../properties/simulator/generator/history.ts';
import type { History } from '../../properties/simulator/generator/history.ts';
import { traceOf } from '../../properties/simulator/trace.ts';
import { decodeTrace, encodeTrace } from '../../src/core/traces/trace.ts';
import { isFull } from '../effort.ts';
import { wrongServers } from './wrong-servers.ts';

const seeds = (count: number, first = 1) => Array.from({ length: count }, (_, index) => first + index);

/** @param needs only histories with such an act are played */
async function refute(wrong: CheckOptions, name: string, needs?: string) {
  const only = statements.filter((each) => each.name === name);
  expect(only).toHaveLength(1);
  for (const seed of seeds(1_500)) {
    const history = historyOf(seed);
    if (needs !== undefined && !history.acts.some((act) => act.do === needs)) continue;
    const found = await check(history, { ...wrong, only });
    if (found !== undefined) return found;
  }
  return undefined;
}

describe('the generator', () => {
  const histories = seeds(400).map((seed) => historyOf(seed));

  test('makes every kind of act', () => {
    const made = new Set(histories.flatMap(({ acts }) => acts.map((act) => act.do)));
    expect(kinds.filter((kind) => !made.has(kind))).toEqual([]);
  });

  test('leaves most servers at their defaults, and switches features off or lowers limits in the others', () => {
    const configs = histories.map(({ settings }) => settings.config);
    expect(configs.filter((config) => Object.keys(config).length === 0).length).toBeGreaterThan(histories.length / 2);
    const changed = new Set(configs.flatMap((config) => Object.keys(config)));
    for (const key of ['archive.accounts', 'pubsub.enabled', 'push', 'offline.limit']) expect(changed).toContain(key);
  });
});

describe('the whole server', () => {
  test.each(seeds(10))('keeps every theorem in history %i (THEOREMS T1-T10, T13)', async (seed) => {
    expect((await check(historyOf(seed)))?.fault).toBeUndefined();
  });

  test('does the same in the same history, byte for byte (DESIGN §2)', async () => {
    const textOf = async (seed: number) => encodeTrace(await traceOf(historyOf(seed)));
    for (const seed of seeds(isFull ? 10 : 2)) expect(await textOf(seed)).toBe(await textOf(seed));
  });

  test('leaves a trace that is replayed without it, also of two servers and a restart', async () => {
    const isWanted = ({ settings, acts }: History) =>
      settings.servers === 2 && acts.some((act) => act.do === 'restart');
    const trace = decodeTrace(encodeTrace(await traceOf(seeds(200).map((seed) => historyOf(seed)).find(isWanted)!)));
    expect(trace.steps.map(({ label }) => label)).toContainEqual(expect.stringMatching(/\.test: the server starts anew$/));
    const replayed = decodeTrace(encodeTrace({ ...trace, steps: [...replayers.simulation!(trace)] }));
    expect(replayed.steps.map(({ label, shown }) => [label, shown])).toEqual(trace.steps.map(({ label, shown }) => [label, shown]));
  });
});

describe('a wrong server', () => {
  test.each(wrongServers.filter((_, index) => isFull || index % 10 === 0))('that %s is refuted', async (_, wrong, name) => {
    expect((await refute(wrong, name, /wake|woken|sleep/.test(name) ? 'doze' : undefined))?.theorem.name).toBe(name);
  });

  test('is reduced to a short dialogue, and to a trace that names the theorem', async () => {
    const [, wrong, name] = wrongServers[0]!;
    const found = await shrink((await refute(wrong, name))!, wrong);
    expect(found.history.acts.map((act) => act.do)).toEqual(['unavailable', 'message']);
    expect(await dialogueOf(found.history, found, wrong)).toMatch(/logs in[^]*: unavailable[^]*: message \(to /);
    const { header, steps } = await traceOf(found.history, { ...wrong, failure: found });
    expect([header.theorem?.name, steps.at(-1)?.broken]).toEqual([name, [name]]);
  });
});
