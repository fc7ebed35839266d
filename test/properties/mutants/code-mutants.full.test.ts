/** The parts of `npm run mutants -- --code`: the generator, the schemata, the search and the score. @module */
import { mkdtempSync, rmSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { coreHistoriesIn } from '../../../properties/commands/campaign/jobs.ts';
import type { CoreJob } from '../../../properties/commands/campaign/jobs.ts';
import { jobsOf } from '../../../properties/commands/campaign/plan.ts';
import { campaign } from '../../../properties/mutants/code/campaign.ts';
import { codeFaults } from '../../../properties/mutants/code/fault.ts';
import { mutantsIn, population, sampleOf } from '../../../properties/mutants/code/generate.ts';
import { sourcesOf } from '../../../properties/mutants/code/player.ts';
import { PROBE, Probe } from '../../../properties/mutants/code/probe.ts';
import { readReport, scoreOf, writeReport } from '../../../properties/mutants/code/report.ts';
import type { Outcome, Row } from '../../../properties/mutants/code/report.ts';
import { withSchemata } from '../../../properties/mutants/code/schemata.ts';
import { UNITS_ALONE, search } from '../../../properties/mutants/code/search.ts';
import type { Played, Subject, Trial } from '../../../properties/mutants/code/search.ts';
import { unitsOf } from '../../../properties/mutants/code/units.ts';
import type { Unit } from '../../../properties/mutants/code/units.ts';
import { mutantOf } from '../../../properties/mutants/code/written.ts';
import { check } from '../../../properties/random/theorem.ts';
import type { Theorem } from '../../../properties/random/theorem.ts';
import { allTheorems } from '../../../properties/random/theorems.ts';

const changesIn = (body: string): string[] =>
  mutantsIn('a.ts', `function f() { ${body} }`).map(({ name }) => name.replace('a.ts f: ', ''));

describe('the generator', () => {
  test.each([
    ['return a ? b : c;', ['a → true', 'a → false']],
    ['while (a) {}', ['a → false']],
    ['return a < b;', ['a < b → true', 'a < b → false', 'a < b → <= for <', 'a < b → >= for <']],
    ['return a === b;', ['a === b → true', 'a === b → false', 'a === b → !== for ===']],
    ['return a && b;', ['a && b → true', 'a && b → false', 'a && b → || for &&']],
    ['return !a;', ['!a → without !']],
    ['return [true, false];', ['true → false', 'false → true']],
    ['return a + b * c;', ['a + b * c → - for +', 'b * c → / for *']],
    ['g(); g(); a = b;', ['g(); → removed', 'g(); → removed #2', 'a = b; → removed']],
    ['if (a) return b; return c;', ['a → true', 'a → false', 'return b; → removed']],
    ["invariant(a < b, 'c'); let d: true; throw new Error(a ? b : c); return 'a' + b;", []],
  ])('%s', (body, changes) => {
    expect(changesIn(body)).toEqual(changes);
  });

  test('names survive a shift of lines, and code outside functions has no mutants', () => {
    const source = 'class A { b() { const c = () => !d; } }';
    for (const text of [source, `const e = 1 + 2;\n\n${source}`])
      expect(mutantsIn('a.ts', text).map(({ name }) => name)).toEqual(['a.ts A.b.c: !d → without !']);
  });

  test('a sample depends on the seed, and is spread over the population', () => {
    const all = Array.from({ length: 1_000 }, (_, index) => ({ name: `${index}`, index }));
    const sample = sampleOf(all, 200, 1);
    expect(new Set(sample).size).toBe(200);
    expect(sample).toEqual(expect.arrayContaining(sampleOf(all.toReversed(), 50, 1)));
    expect(sample).not.toEqual(sampleOf(all, 200, 2));
    expect(Math.abs(sample.filter(({ index }) => index < 500).length - 100)).toBeLessThan(20);
  });
});

describe('schemata', () => {
  const source = `function f(a: number, b: number): unknown[] {
    const seen: unknown[] = [];
    const note = (value: number): boolean => seen.push(value) > 2;
    if (a < 0 || b < 0 || a === b) return seen;
    if (!note(a) && a >= b) seen.push(a - b, true as const);
    else a += 2;
    for (let i = 0; i < 2; i++) note(i % 2 > 0 ? a * b : a + b);
    if (a && b) seen.push(a || b);
    return seen;
  }`;
  const mutants = mutantsIn('a.ts', source);
  const probe = new Probe(mutants.length, () => {
    throw new Error('endless');
  });
  const compile = (text: string) =>
    new Function(PROBE, `${stripTypeScriptTypes(text)}; return f;`)(probe) as (a: number, b: number) => unknown;
  const switched = compile(withSchemata('a.ts', source, mutants));
  const inputs = [-1, 0, 1, 2].flatMap((a) => [-1, 0, 1, 3].map((b) => [a, b] as const));
  const resultsOf = (f: typeof switched) => inputs.map((input) => f(...input));
  const idOf = (change: string): number => mutants.findIndex(({ name }) => name.endsWith(`: ${change}`));

  test('with no mutant on, the source behaves as before', () => {
    probe.reset([]);
    expect(resultsOf(switched)).toEqual(resultsOf(compile(source)));
  });

  test('each mutant behaves like the edited source, and changes only runs that reach it', () => {
    for (const [id, { name, start, end, text, form }] of mutants.entries()) {
      const edit = form === 'statement' ? `{${text}}` : `(${text})`;
      const edited = compile(source.slice(0, start) + edit + source.slice(end));
      for (const input of inputs) {
        probe.reset([]);
        const original = switched(...input);
        if (!probe.reached.has(id)) expect(edited(...input), name).toEqual(original);
        probe.reset([id]);
        expect(switched(...input), name).toEqual(edited(...input));
      }
    }
  });

  test('an expression without side effects is reached only where its value would differ', () => {
    const isReached = (a: number): boolean => {
      probe.reset([]);
      switched(a, 1);
      return probe.reached.has(idOf('a < 0 → <= for <'));
    };
    expect([-1, 0, 2].map(isReached)).toEqual([false, true, false]);
  });

  test('the budget ends an endless loop', () => {
    const loop = 'function f(a) { while (a > 0) a -= 1; }';
    const ofLoop = mutantsIn('a.ts', loop);
    probe.reset([ofLoop.findIndex(({ name }) => name.endsWith('removed'))], 1_000);
    expect(() => compile(withSchemata('a.ts', loop, ofLoop))(1, 0)).toThrow('endless');
  });

  test.each([
    ['mechanical mutants', population],
    ['written faults', () => codeFaults.map(mutantOf)],
  ])('all %s have names of their own, and compile in together', { timeout: 60_000 }, (_, make) => {
    const all = make();
    expect(new Set(all.map(({ name }) => name)).size).toBe(all.length);
    const texts = [...sourcesOf(all).byUrl.values()].map((text) => stripTypeScriptTypes(text));
    expect(texts.join().split(`${PROBE}.`).length - 1).toBe(all.length);
  });
});

test('the units have the histories of the run, each once', { timeout: 60_000 }, async () => {
  const jobs = jobsOf({ seed: 7, runs: 30, scale: 1, traces: '' });
  const units = unitsOf('properties', 7, 30).map(({ job }) => job);
  for (const kind of ['server', 'cluster']) {
    const seedsIn = (all: typeof jobs) =>
      all.flatMap((job) => (job.kind === kind ? Array.from({ length: job.runs }, (_, at) => job.seed + at) : []));
    expect(seedsIn(units)).toEqual(seedsIn(jobs));
  }
  const whole = jobs.find(({ kind }) => kind === 'core') as CoreJob;
  const played: unknown[] = [];
  const theorem = allTheorems.find(({ name }) => name === whole.theorems[0]) as Theorem;
  await check({ ...theorem, fault: (_, history) => void played.push(history) }, { seed: 7, runs: 30 });
  const parts = units.filter((job): job is CoreJob => job.kind === 'core' && job.core === undefined);
  const own = parts.filter((job) => job.theorems[0] === theorem.name);
  expect((await Promise.all(own.map(coreHistoriesIn))).flat()).toEqual(played);
});

describe('the search', () => {
  const unit = { name: 'server 1' } as Unit;
  const found = { failure: { result: 'found', line: 'FAILED  T3' } } as const;

  /** Four mutants in files of their own that have survived many units. This unit does not reach the last. */
  function setUp(answer: (on: readonly number[]) => Partial<Played> | false, reached = UNITS_ALONE) {
    const subjects = [0, 1, 2, 3].map((id): Subject => ({
      id,
      file: `${id}`,
      outcome: { result: 'pending', reached, played: 0 },
      conflicts: new Set(),
    }));
    const trials: string[] = [];
    const play = async ({ on }: Trial): Promise<Played> => {
      trials.push(on.join(''));
      return { reached: [0, 1, 2], passes: 1, ...answer(on) };
    };
    const run = () => search(unit, subjects, { play, stop: async () => {} });
    return { run, trials, results: () => subjects.map(({ outcome }) => outcome.result) };
  }

  test('tries mutants alone at first, and later together', async () => {
    const { run, trials } = setUp(() => false, UNITS_ALONE - 1);
    await run();
    await run();
    expect(trials).toEqual(['', '0', '1', '2', '', '012']);
  });

  test('counts nothing in a unit that fails without a mutant', async () => {
    const { run, results } = setUp(() => found);
    expect(await run()).toBe(false);
    expect(results()).toEqual(Array(4).fill('pending'));
  });

  test('blames only the mutant that fails alone, and goes on without it', async () => {
    const { run, trials, results } = setUp((on) => on.includes(1) && found);
    await run();
    await run();
    expect(results()).toEqual(['pending', 'found', 'pending', 'pending']);
    expect(trials.at(-1)).toBe('02');
  });

  test('blames neither of two that fail only together, and keeps them apart', async () => {
    const { run, trials, results } = setUp((on) => on.includes(0) && on.includes(2) && found);
    await run();
    await run();
    expect(results()).toEqual(Array(4).fill('pending'));
    expect(trials.slice(-3)).toEqual(['', '01', '2']);
  });

  test('tries a mutant again that another has kept the run from', async () => {
    const { run, results } = setUp((on) => (on.includes(0) ? { reached: [0, 1] } : on.includes(2) && found));
    await run();
    expect(results()).toEqual(['pending', 'pending', 'found', 'pending']);
  });

  test('ignores a failure that does not come again', async () => {
    let runs = 0;
    const { run, results } = setUp(() => (runs += 1) === 2 && found, 0);
    await run();
    expect(results()).toEqual(Array(4).fill('pending'));
  });
});

describe('the score', () => {
  const results = ['found', 'crashed', 'endless', 'missed', 'not reached', 'timed out', 'gone'] as const;
  const rows = results.map((result): Row => ({ name: result, properties: { result, reached: 1, played: 1 } }));
  const label = (word: string) => ({ label: word, reason: 'A reason.' });

  test('leaves out harmless survivors, and counts unlabelled ones as harmful', () => {
    const labels = { missed: label('harmless'), 'not reached': label('harmful'), found: label('harmless') };
    expect(scoreOf(rows, 'properties', labels)).toEqual({
      found: 3,
      harmless: 1,
      harmful: 1,
      unlabelled: 1,
      share: 0.6,
    });
  });

  test('refuses an unknown label', () => {
    expect(() => scoreOf(rows, 'properties', { missed: label('fine') })).toThrow('The label of "missed" must be');
  });
});

test('a second run tries the survivors of a report, or other checks', { timeout: 300_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-mutants-'));
  vi.spyOn(console, 'log').mockReturnValue();
  onTestFinished(() => {
    vi.restoreAllMocks();
    rmSync(folder, { recursive: true });
  });
  const json = join(folder, 'report.json');
  const all = population().map(({ name }) => name);
  const fatal = all.find(
    (name) => name.startsWith('machines/inbox/writer.ts pump: copy === undefined') && name.endsWith('→ true'),
  );
  const row = (name: string, result: Outcome['result']): Row => ({
    name,
    properties: { result, reached: 7, played: 9 },
  });
  const results = [row(all[0] as string, 'found'), row(fatal as string, 'missed'), row('no longer there', 'missed')];
  writeReport(json, { seed: 1, runs: 2, population: all.length, faults: 3, found: {}, units: {}, results });
  expect(await campaign({ generated: true, survivors: true, json, jobs: 1 })).toBe(true);
  const [kept, again, gone] = readReport(json).results;
  expect(kept).toEqual(results[0]);
  expect(again?.properties?.result).toMatch(/^(found|crashed|endless)$/);
  expect(gone?.properties?.result).toBe('gone');

  const check = again?.properties?.unit?.replace(/ \d+$/, '') as string;
  expect(await campaign({ generated: true, without: [check], json, jobs: 1 })).toBe(true);
  expect(readReport(json).results[1]?.properties?.others).toEqual([expect.not.stringContaining(check)]);
  const everyCheck = ['server', 'model', 'core', 'cluster'];
  expect(await campaign({ generated: true, without: everyCheck, json, jobs: 1 })).toBe(false);
  await expect(campaign({ generated: true, without: ['misspelt'], json })).rejects.toThrow('No check has');
  await expect(campaign({ resume: true, json })).rejects.toThrow('was made with --generated');
});
