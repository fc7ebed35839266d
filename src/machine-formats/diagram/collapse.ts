/** A machine's model with some states drawn without the states inside them. @module */
import type { MachineModel } from '../model.ts';

/** Hides what is inside the given states. A transition from or to a hidden state begins or ends at the collapsed state,
 *  and one between two of its hidden states is left out. Ids stay, so that a page can still light them.
 *  @param ids of states; those that have no inner states are ignored */
export function collapse(model: MachineModel, ids: ReadonlySet<string>): MachineModel {
  /** The collapsed state that is drawn for each hidden one. A model lists a state before those inside it. */
  const outer = new Map<string, string>();
  for (const { id, parent } of model.states) {
    const around = parent === undefined ? undefined : (outer.get(parent) ?? (ids.has(parent) ? parent : undefined));
    if (around !== undefined) outer.set(id, around);
  }
  const hidden = Map.groupBy(outer.values(), (id) => id);
  const shown = (id: string): string => outer.get(id) ?? id;
  const states = model.states
    .filter(({ id }) => !outer.has(id))
    .map((state) => {
      const count = hidden.get(state.id)?.length;
      if (count === undefined) return state;
      const note = `${count} ${count === 1 ? 'state' : 'states'} inside`;
      return { ...state, notes: [...(state.notes ?? []), note], marks: [...(state.marks ?? []), 'collapsed'] };
    });
  const transitions = model.transitions.flatMap((transition) => {
    const { source, target = source, moreTargets = [] } = transition;
    const isInside = outer.has(source) && [target, ...moreTargets].every((each) => shown(each) === shown(source));
    if (isInside) return [];
    const to = transition.target === undefined ? undefined : shown(target);
    return { ...transition, source: shown(source), target: to, moreTargets: moreTargets.map(shown) };
  });
  return { ...model, states, transitions };
}
