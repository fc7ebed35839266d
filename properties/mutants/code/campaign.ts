/** `npm run mutants -- --code`: counts the mutants of the server's source that `npm run properties` finds. They are the
 *  written faults (fault.ts), or a sample of mechanical ones (generate.ts). Not here: the runs (search.ts). @module */
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { measuredAt } from '../../support/fingerprint.ts';
import { codeFaults, root } from './fault.ts';
import { population, sampleOf } from './generate.ts';
import labels from './labels.json' with { type: 'json' };
import { Player, sourcesOf } from './player.ts';
import { isFound, judges, readReport, scoreOf, summaryOf, writeReport } from './report.ts';
import type { Judge, Outcome, Report, Row } from './report.ts';
import type { CodeMutant } from './schemata.ts';
import { search } from './search.ts';
import type { Subject } from './search.ts';
import { unitsOf } from './units.ts';
import { mutantOf } from './written.ts';

/** The report is saved after each batch. */
const UNITS_PER_BATCH = 20;

/** The options of the command; see its `--help`. */
export interface CampaignOptions {
  readonly generated?: boolean;
  readonly sample?: number | undefined;
  readonly only?: string | undefined;
  readonly judge?: Judge | undefined;
  readonly seed?: number | undefined;
  readonly runs?: number | undefined;
  readonly jobs?: number | undefined;
  /** Seconds for one unit. */
  readonly timeout?: number | undefined;
  readonly json?: string | undefined;
  readonly resume?: boolean;
  readonly survivors?: boolean;
  /** Parts of the names of units. */
  readonly without?: readonly string[] | undefined;
}

const isAmong = (unit = '', checks: readonly string[] = []): boolean => checks.some((check) => unit.includes(check));

const pending = (): Outcome => ({ result: 'pending', reached: 0, played: 0 });

function chosenOf<T extends Row>(rows: readonly T[], only = ''): T[] {
  const chosen = rows.filter(({ name }) => name.includes(only));
  if (chosen.length === 0) throw new Error(`No fault has "${only}" in its name.`);
  return chosen;
}

function newReport(all: readonly CodeMutant[], options: CampaignOptions): Report {
  const { generated, sample = 150, seed = 1, runs, only, judge } = options;
  const rows: Row[] = generated
    ? sampleOf(all, sample, seed).map(({ name }) => ({ name, place: '' }))
    : codeFaults.map(({ name, theorem }) => ({ name, theorem, place: '' }));
  const results = chosenOf(rows, only);
  const chosen = judge === undefined && !generated ? judges : [judge ?? 'properties'];
  for (const row of results) for (const each of chosen) row[each] = pending();
  const size = generated ? all.length : undefined;
  return { ...measuredAt, seed, runs, population: size, faults: results.length, found: {}, units: {}, results };
}

/** An earlier report, in which the survivors are pending again if the options ask for that. */
function reopen(file: string, options: CampaignOptions): Report {
  const fixed = (['seed', 'runs', 'sample'] as const).find((name) => options[name] !== undefined);
  if (fixed !== undefined) throw new Error(`With --resume and --survivors, the report decides --${fixed}.`);
  if (options.resume && options.survivors) throw new Error('Give --resume or --survivors, not both.');
  const report = readReport(file);
  if ((report.population !== undefined) !== (options.generated === true))
    throw new Error(`${file} was made ${options.generated ? 'without' : 'with'} --generated.`);
  for (const row of options.survivors ? chosenOf(report.results, options.only) : [])
    for (const judge of options.judge === undefined ? judges : [options.judge])
      if (row[judge] !== undefined && !isFound(row[judge])) row[judge] = pending();
  return report;
}

/** Plays the units of one judge until no mutant is pending. */
async function measure(
  report: Report,
  judge: Judge,
  all: readonly CodeMutant[],
  { jobs = availableParallelism(), timeout = 60, without }: CampaignOptions,
  save: () => void,
): Promise<void> {
  const began = performance.now();
  const byName = new Map(all.map((mutant) => [mutant.name, mutant]));
  const rows = report.results.flatMap((row) => (row[judge] === undefined ? [] : { row, outcome: row[judge] }));
  for (const { row, outcome } of rows)
    if (outcome.result === 'pending' && !byName.has(row.name)) outcome.result = 'gone';
  const open = new Set(rows.filter(({ outcome }) => outcome.result === 'pending'));
  if (open.size === 0) return;
  const units = unitsOf(judge, report.seed, report.runs).filter(({ name }) => !isAmong(name, without));
  const first = Math.min(...[...open].map(({ outcome }) => outcome.played));
  const counted = (report.units[judge] = (first > 0 && report.units[judge]) || { all: units.length, failing: [] });
  if (counted.all !== units.length) throw new Error('The run has other histories than it had; use --survivors.');

  const mutants: CodeMutant[] = [];
  const subjects = rows.flatMap((each): Subject[] => {
    const { row, outcome } = each;
    const mutant = byName.get(row.name);
    // The reach of a mutant that an interrupted run has found is counted on.
    if (mutant === undefined || !(open.has(each) || (first > 0 && outcome.played === first))) return [];
    row.place = `${mutant.file}:${mutant.line}`;
    return [{ id: mutants.push(mutant) - 1, file: mutant.file, outcome, conflicts: new Set() }];
  });
  const sources = sourcesOf(mutants);
  const timeoutMs = 1000 * Math.min(timeout, 86_400);
  const players = Array.from({ length: Math.min(jobs, UNITS_PER_BATCH) }, () => new Player(sources, timeoutMs));
  try {
    const [atLoad = []] = await Promise.all(players.map((player) => player.start()));
    for (const { id, outcome } of subjects) if (atLoad.includes(id)) outcome.result = 'runs at load';
    for (let from = first; open.size > 0; from += UNITS_PER_BATCH) {
      const due = subjects.filter(({ outcome }) => outcome.played === from);
      const batch = units.slice(from, from + UNITS_PER_BATCH);
      const queue = batch.values();
      await Promise.all(
        players.map(async (player) => {
          for (const unit of queue) if (!(await search(unit, due, player))) counted.failing.push(unit.name);
        }),
      );
      for (const { outcome } of due) outcome.played += batch.length;
      for (const each of open) {
        const { row, outcome } = each;
        if (outcome.result === 'pending' && outcome.played < units.length) continue;
        if (outcome.result === 'pending') outcome.result = outcome.reached === 0 ? 'not reached' : 'missed';
        outcome.seconds = Math.round((performance.now() - began) / 1000);
        open.delete(each);
        const columns = [judge.padEnd(10), outcome.result.padEnd(12), `${outcome.seconds} s`.padStart(6), row.name];
        console.log([...columns, outcome.line ?? ''].join('  ').trimEnd());
      }
      save();
    }
  } finally {
    await Promise.all(players.map((player) => player.stop()));
  }
}

/** Plays the other checks against the mutants that only those in `without` have found, and adds their finds.
 *  @returns whether they find all */
async function findWithout(file: string, all: readonly CodeMutant[], options: CampaignOptions): Promise<boolean> {
  const report = reopen(file, options);
  const units = unitsOf('properties', report.seed, report.runs);
  const unknown = options.without?.find((check) => !units.some(({ name }) => name.includes(check)));
  if (unknown !== undefined) throw new Error(`No check has "${unknown}" in its name.`);
  const results = report.results.flatMap(({ name, properties: first }) => {
    const isOwn = first && [first.unit, ...(first.others ?? [])].every((unit) => isAmong(unit, options.without));
    return isOwn === true && isFound(first) ? { name, first, properties: pending() } : [];
  });
  await measure({ ...report, units: {}, results }, 'properties', all, options, () => {});
  const shared = results.filter(({ properties }) => isFound(properties));
  for (const { first, properties } of shared) (first.others ??= []).push(properties.unit ?? '');
  writeReport(file, report);
  console.log(`\nOther checks find ${shared.length} of the ${results.length} mutants that only these had found.`);
  return shared.length === results.length;
}

/** Runs the campaign, and prints each outcome and the scores. The report goes to `json`; that of a whole campaign goes
 *  to docs/reference/reports unless this is given.
 *  @returns whether the properties find at least nine in ten of the harmful mutants, where they were run
 *  @throws Error for options that don't fit together, a written fault that no longer applies, or a bad label */
export async function campaign(options: CampaignOptions): Promise<boolean> {
  const { generated = false, sample, only, judge, runs, json } = options;
  if (sample !== undefined && !generated) throw new Error('--sample needs --generated.');
  const usual = join(root, `docs/reference/reports/${generated ? 'generated' : 'code'}-mutants.json`);
  const all = generated ? population() : codeFaults.map(mutantOf);
  const isReopened = options.resume === true || options.survivors === true;
  if (options.without !== undefined && isReopened)
    throw new Error('--without goes with neither --resume nor --survivors.');
  if (options.without !== undefined) return findWithout(json ?? usual, all, options);
  const report = isReopened ? reopen(json ?? usual, options) : newReport(all, options);
  const isWhole = [only, judge, runs].every((option) => option === undefined) && (sample ?? 150) >= 150;
  const file = json ?? (isWhole || isReopened ? usual : undefined);
  const chosen = judges.filter((each) => report.results.some((row) => row[each] !== undefined));
  const save = (): void => {
    for (const each of chosen) report.found[each] = scoreOf(report.results, each, labels).found;
    if (file !== undefined) writeReport(file, report);
  };
  save();
  for (const each of chosen) if (each === (judge ?? each)) await measure(report, each, all, options, save);
  save();
  for (const each of chosen) console.log(`\n${summaryOf(report, each, labels)}`);
  return scoreOf(report.results, 'properties', labels).share >= 0.9;
}
