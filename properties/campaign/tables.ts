/** What a campaign has judged, as the commands print it. Not here: what it has covered (../simulator/coverage).
 *  @module */
import type { Model } from '../models/model.ts';
import type { Counts } from '../simulator/coverage/counts.ts';
import { excuses } from '../simulator/excuses.ts';
import type { ExcuseName } from '../simulator/excuses.ts';
import type { Statement } from '../simulator/theorem.ts';

const excuseNames = Object.keys(excuses) as ExcuseName[];

const columns = (cells: readonly (number | string)[]): string => cells.map((each) => String(each).padStart(9)).join('');

/** For each theorem: the obligations that were met, and those that were excused. */
export function obligationsOf(counts: Counts, theorems: readonly Statement[]): string {
  const sum = (some: readonly Statement[], names: readonly ExcuseName[]): number =>
    some.flatMap((theorem) => names.map((name) => counts.outcomesOf(theorem, name))).reduce((a, b) => a + b, 0);
  const rows = theorems.map((theorem) => {
    const cells = [counts.outcomesOf(theorem, 'judged'), sum([theorem], excuseNames)];
    return `  ${theorem.number.padEnd(5)}${columns(cells)}  ${theorem.name}`;
  });
  const list = (names: readonly ExcuseName[]): string[] =>
    names.map((name) => `       ${columns([sum(theorems, [name])])}  ${name}`);
  return [
    `       ${columns(['judged', 'excused'])}`,
    ...rows,
    '\n  Excused (docs/explanation/failure-model.md, "What can still be lost")',
    ...list(excuseNames),
  ].join('\n');
}

/** For each model: how often the server was compared with it. */
export function modelsOf(counts: Counts, models: readonly Model[]): string {
  const rowOf = (model: Model): string =>
    `  ${model.number.padEnd(5)}${columns([counts.outcomesOf(model, 'judged')])}  ${model.name}`;
  return [`       ${columns(['judged'])}`, ...models.map(rowOf)].join('\n');
}
