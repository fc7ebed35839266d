/** Chooses the drawing of a machine that shows all of it in a frame, as large as it can be: in the best arrangement,
 *  and with its deepest states collapsed where the text would be too small otherwise. @module */
import type { MachineModel, MachineState } from '../model.ts';
import { rootId } from '../model.ts';
import { arrangementsFor } from './arrangement.ts';
import { collapse } from './collapse.ts';
import { layoutOf } from './layout.ts';
import type { Layout } from './layout.ts';

/** The room for a drawing, in pixels. */
export interface Frame {
  readonly width: number;
  readonly height: number;
}

/** At this scale the name of a state is 8 pixels high. Up to the next, other arrangements are tried. */
const LEGIBLE = 0.55;
const COMFORTABLE = 0.85;
/** Hiding states must make the rest larger by this factor at least. */
const WORTHWHILE = 1.15;
/** A machine with more states is never legible whole, and each try would take seconds. */
const MOST_TRIED = 120;

/** The sets of states that may be collapsed, from none to the outermost. */
function collapsings({ states }: MachineModel): readonly ReadonlySet<string>[] {
  const depths = new Map<string | undefined, number>([[undefined, 0]]);
  const isLevel = ({ id }: MachineState): boolean => id !== rootId;
  for (const state of states) depths.set(state.id, (depths.get(state.parent) ?? 0) + Number(isLevel(state)));
  const parents = new Set(states.map(({ parent }) => parent));
  const levels = Map.groupBy(
    states.filter((state) => isLevel(state) && parents.has(state.id)),
    ({ id }) => depths.get(id) ?? 0,
  );
  const deepestFirst = [...levels].sort(([a], [b]) => b - a).map(([, level]) => level.map(({ id }) => id));
  return [new Set(), ...deepestFirst.map((_, index) => new Set(deepestFirst.slice(0, index + 1).flat()))];
}

/** Whether each edge begins and ends at its states. */
export function isConnected({ states, edges }: Layout): boolean {
  const boxes = new Map(states.map((placed) => [placed.state.id, placed]));
  const touches = (id: string, point: { readonly x: number; readonly y: number } | undefined): boolean => {
    const { x = NaN, y = NaN, width = 0, height = 0 } = boxes.get(id) ?? {};
    const isWithin = (at = NaN, from: number, length: number): boolean => at >= from - 2 && at <= from + length + 2;
    return isWithin(point?.x, x, width) && isWithin(point?.y, y, height);
  };
  return edges.every(({ source, target, points }) => touches(source, points[0]) && touches(target, points.at(-1)));
}

export async function fittedLayoutOf(whole: MachineModel, frame: Frame): Promise<Layout> {
  const scaleOf = ({ width, height }: Layout): number => Math.min(1, frame.width / width, frame.height / height);
  const models = collapsings(whole).map((ids) => collapse(whole, ids));
  let best: Layout | undefined;
  for (const model of models.filter((each) => each.states.length <= MOST_TRIED || each === models.at(-1))) {
    let layout = await layoutOf(model);
    for (const arrangement of model.states.length > MOST_TRIED
      ? []
      : arrangementsFor(model, frame.width / frame.height)) {
      if (scaleOf(layout) >= COMFORTABLE) break;
      // ELK can't lay out every graph in every way.
      const other = await layoutOf({ ...model, arrangement }).catch(() => undefined);
      if (other !== undefined && isConnected(other) && scaleOf(other) > scaleOf(layout)) layout = other;
    }
    if (best === undefined || scaleOf(layout) >= Math.min(LEGIBLE, WORTHWHILE * scaleOf(best))) best = layout;
    if (scaleOf(best) >= LEGIBLE) break;
  }
  return best ?? layoutOf(whole);
}
