/** The report of a campaign, which `npm run simulate -- --json FILE` writes. Not here: what the commands print
 *  (summary.ts, tables.ts). @module */
import { measuredAt } from '../../support/fingerprint.ts';
import { models } from '../../models/all.ts';
import { statements } from '../../simulator/check.ts';
import { allTheorems } from '../../random/theorems.ts';
import type { Campaign } from './campaign.ts';
import type { Job } from './jobs.ts';
import { outcomesOf } from './tables.ts';

export interface CampaignRecord {
  readonly release: string;
  readonly fingerprint: string;
  readonly seed: number;
  /** How many histories of each kind were played. */
  readonly played: Campaign['played'];
  /** Each history that has failed. */
  readonly failures: readonly { readonly name: string; readonly cause: string }[];
  /** By statement of the simulation. */
  readonly obligations: Readonly<Record<string, readonly [met: number, excused: number, skipped: number]>>;
  /** By model: how often the server was compared with it. */
  readonly comparisons: Readonly<Record<string, number>>;
  /** By theorem of the core alone. */
  readonly core: Readonly<Record<string, { readonly histories: number; readonly premises: number }>>;
}

/** @param done the jobs that the campaign has played */
export function recordOf({ played, findings, counts }: Campaign, seed: number, done: readonly Job[]): CampaignRecord {
  const ofCore = done.flatMap((job) => (job.kind === 'core' && job.core === undefined ? job : []));
  const historiesOf = (name: string): number =>
    ofCore.reduce((sum, { theorems, runs }) => sum + (theorems.includes(name) ? runs : 0), 0);
  return {
    ...measuredAt,
    seed,
    played,
    failures: [...findings.values()].flat().map(({ name, cause }) => ({ name, cause })),
    obligations: Object.fromEntries(statements.map((each) => [each.name, outcomesOf(counts, each)])),
    comparisons: Object.fromEntries(models.map((each) => [each.name, counts.outcomesOf(each, 'judged')])),
    core: Object.fromEntries(
      allTheorems.map(({ name }) => [name, { histories: historiesOf(name), premises: counts.premisesOf(`: ${name}`) }]),
    ),
  };
}
