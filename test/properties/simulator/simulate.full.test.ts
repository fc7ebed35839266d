/** The simulation of the whole server: histories repeat exactly, each theorem refutes a wrong server, and a failure is
 *  reduced. Not here: that the theorems hold (`npm run check`). @module */
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { replayers } from '../../../properties/commands/replay.ts';
import { check, shrink, statements } from '../../../properties/simulator/check.ts';
import type { CheckOptions } from '../../../properties/simulator/check.ts';
import { kinds } from '../../../properties/simulator/generator/acts.ts';
import type { Act } from '../../../properties/simulator/generator/acts.ts';
import { historyOf } from '../../../properties/simulator/generator/history.ts';
import type { History } from '../../../properties/simulator/generator/history.ts';
import { traceOf } from '../../../properties/simulator/trace.ts';
import { decodeTrace, encodeTrace } from '../../../src/core/traces/trace.ts';
import { sampleOf } from '../../support/effort.ts';
import { wrongServers } from './wrong-servers.ts';

const seeds = (count: number, first = 1) => Array.from({ length: count }, (_, index) => first + index);

/** Whether the device of an act has enabled push from the start, or goes to sleep with it. */
const isWoken = ({ by }: { readonly by: number }, { settings, acts }: History): boolean =>
  settings.profiles[by]?.push === true || acts.some((act) => act.do === 'doze' && act.by === by);

/** Whether a device goes to sleep, and somebody then speaks in a room that it had joined before. */
function isVisitedAsleep(act: Act, { acts }: History): boolean {
  if (act.do !== 'doze') return false;
  const at = acts.indexOf(act);
  const rooms = acts.slice(0, at).flatMap((each) => (each.do === 'join' && each.by === act.by ? each.room : []));
  return acts.slice(at).some((each) => (each.do === 'visit' || each.do === 'say') && rooms.includes(each.room));
}

/** For wrong servers that few histories can show: the act that such a history has. */
const needs: readonly (readonly [about: RegExp, (act: Act, history: History) => boolean])[] = [
  [/expires an archive/, (act) => act.do === 'clock' && act.aheadMs > 3_600_000],
  [/refused request/, (act) => act.do === 'request' && act.what === 'no such domain'],
  [/private/, (act) => act.do === 'moderate' && act.what === 'private'],
  [/behind a stall/, (act) => act.do === 'disk' && act.how === 'stall' && act.then === 'none'],
  [/operator changes a password/, (act, all) => act.do === 'password' && act.who === 'operator' && isWoken(act, all)],
  [/password/, (act) => act.do === 'password'],
  [/socket has drained/, (act, { acts }) => act.do === 'read' && acts.some((other) => /burst|flood/.test(other.do))],
  [/a crash has left/, (act) => act.do === 'restart' && act.signal === 'SIGKILL' && Boolean(act.step)],
  [/bookmark/, (act) => act.do === 'bookmark' && act.how === 'mute'],
  [/marker/, (act) => act.do === 'mark' && act.isGroup],
  [/nobody for a room/, isVisitedAsleep],
  [/wake/, (act) => act.do === 'doze'],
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
    const isPromising = history.acts.some((act) => isNeeded(act, history));
    const found = isPromising ? await check(history, { ...wrong, only }) : undefined;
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
  test.each([
    [1, false],
    [1, true],
    [2, false],
    [2, true],
  ])('repeats byte for byte, and its trace replays a restart (%i servers, saving: %s)', async (servers, saves) => {
    const isWanted = ({ settings, acts }: History) =>
      settings.servers === servers
      && (settings.config['resumption.acrossRestarts'] === true) === saves
      && acts.some((act) => act.do === 'restart');
    const histories = seeds(400).map((seed) => historyOf(seed)).filter(isWanted).slice(0, 5);
    const labels: string[] = [];
    for (const [index, history] of histories.entries()) {
      const text = encodeTrace(await traceOf(history));
      if (index % 2 === 0) expect(encodeTrace(await traceOf(history))).toBe(text);
      const trace = decodeTrace(text);
      const replayed = decodeTrace(encodeTrace({ ...trace, steps: [...replayers.simulation!(trace)] }));
      // For thousands of steps, Node's comparison takes a fraction of the time of `toEqual`.
      if (!isDeepStrictEqual(replayed.steps, trace.steps)) expect(replayed.steps).toStrictEqual(trace.steps);
      labels.push(...trace.steps.map(({ label }) => label));
    }
    const restart = servers === 2 ? /\.test: the server starts anew$/ : /^the server starts anew$/;
    expect(labels).toContainEqual(expect.stringMatching(restart));
  });
});

describe('a wrong server', () => {
  test.each(sampleOf(wrongServers))('that %s is refuted', async (about, wrong, name) => {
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
