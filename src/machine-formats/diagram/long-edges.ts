/** Keeps the layout of a large machine fast and legible. An edge costs the layout one node for each layer that it
 *  crosses, so a transition from each of n states back to the first costs n². The longest such edges become lines in
 *  their source states: `RESET → idle`. @module */
import type { MachineModel, MachineTransition } from '../model.ts';

/** How many layers all edges of a machine may cross together. */
const budget = 1_000;

/** The model with its longest transitions listed and not drawn, if its edges exceed the budget. */
export function withoutLongEdges(model: MachineModel): MachineModel {
  const crossings = crossingsOf(model);
  const lengths = [...crossings.values()].sort((a, b) => a - b);
  let sum = 0;
  const tooLong = lengths.find((length) => (sum += length) > budget) ?? Infinity;
  const transitions = model.transitions.map((each) => ((crossings.get(each) ?? 0) < tooLong ? each : listed(each)));
  return { ...model, transitions };
}

function listed(transition: MachineTransition): MachineTransition {
  const { target, moreTargets = [], effects } = transition;
  return { ...transition, isListed: true, effects: [`→ ${[target, ...moreTargets].join(', ')}`, ...effects] };
}

/** Estimates how many layers each transition crosses. Each level of the machine has layers of its own, in which a state
 *  lies below all earlier states that it shares a transition with. */
function crossingsOf({ states, transitions }: MachineModel): ReadonlyMap<MachineTransition, number> {
  /** The positions in `states` of each state's ancestors and of itself, from the outside in. */
  const lineages = new Map<string | undefined, readonly number[]>();
  states.forEach(({ id, parent }, index) => lineages.set(id, [...(lineages.get(parent) ?? []), index]));
  const edges = transitions.flatMap((transition) => {
    const [from = [], to = []] = [lineages.get(transition.source), lineages.get(transition.target)];
    const level = from.findIndex((index, depth) => index !== to[depth]);
    const [one, other] = [from[level], to[level]];
    if (one === undefined || other === undefined) return [];
    return { transition, upper: Math.min(one, other), lower: Math.max(one, other) };
  });
  const layers = states.map(() => 0);
  const layerOf = (index: number): number => layers[index] ?? 0;
  for (const { upper, lower } of edges.toSorted((a, b) => a.lower - b.lower)) {
    layers[lower] = Math.max(layerOf(lower), layerOf(upper) + 1);
  }
  return new Map(edges.map(({ transition, upper, lower }) => [transition, layerOf(lower) - layerOf(upper) - 1]));
}
