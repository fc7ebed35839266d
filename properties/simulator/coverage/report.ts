/** The table of coverage, and the gaps in it. @module */
import { writeFileSync } from 'node:fs';
import { statements } from '../check.ts';
import type { Counts, Tally } from './counts.ts';
import { exceptionOf } from './exceptions.ts';
import type { AreaCoverage } from './functions.ts';

/** The share of each area's functions that must run. */
const LEAST_SHARE = 0.95;

export interface ReportOptions {
  /** What is rare must occur, too. */
  readonly isThorough: boolean;
  /** Every count is listed, and not only the sums. */
  readonly isListed: boolean;
}

function talliesOf(counts: Counts): [title: string, Tally][] {
  const byName = new Map(statements.map((each) => [`${each.number} ${each.name}`, counts.outcomesOf(each, 'judged')]));
  return [
    ['input types', counts.tallies.inputs],
    ['machine transitions', counts.transitions],
    ['failures between a write and its confirmation', counts.tallies.interruptions],
    ['theorems with an obligation that was met', byName],
  ];
}

const shareOf = ({ total, missed }: AreaCoverage): number => (total - missed.length) / total;

const isBeyondReach = (name: string): boolean => /impossible|elsewhere/.test(exceptionOf(name)?.kind ?? '');

/** Whatever can occur and has not, and whatever has occurred though an exception says that it can't. */
export function gapsOf(counts: Counts, areas: readonly AreaCoverage[], { isThorough }: ReportOptions): string[] {
  const isDue = (name: string): boolean => {
    const kind = exceptionOf(name)?.kind;
    return kind === undefined || (kind === 'rare' && isThorough);
  };
  return [
    ...talliesOf(counts).flatMap(([, tally]) =>
      [...tally].flatMap(([name, count]) => {
        if (count > 0) return isBeyondReach(name) ? `${name} occurs, and needs no exception` : [];
        return isDue(name) ? name : [];
      }),
    ),
    ...areas.flatMap((each) =>
      shareOf(each) >= LEAST_SHARE ? [] : `functions of the ${each.area}: ${each.missed.join(', ')}`,
    ),
  ];
}

export function tableOf(counts: Counts, areas: readonly AreaCoverage[], { isListed }: ReportOptions): string {
  const row = (covered: number, total: number, what: string): string =>
    `  ${String(covered).padStart(4)} of ${String(total).padEnd(4)} ${what}`;
  const line = (count: number, name: string): string => {
    const exception = count === 0 ? exceptionOf(name) : undefined;
    return `    ${String(count).padStart(12)}  ${name}${exception ? `  (${exception.kind}: ${exception.reason})` : ''}`;
  };
  const tallies = talliesOf(counts).flatMap(([title, tally]) => {
    const missing = [...tally].filter(([, count]) => count === 0).map(([name]) => exceptionOf(name)?.kind ?? 'missed');
    const kinds = [...new Set(missing)].map((kind) => `${missing.filter((each) => each === kind).length} ${kind}`);
    const sum = row(
      tally.size - missing.length,
      tally.size,
      kinds.length > 0 ? `${title} (${kinds.join(', ')})` : title,
    );
    return [sum, ...(isListed ? [...tally].map(([name, count]) => line(count, name)) : [])];
  });
  const functions = areas.flatMap((each) => [
    row(
      each.total - each.missed.length,
      each.total,
      `functions of the ${each.area} (${(100 * shareOf(each)).toFixed(1)} %)`,
    ),
    ...(isListed ? each.missed.map((name) => line(0, name)) : []),
  ]);
  return [`Coverage${isListed ? '' : ' (--coverage lists each count)'}`, ...tallies, ...functions].join('\n');
}

/** Records the transitions that so many histories have taken in under one of a hundred, and those that none has. */
export function recordRare(counts: Counts, histories: number): void {
  const open = [...counts.historiesByTransition].filter(([name]) => !isBeyondReach(name));
  const namesOf = (isMeant: (count: number) => boolean): string[] =>
    open.flatMap(([name, count]) => (isMeant(count) ? name : []));
  const recorded = {
    histories,
    rare: namesOf((count) => count > 0 && count < histories / 100),
    unreached: namesOf((count) => count === 0),
  };
  writeFileSync(new URL('rare.json', import.meta.url), `${JSON.stringify(recorded, undefined, 2)}\n`);
}
