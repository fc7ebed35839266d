/** What a whole run has judged and covered, on one screen. Not here: each statement by itself (tables.ts). @module */
import { clusterOutcomesOf } from '../../simulator/cluster/commands.ts';
import { clusterTheorems } from '../../simulator/cluster/theorems/all.ts';
import { models } from '../../models/all.ts';
import { statements } from '../../simulator/check.ts';
import type { Counts } from '../../simulator/coverage/counts.ts';
import { allTheorems } from '../../random/theorems.ts';
import type { Campaign } from './campaign.ts';
import { columns, outcomesOf, reasonsOf, shareOf } from './tables.ts';

/** The subject of each theorem of docs/reference/theorems.md. */
export const titles: Readonly<Record<string, string>> = {
  T1: 'messages do not depend on presence',
  T2: 'goodbyes come before the route closes',
  T3: 'every message has one fate',
  T4: 'stanzas keep their order',
  T5: 'presence does not leak',
  T6: 'whoever saw a resource come sees it go',
  T7: 'subscriptions follow RFC 6121',
  T8: 'sessions end, and leave nothing behind',
  T9: 'stream management loses and repeats nothing',
  T10: 'nothing passes a block',
  T11: 'a cluster behaves like one server',
  T12: 'no invariant of the server is broken',
  T13: 'every device has every message',
  T14: 'nobody waits for a flood',
  T15: 'an acknowledged message survives a restart',
  T16: 'a sleeping device is woken',
  T17: 'beliefs about rooms and contacts become true',
  T18: 'nobody acts in another’s name',
};

/** What one statement has judged: the obligations that were met, excused and skipped, or a model's comparisons. */
interface Judged {
  readonly number: string;
  readonly outcomes?: readonly [met: number, excused: number, skipped: number];
  readonly compared?: number;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);
const countOf = (counts: readonly number[]): string => `${counts.filter(Boolean).length} of ${counts.length}`;

const judgedIn = (counts: Counts): Judged[] => [
  ...statements.map((each) => ({ number: each.number, outcomes: outcomesOf(counts, each) })),
  ...clusterTheorems.map(({ name }) => ({ number: 'T11', outcomes: clusterOutcomesOf(counts.tallies.premises, name) })),
  ...models.map((each) => ({ number: each.number, compared: counts.outcomesOf(each, 'judged') })),
];

/** The theorem's number of each statement that has had a verdict; for those of the core alone, their name. */
export const statementsJudgedIn = (counts: Counts): string[] => [
  ...judgedIn(counts).flatMap(({ number, outcomes, compared = 0 }) => ((outcomes?.[0] ?? compared) > 0 ? number : [])),
  ...allTheorems.flatMap(({ name }) => (counts.premisesOf(`: ${name}`) > 0 ? name : [])),
];

/** How many obligations and comparisons have had a full verdict, and the excuses, skips and allowances of the rest. */
export function casesIn(counts: Counts): { judged: number; leftOut: [reason: string, count: number][] } {
  const { outcomes, premises } = counts.tallies;
  const ofServer = [...outcomes].filter(([key]) => !key.endsWith(': judged'));
  const ofCluster = [...premises].filter(([key]) => /^nodes: \w+ (excused|skipped): /.test(key));
  return {
    judged: sum(judgedIn(counts).map((each) => each.outcomes?.[0] ?? each.compared ?? 0)),
    leftOut: [...ofServer, ...ofCluster].map(([key, count]) => [key.replace(/.*: /, ''), count]),
  };
}

function rowOf(number: string, parts: readonly Judged[]): string {
  const cells = [0, 1, 2].map((index) => sum(parts.map(({ outcomes }) => outcomes?.[index] ?? 0)));
  const compared = sum(parts.map((each) => each.compared ?? 0));
  const share = shareOf(cells[0] ?? 0, sum(cells));
  return `  ${number.padEnd(5)}${columns([sum(cells), ...cells, share, compared])}  ${titles[number] ?? ''}`;
}

/** What the judges of a guarantee have excused, skipped and allowed, in lines of at most 120 columns (DESIGN D23). */
function leftOutOf(counts: Counts, guarantee: string): string[] {
  const parts = statements.filter(({ number }) => number.split('.')[0] === guarantee);
  const text = `Left out of ${guarantee}: ${reasonsOf(counts, parts).join(', ') || 'nothing'}`;
  return (text.match(/\S.{0,114}(,|$)/g) ?? []).map((line, index) => `${index === 0 ? '  ' : '    '}${line}`);
}

/** One row for each theorem, the numbers of histories, and the coverage. */
export function summaryOf({ counts, played }: Campaign): string {
  const judged = judgedIn(counts);
  const rows = [...Map.groupBy(judged, ({ number }) => number.replace(/\..*/, ''))]
    .toSorted(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
    .map(([number, parts]) => rowOf(number, parts));
  return [
    '            owed  =  met + excused + skipped   judged   models  (obligations, and comparisons with models)',
    ...rows,
    ...['T1', 'T2'].flatMap((number) => leftOutOf(counts, number)),
    `\nHistories: ${played.server} of the whole server, ${played.model} of models, ${played.core} of the core alone, `
      + `${played.cluster} of a cluster.`,
    `They have judged ${statementsJudgedIn(counts).length} of ${judged.length + allTheorems.length} statements, `
      + `and taken ${countOf([...counts.transitions.values()])} transitions.`,
  ].join('\n');
}
