/** What keeps ELK's layout of one of Waystate's machines to the rows and columns of places.ts. @module */
import type { ElkNode } from 'elkjs/lib/elk-api.js';
import type { MachineModel, MachineState } from '../model.ts';
import { placesOf } from './places.ts';
import type { Cell } from './places.ts';

type Pair = readonly [string, string];

export interface Order {
  /** In reading order, each before those inside it. */
  readonly states: readonly MachineState[];
  /** Edges that are not drawn, and keep a state above one of the next row. */
  readonly spacers: readonly Pair[];
  /** Pairs of states of which the first stands further left. */
  readonly leftOf: readonly Pair[];
}

export function orderOf({ name, states, transitions }: MachineModel): Order {
  const cells = placesOf(
    name,
    states.map(({ id, isInitial, kind }) => ({ path: id, isInitial, isFinal: kind === 'final' })),
  );
  const all = [...cells].map(([id, cell]) => ({ ...(states.find((each) => each.id === id) as MachineState), ...cell }));
  const inside = (outer: string | undefined): MachineState[] =>
    all.filter(({ parent }) => parent === outer).flatMap((state) => [state, ...inside(state.id)]);
  const pairs = (isPair: (a: Cell & MachineState, b: Cell & MachineState) => boolean): Pair[] =>
    all.flatMap((a) => all.filter((b) => a.parent === b.parent && isPair(a, b)).map((b) => [a.id, b.id] as const));
  const isWithin = (id: string | undefined, outer: string): boolean => `${id ?? ''}.`.startsWith(`${outer}.`);
  const leads = (from: string, to: string): boolean =>
    transitions.some(({ source, target }) => isWithin(source, from) && isWithin(target, to));
  const edges = pairs((a, b) => (a.row - b.row || a.column - b.column) < 0 && (leads(a.id, b.id) || leads(b.id, a.id)));
  const reaches = (from: string, to: string): boolean =>
    from === to || edges.some(([a, b]) => a === from && reaches(b, to));
  return {
    states: inside(undefined),
    spacers: pairs((a, b) => b.row === a.row + 1 && !reaches(a.id, b.id)),
    leftOf: pairs((a, b) => a.column < b.column && a.kind !== 'compound' && b.kind !== 'compound'),
  };
}

/** Mirrors a layout whose coordinates all count from the root. */
export function mirror(node: ElkNode, width = node.width ?? 0): void {
  const { children = [], edges = [] } = node;
  const sections = edges.flatMap((edge) => edge.sections ?? []);
  const points = sections.flatMap(({ startPoint, bendPoints = [], endPoint }) => [startPoint, ...bendPoints, endPoint]);
  for (const point of points) point.x = width - point.x;
  for (const box of [...children, ...edges.flatMap(({ labels = [] }) => labels)])
    box.x = width - (box.x ?? 0) - (box.width ?? 0);
  for (const child of children) mirror(child, width);
}
