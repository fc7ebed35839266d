/** The reports of long runs in docs/reference/reports: what each has found, and at which release.
 *  Not here: how they are made (../report.ts). @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CampaignRecord } from '../../../properties/commands/campaign/record.ts';
import { fingerprint } from '../../../properties/support/fingerprint.ts';
import labels from '../../../properties/mutants/code/labels.json' with { type: 'json' };
import { scoreOf } from '../../../properties/mutants/code/report.ts';
import type { Report } from '../../../properties/mutants/code/report.ts';
import type { Summary } from '../../../properties/mutants/run.ts';
import type { ReportName, ReportSheet } from '../../../src/inspector/data/theorems.ts';

type Seen = Readonly<Record<string, number>>;
export interface Explored {
  readonly check: string;
  readonly scope: string;
  readonly states: number;
  readonly transitions: number;
  readonly depth: number;
  readonly seen: Seen;
}
export interface Scheduled {
  readonly check: 'core schedules' | 'schedules of two cores';
  readonly scope: string;
  readonly schedules: number;
  readonly premises: Seen;
}

/** The content of each file. */
export interface Reports extends Record<ReportName, object> {
  readonly campaign: CampaignRecord;
  readonly explore: readonly (Explored | Scheduled)[];
  readonly spin: { readonly scopes: readonly { readonly name: string; readonly outcome: string }[] };
  readonly mutants: Summary;
  readonly 'generated-mutants': Report;
  readonly 'code-mutants': Report;
}

const folder = join(import.meta.dirname, '..', '..', 'reference', 'reports');

export const readReport = <Name extends ReportName>(name: Name): Reports[Name] =>
  JSON.parse(readFileSync(join(folder, `${name}.json`), 'utf8')) as Reports[Name];

/** Whether a report, or a row of one that is a list, was made with other machines. One without a fingerprint was. */
export const isOlder = (report: object, now = fingerprint): boolean =>
  [report].flat().some((part: { readonly fingerprint?: string }) => part.fingerprint !== now);

/** The release at which a report was measured. In one that is a list, each row has it.
 *  @throws Error if it names none */
export function releaseOf(report: object): string {
  const [{ release } = {}]: readonly { readonly release?: string }[] = [report].flat();
  if (release === undefined) throw new Error('A report in docs/reference/reports names no release; make it anew.');
  return release;
}

export const counted = (value: number): string => value.toLocaleString('en-US');
export const sum = (values: readonly number[]): number => values.reduce((all, each) => all + each, 0);

/** Wilson's 95 % interval of a share, in whole percent. */
export function intervalOf(found: number, of: number): readonly [low: number, high: number] {
  const z = 1.96;
  const spread = z * Math.sqrt((found * (of - found)) / of + z ** 2 / 4);
  const percent = (offset: number): number => Math.round((100 * (found + z ** 2 / 2 + offset)) / (of + z ** 2));
  return [percent(-spread), percent(spread)];
}

type Told = Pick<ReportSheet, 'title' | 'command' | 'result'>;

function ofCampaign({ seed, played, failures }: CampaignRecord): Told {
  const { server, model, core, cluster, guarantees } = played;
  return {
    title: 'The campaign',
    command: `npm run simulate -- --seed ${seed} --runs ${server}`,
    result:
      `${failures.length} of ${counted(sum(Object.values(played)))} histories failed. There were ${counted(server)} of `
      + `the whole server, ${counted(model)} of models, ${counted(core)} of the core, ${counted(cluster)} of a cluster `
      + `and ${counted(guarantees)} of the two guarantees.`,
  };
}

function ofExplorer(rows: Reports['explore']): Told {
  const states = rows.flatMap((row) => ('states' in row ? row.states : []));
  const schedules = rows.flatMap((row) => ('schedules' in row ? row.schedules : []));
  return {
    title: 'The explorer',
    command: 'npm run explore -- --scope full',
    result:
      `It visited ${counted(sum(states))} states in ${states.length} scopes, and played ${counted(sum(schedules))} `
      + `schedules of ${schedules.length} programmes.`,
  };
}

function ofSpin({ scopes }: Reports['spin']): Told {
  const same = scopes.filter(({ outcome }) => outcome === 'same').length;
  const result = `It counted the same as the explorer in ${same} of ${scopes.length} scopes.`;
  return { title: 'SPIN', command: 'npm run spin', result };
}

function ofMachines({ machines }: Summary): Told {
  const all = (field: keyof Summary['machines'][string]): string =>
    counted(sum(Object.values(machines).map((tally) => tally[field])));
  return {
    title: 'Wrong machines',
    command: 'npm run mutants -- --every-killer',
    result:
      `A statement refutes ${all('killed')} of ${all('mutants')} mutants. Of the others, ${all('sameTable')} have the `
      + `machine's table, ${all('equivalentInScope')} can't be told from it within the bounds, and ${all('survivors')} `
      + 'survive. Further statements that refute a mutant are looked for in scopes of up to 6,000 states.',
  };
}

function ofSample({ seed, runs, faults, population = 0, results, units }: Report): Told {
  const { found, harmless, harmful, unlabelled } = scoreOf(results, 'properties', labels);
  const tried = found + harmless + harmful + unlabelled;
  const { all = 0, failing = [] } = units.properties ?? {};
  const fewer = runs === undefined ? '' : ` --runs ${runs}`;
  return {
    title: 'Mechanical mutants of the code',
    command: `npm run mutants -- --code --generated --sample ${faults} --seed ${seed}${fewer}`,
    result:
      `The properties find ${found} of ${tried} mutants, drawn from ${counted(population)}. That is `
      + `${Math.round((100 * found) / tried)} %, with a 95 % interval of ${intervalOf(found, tried).join(' to ')} % `
      + `(Wilson). Of the ${tried - found} survivors, ${harmless} ${harmless === 1 ? 'is' : 'are'} model-labelled as `
      + `harmless. Of its ${counted(all)} units of histories, ${failing.length} failed without a `
      + 'mutant.',
  };
}

function ofWritten({ seed, faults, results }: Report): Told {
  return {
    title: 'Model-written faults',
    command: `npm run mutants -- --code --judge properties --seed ${seed}`,
    result:
      `The properties find ${scoreOf(results, 'properties', labels).found} of the ${faults} that it lists.`
      + ' The checks were written against these faults, so that says little about others.',
  };
}

function sheetOf<Name extends ReportName>(name: Name, tell: (report: Reports[Name]) => Told): ReportSheet {
  const report = readReport(name);
  return { name, ...tell(report), release: releaseOf(report) };
}

export const reportSheets = (): readonly ReportSheet[] => [
  sheetOf('campaign', ofCampaign),
  sheetOf('generated-mutants', ofSample),
  sheetOf('code-mutants', ofWritten),
  sheetOf('explore', ofExplorer),
  sheetOf('spin', ofSpin),
  sheetOf('mutants', ofMachines),
];
