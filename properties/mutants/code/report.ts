/** The report of `npm run mutants -- --code`, which is also the state of a run that is under way, and its score.
 *  @module */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';

/** Who judges: the whole of `npm run properties`, or the live monitors alone. */
export const judges = ['properties', 'monitors'] as const;
export type Judge = (typeof judges)[number];

/** What came of one mutant with one judge. */
export interface Outcome {
  /** `found` has broken a theorem, `crashed` has thrown, and `endless` loops: the run fails for all three. `timed out`
   *  may be the fault of a busy machine. `runs at load` can't be switched, and is not tried. `gone` is no longer a
   *  mutant of the source. */
  result:
    'pending' | 'found' | 'crashed' | 'endless' | 'timed out' | 'missed' | 'not reached' | 'runs at load' | 'gone';
  /** The theorem and how it is broken, or what was thrown. */
  line?: string;
  /** The unit that has failed. */
  unit?: string;
  /** Units of other checks that fail too. Only `--without` looks for them. */
  others?: string[];
  /** How many units have reached the mutant, of how many that were played. */
  reached: number;
  played: number;
  /** How long the run had taken when the result was known, to the end of a batch. */
  seconds?: number;
}

export interface Row extends Partial<Record<Judge, Outcome>> {
  readonly name: string;
  /** The theorem that a written fault is meant to break. */
  readonly theorem?: string;
  /** File and line. */
  place?: string;
}

export interface Report {
  readonly release?: string;
  /** Of the machines with which the run began. */
  readonly fingerprint?: string;
  readonly seed: number;
  /** As `npm run properties` takes it; the default run unless given. */
  readonly runs?: number | undefined;
  /** How many mechanical mutants the sample was drawn from. Written faults have none. */
  readonly population?: number | undefined;
  /** The size of the sample. */
  readonly faults: number;
  readonly found: Partial<Record<Judge, number>>;
  /** The units of the last run, and those of them that fail without a mutant. */
  readonly units: Partial<Record<Judge, { readonly all: number; readonly failing: string[] }>>;
  readonly results: readonly Row[];
}

/** The labels of survivors, by their names. They are model-labelled. */
export type Labels = Readonly<Record<string, { readonly label: string; readonly reason: string }>>;

export const isFound = ({ result }: Outcome): boolean => ['found', 'crashed', 'endless'].includes(result);

/** @throws Error if the file is missing or no such report */
export function readReport(file: string): Report {
  try {
    const report = JSON.parse(readFileSync(file, 'utf8')) as Report;
    if (Array.isArray(report.results) && Number.isInteger(report.seed) && report.units !== undefined) return report;
  } catch {
    // The sentence below covers a missing file and a broken one alike.
  }
  throw new Error(`${file} is not the report of an earlier run.`);
}

/** Writes one line for each mutant, and replaces the file at once, so that an interruption leaves a whole report. */
export function writeReport(file: string, { results, ...head }: Report): void {
  const rows = results.map((row) => JSON.stringify(row)).join(',\n');
  writeFileSync(`${file}.new`, `${JSON.stringify(head).slice(0, -1)},"results":[\n${rows}\n]}\n`);
  renameSync(`${file}.new`, file);
}

export interface Score extends Readonly<Record<'found' | 'harmless' | 'harmful' | 'unlabelled', number>> {
  /** The share of the harmful mutants that is found. A survivor without a label counts as harmful. */
  readonly share: number;
}

/** @throws Error for a label that is neither `harmless` nor `harmful`, or has no reason */
export function scoreOf(rows: readonly Row[], judge: Judge, labels: Labels): Score {
  const counts = { found: 0, harmless: 0, harmful: 0, unlabelled: 0 };
  for (const { name, [judge]: outcome } of rows) {
    if (outcome === undefined || outcome.result === 'gone') continue;
    const { label, reason } = labels[name] ?? {};
    if (isFound(outcome)) counts.found += 1;
    else if (labels[name] === undefined) counts.unlabelled += 1;
    else if ((label === 'harmless' || label === 'harmful') && reason) counts[label] += 1;
    else throw new Error(`The label of "${name}" must be harmless or harmful, and have a reason.`);
  }
  const harmful = counts.found + counts.harmful + counts.unlabelled;
  return { ...counts, share: harmful === 0 ? 1 : counts.found / harmful };
}

/** The score of one judge, in words. */
export function summaryOf({ results, population, units }: Report, judge: Judge, labels: Labels): string {
  const { found, harmless, harmful, unlabelled, share } = scoreOf(results, judge, labels);
  const outcomes = results.flatMap((row) => row[judge] ?? []);
  const counts = [...Map.groupBy(outcomes, ({ result }) => result)].map(([result, all]) => `${all.length} ${result}`);
  const of = population === undefined ? 'faults' : `mutants, drawn from ${population}`;
  return [
    `The ${judge} find ${found} of ${found + harmless + harmful + unlabelled} ${of}.`,
    `  Results: ${counts.join(', ')}.`,
    `  Of ${units[judge]?.all} units, ${units[judge]?.failing.length} failed without a mutant and count for nothing.`,
    ...(population === undefined
      ? []
      : [
          `  ${found} found, ${harmless} harmless, ${harmful} harmful, ${unlabelled} unlabelled.`,
          `  Of the harmful ones, ${(100 * share).toFixed(1)} % are found, if all unlabelled ones are harmful.`,
        ]),
  ].join('\n');
}
