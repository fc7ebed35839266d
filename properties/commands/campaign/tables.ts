/** What a campaign has judged, as the commands print it. Not here: what it has covered (../../simulator/coverage).
 *  @module */
import { allowanceNames } from '../../support/allowances.ts';
import type { Allowance } from '../../support/allowances.ts';
import type { Model } from '../../models/model.ts';
import type { Counts } from '../../simulator/coverage/counts.ts';
import { excuses } from '../../simulator/excuses.ts';
import type { ExcuseName } from '../../simulator/excuses.ts';
import type { Outcome } from '../../simulator/obligations.ts';
import { skips } from '../../simulator/skips.ts';
import type { Skip } from '../../simulator/skips.ts';
import type { Statement } from '../../simulator/theorem.ts';

const excuseNames = Object.keys(excuses) as ExcuseName[];
const skipNames = Object.keys(skips) as Skip[];

const INDENT = ' '.repeat(56);

export const shareOf = (met: number, owed: number): string => (owed > 0 ? `${Math.floor((100 * met) / owed)} %` : '-');

export const columns = (cells: readonly (number | string)[]): string =>
  cells.map((each) => String(each).padStart(9)).join('');

/** How many obligations of a theorem were met, excused and skipped. */
export function outcomesOf(counts: Counts, theorem: Pick<Statement, 'name'>): [number, number, number] {
  const sum = (names: readonly Outcome[]): number =>
    names.reduce((total, name) => total + counts.outcomesOf(theorem, name), 0);
  return [sum(['judged']), sum(excuseNames), sum(skipNames)];
}

/** For each theorem: what was owed, and how much of that was met, excused and skipped, each with its reasons. */
export function obligationsOf(counts: Counts, theorems: readonly Pick<Statement, 'number' | 'name'>[]): string {
  const rows = theorems.flatMap((theorem) => {
    const countOf = (name: Outcome | Allowance): number => counts.outcomesOf(theorem, name);
    const [met, excused, skipped] = outcomesOf(counts, theorem);
    const listOf = (title: string, names: readonly (Outcome | Allowance)[]): string[] => {
      const reasons = names.flatMap((name) => (countOf(name) > 0 ? `${countOf(name)} ${name}` : []));
      return reasons.length > 0 ? [`${INDENT}${title}: ${reasons.join(', ')}`] : [];
    };
    const [owed, dead] = [met + excused + skipped, countOf('dead-connection')];
    const [alive, running] = [shareOf(met, owed - dead), shareOf(met, owed - dead - countOf('in-memory'))];
    return [
      `  ${theorem.number.padEnd(5)}${columns([owed, met, excused, skipped, shareOf(met, owed)])}  ${theorem.name}`,
      ...(dead > 0 ? [`${INDENT}judged: ${alive} without dead connections, ${running} without crashes too`] : []),
      ...listOf('excused', excuseNames),
      ...listOf('skipped', skipNames),
      ...listOf('allowances', allowanceNames),
    ];
  });
  return [
    '            owed  =  met + excused + skipped   judged',
    ...rows,
    '\n  docs/explanation/failure-model.md explains the excuses, and `npm run report -- --show skips` the skips.',
    '  Allowances are counted beside the obligations, and properties/support/allowances.ts explains them.',
  ].join('\n');
}

/** The excuses, skips and allowances of some theorems together, such as `3 block`. */
export const reasonsOf = (counts: Counts, theorems: readonly Pick<Statement, 'name'>[]): string[] =>
  [...excuseNames, ...skipNames, ...allowanceNames].flatMap((name) => {
    const count = theorems.reduce((total, theorem) => total + counts.outcomesOf(theorem, name), 0);
    return count > 0 ? `${count} ${name}` : [];
  });

/** For each model: how often the server was compared with it. */
export function modelsOf(counts: Counts, models: readonly Model[]): string {
  const rowOf = (model: Model): string =>
    `  ${model.number.padEnd(5)}${columns([counts.outcomesOf(model, 'judged')])}  ${model.name}`;
  return [`       ${columns(['judged'])}`, ...models.map(rowOf)].join('\n');
}
