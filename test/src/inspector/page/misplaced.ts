/** Compares a picture of one of Waystate's machines with the rows and columns of its states. @module */
import type { MachineSheet } from '../../../../src/inspector/data/sheets.ts';
import type { Rectangle } from '../../../../src/inspector/page/diagram/overview/graph.js';

/** The pairs of siblings that stand the wrong way round. A narrow picture may put two columns into one. */
export function misplacedIn({ states }: MachineSheet, boxes: ReadonlyMap<string, Rectangle>) {
  const placed = states.map(({ path, cell }) => {
    const { x, y, width, height } = boxes.get(path)!;
    const isLeaf = !states.some((each) => each.path.startsWith(`${path}.`));
    return { path, level: path.replace(/[^.]*$/, ''), isLeaf, ...cell!, x: x + width / 2, y: y + height / 2 };
  });
  const pairs = placed.flatMap((a) => placed.flatMap((b) => (a.level === b.level ? { a, b } : [])));
  const namesOf = (wrong: typeof pairs) => wrong.map(({ a, b }) => `${a.path}, ${b.path}`);
  return {
    rows: namesOf(pairs.filter(({ a, b }) => a.row < b.row && a.y >= b.y)),
    columns: namesOf(pairs.filter(({ a, b }) => a.isLeaf && b.isLeaf && a.column < b.column && a.x > b.x + 1)),
  };
}
