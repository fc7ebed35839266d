/** The simulation of the whole server in short: seeded histories hold and repeat exactly, each theorem refutes a wrong
 *  server, and a failure is reduced. `npm run properties` plays many more. @module */
import { describe, expect, test } from 'vitest';
import { replayers } from '../../properties/replay.ts';
import { check, shrink, statements } from '../../properties/simulator/check.ts';
import type { CheckOptions } from '../../properties/simulator/check.ts';
import { kinds } from '../../properties/simulator/generator/acts.ts';
import type { Act } from '../../properties/simulator/generator/acts.ts';
import { historyOf } from '../../properties/simulator/generator/history.ts';
import type { History } from '../../properties/simulator/generator/history.ts';
import { traceOf } from '../../properties/simulator/trace.ts';
import { decodeTrace, encodeTrace } from '../../src/core/traces/trace.ts';
import { isFull, sampleOf } from '../effort.ts';
import { wrongServers } from './wrong-servers.ts';

const seeds = (count: number, first = 1) => Array.from({ length: count }, (_, index) => first + index);

/** For wrong servers that few histories can show: the act that such a history has. */
const needs: readonly (readonly [about: RegExp, (act: Act) => boolean])[] = [
  [/expires an archive/, (act) => act.do === 'clock' && act.aheadMs > 3_600_000],
  [/refused request/, (act) => act.do === 'request' && act.what === 'no such domain'],
  [/private/, (act) => act.do === 'moderate' && act.what === 'private'],
  [/session keep/, (act) => act.do === 'message' && act.then === 700],
  [/behind a stall/, (act) => act.do === 'disk' && act.how === 'stall' && act.then === 'none'],
  [/password/, (act) => act.do === 'password'],
  [/a crash has left/, (act) => act.do === 'restart' && act.signal === 'SIGKILL' && Boolean(act.step)],
  [/bookmark/, (act) => act.do === 'bookmark' && act.how === 'mute'],
  [/marker/, (act) => act.do === 'mark' && act.isGroup],
  [/wake|frozen|sleep/, (act) => act.do === 'doze'],
  [/certificate/, (act) => act.do === 'peer' && /dialback/.test(act.stage) && /somebody else/.test(act.ending)],
  [/without a deadline/, (act) => act.do === 'link' && act.how !== 'reset' && act.forMs > 500],
  [/item without its name/, (act) => act.do === 'roster' && act.change === 'set'],
  [/program/, (act) => act.do === 'announce'],
  [/forges an address/, (act) => act.do === 'foreign'],
];

async function refute(about: string, wrong: CheckOptions, name: string) {
  const only = statements.filter((each) => each.name === name);
  const [, isNeeded = () => true] = needs.find(([pattern]) => pattern.test(about)) ?? [];
  expect(only).toHaveLength(1);
  for (const seed of seeds(5_000)) {
    const history = historyOf(seed);
    const found = history.acts.some(isNeeded) ? await check(history, { ...wrong, only }) : undefined;
    if (found?.theorem.name === name) return found;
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

  test.each([
    [1, false],
    [1, true],
    [2, false],
    [2, true],
  ])('leaves a trace that is replayed without it, with a restart (%i servers, saving: %s)', async (servers, saves) => {
    const isWanted = ({ settings, acts }: History) =>
      settings.servers === servers
      && (settings.config['resumption.acrossRestarts'] === true) === saves
      && acts.some((act) => act.do === 'restart');
    const histories = seeds(400).map((seed) => historyOf(seed)).filter(isWanted).slice(0, isFull ? 5 : 2);
    const labels: string[] = [];
    for (const history of histories) {
      const trace = decodeTrace(encodeTrace(await traceOf(history)));
      const replayed = decodeTrace(encodeTrace({ ...trace, steps: [...replayers.simulation!(trace)] }));
      expect(replayed.steps).toEqual(trace.steps);
      labels.push(...trace.steps.map(({ label }) => label));
    }
    const restart = servers === 2 ? /\.test: the server starts anew$/ : /^the server starts anew$/;
    expect(labels).toContainEqual(expect.stringMatching(restart));
  });
});

describe('a wrong server', () => {
  const tried = isFull ? sampleOf(wrongServers) : wrongServers.filter((_, index) => index % 10 === 0);
  test.each(tried)('that %s is refuted', async (about, wrong, name) => {
    expect(await refute(about, wrong, name)).toBeDefined();
  });

  test('is reduced to a short story, and to a trace that names the theorem', async () => {
    const [about, wrong, name] = wrongServers[0]!;
    const found = await shrink((await refute(about, wrong, name))!, wrong);
    expect(found.history.acts.map((act) => act.do)).toEqual(['unavailable', 'message']);
    const { header, steps } = await traceOf(found.history, { ...wrong, failure: found });
    expect([header.theorem?.name, steps.at(-1)?.broken]).toEqual([name, [name]]);
    const labels = header.story?.steps.map(({ label }) => label).join('\n');
    expect(labels).toMatch(/logs in[^]* becomes unavailable[^]* writes m2 \(to /);
    expect(header.story?.ending).toBe(found.fault);
  });
});
