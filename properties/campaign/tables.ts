/** What a campaign has judged, as the commands print it. Not here: what it has covered (../simulator/coverage).
 *  @module */
import type { Model } from '../models/model.ts';
import type { Counts } from '../simulator/coverage/counts.ts';
import { excuses } from '../simulator/excuses.ts';
import type { ExcuseName } from '../simulator/excuses.ts';
import { knownFaults } from '../simulator/known-faults.ts';
import type { Statement } from '../simulator/theorem.ts';

const [excuseNames, faultNames] = [excuses, knownFaults].map((table) => Object.keys(table) as ExcuseName[]) as [
  ExcuseName[],
  ExcuseName[],
];

const columns = (cells: readonly (number | string)[]): string => cells.map((each) => String(each).padStart(9)).join('');

/** For each theorem: the obligations that were met, that were excused, and that a known fault has left unmet. */
export function obligationsOf(counts: Counts, theorems: readonly Statement[]): string {
  const sum = (some: readonly Statement[], names: readonly ExcuseName[]): number =>
    some.flatMap((theorem) => names.map((name) => counts.outcomesOf(theorem, name))).reduce((a, b) => a + b, 0);
  const rows = theorems.map((theorem) => {
    const cells = [counts.outcomesOf(theorem, 'judged'), sum([theorem], excuseNames), sum([theorem], faultNames)];
    return `  ${theorem.number.padEnd(5)}${columns(cells)}  ${theorem.name}`;
  });
  const list = (names: readonly ExcuseName[]): string[] =>
    names.map((name) => `       ${columns([sum(theorems, [name])])}  ${name}`);
  return [
    `       ${columns(['judged', 'excused', 'known'])}`,
    ...rows,
    '\n  Excused (docs/explanation/failure-model.md, "What can still be lost")',
    ...list(excuseNames),
    '\n  Known faults of the server (properties/simulator/known-faults.ts)',
    ...list(faultNames),
  ].join('\n');
}

/** For each model: how often the server was compared with it. */
export function modelsOf(counts: Counts, models: readonly Model[]): string {
  const rowOf = (model: Model): string =>
    `  ${model.number.padEnd(5)}${columns([counts.outcomesOf(model, 'judged')])}  ${model.name}`;
  return [`       ${columns(['judged'])}`, ...models.map(rowOf)].join('\n');
}
