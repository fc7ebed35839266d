/** Ways to fill a frame other than one column of layers. A state whose inside has no edge to the outside is laid out by
 *  itself, so it can run in another direction, and its regions can stand in rows. @module */
import type { MachineModel, MachineState, MachineTransition } from '../model.ts';

type Options = Readonly<Record<string, string>>;

/** The directions of the outermost level and of those that are laid out by themselves; `wrap` is to the right, in
 *  several rows. Then the frame's width over its height. */
const form = /^(down|right|wrap) (down|right) (\d\d?\.\d)$/;

/** Compaction would pull the rows back into one long line. */
const wrapping = {
  'elk.layered.wrapping.strategy': 'MULTI_EDGE',
  'elk.layered.compaction.postCompaction.strategy': 'NONE',
};

export const isArrangement = (text: string): boolean => form.test(text);

/** The arrangements that are worth a try for a frame. */
export function arrangementsFor({ states }: MachineModel, aspect: number): readonly string[] {
  const isFlat = states.every(
    ({ parent }) => parent === undefined || (parent === states[0]?.id && states[0].kind === 'compound'),
  );
  const pairs = isFlat
    ? ['right down', 'wrap down']
    : ['right down', 'down right', 'right right', 'down down', 'wrap down'];
  return pairs.map((pair) => `${pair} ${Math.min(99, Math.max(0.1, aspect)).toFixed(1)}`);
}

export class Arrangement {
  /** With the transitions listed, and not drawn, that would tie a region to what is outside it. */
  readonly model: MachineModel;
  readonly #parts: readonly (string | undefined)[];
  readonly #states: ReadonlyMap<string | undefined, MachineState>;
  /** The states that are laid out by themselves. */
  readonly #separate = new Set<string>();

  constructor(model: MachineModel) {
    this.#parts = form.exec(model.arrangement ?? '')?.slice(1) ?? [];
    this.#states = new Map(model.states.map((state) => [state.id, state]));
    this.model = model;
    if (this.#parts.length === 0) return;
    this.model = { ...model, transitions: model.transitions.map((each) => this.#withinRegion(each)) };
    for (const { parent } of model.states) if (parent !== undefined) this.#separate.add(parent);
    for (const each of this.model.transitions) for (const id of this.#crossedBy(each)) this.#separate.delete(id);
  }

  /** ELK's options for the inside of a state, or for the whole machine. */
  optionsOf(id: string | undefined, base: Options): Options {
    const [outer, inner = '', aspect = ''] = this.#parts;
    if (outer === undefined) return id === undefined ? base : {};
    const state = this.#states.get(id);
    if (id !== undefined && !this.#separate.has(id)) return {};
    const separate = { 'elk.hierarchyHandling': 'SEPARATE_CHILDREN', 'elk.aspectRatio': aspect };
    if (state?.kind === 'parallel')
      return { ...separate, 'elk.algorithm': 'rectpacking', 'elk.spacing.nodeNode': '20' };
    const isOutermost = id === undefined || (state === this.model.states[0] && this.#hasOneRoot);
    const direction = isOutermost ? outer : inner;
    const isTied = this.model.states.some((each) => each.parent === id && this.#isTied(each.id));
    return {
      ...base,
      ...(!isTied && separate),
      'elk.direction': direction === 'down' ? 'DOWN' : 'RIGHT',
      'elk.separateConnectedComponents': 'false',
      ...(direction === 'wrap' && { ...wrapping, 'elk.aspectRatio': aspect }),
    };
  }

  /** The state whose own layout has an edge from a state; undefined for that of the whole machine. */
  ownerOf(source: string): string | undefined {
    return this.#ancestorsOf(source).find((id) => this.#separate.has(id));
  }

  get #hasOneRoot(): boolean {
    return this.model.states.filter(({ parent }) => parent === undefined).length === 1;
  }

  /** Whether a state has others inside that are laid out together with those around it. */
  #isTied(id: string): boolean {
    return !this.#separate.has(id) && this.model.states.some(({ parent }) => parent === id);
  }

  /** From the inside outwards. */
  #ancestorsOf(id: string): string[] {
    const parent = this.#states.get(id)?.parent;
    return parent === undefined ? [] : [parent, ...this.#ancestorsOf(parent)];
  }

  /** The states that have one end of a transition inside them, and not the other. */
  #crossedBy({ source, target, moreTargets = [], isListed = false }: MachineTransition): string[] {
    return (target === undefined || isListed ? [] : [target, ...moreTargets]).flatMap((each) => {
      const [from, to] = [this.#ancestorsOf(source), this.#ancestorsOf(each)];
      const isBetweenRegions = source !== each && from[0] === to[0] && this.#states.get(from[0])?.kind === 'parallel';
      const crossed = [...from.filter((id) => !to.includes(id)), ...to.filter((id) => !from.includes(id))];
      return isBetweenRegions ? from.slice(0, 1) : crossed;
    });
  }

  #withinRegion(transition: MachineTransition): MachineTransition {
    const isOfRegion = (id: string): boolean => {
      const { kind, marks = [] } = this.#states.get(id) ?? {};
      return kind === 'parallel' || marks.includes('region');
    };
    return this.#crossedBy(transition).some(isOfRegion) ? listed(transition) : transition;
  }
}

/** A transition as a line in its source state: `RESET → idle`. */
export function listed(transition: MachineTransition): MachineTransition {
  const { target, moreTargets = [], effects } = transition;
  return { ...transition, isListed: true, effects: [`→ ${[target, ...moreTargets].join(', ')}`, ...effects] };
}
