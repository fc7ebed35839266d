/** Places the states and edges of a machine: layered, nested as the states are, edges at right angles with
 *  room for their labels. Transitions between the same two states share an edge; one that leaves its
 *  state as it is stands in a list inside the state. @module */
import Elk from 'elkjs/lib/elk.bundled.js';
import type { ElkExtendedEdge, ElkNode, ElkPoint } from 'elkjs/lib/elk-api.js';
import { standardsIn } from '../citations.ts';
import { options, plainOptions, quickOptions, seededOptions } from './elk-options.ts';
import { blockOf, faces } from './label.ts';
import type { Block } from './label.ts';
import type { MachineModel, MachineState, MachineTransition } from '../model.ts';
import { withoutLongEdges } from './long-edges.ts';
import { mirror, orderOf } from './order.ts';
import type { Order } from './order.ts';
import { shortened, widthOf, wrap } from './text.ts';

/** A rectangle on the sheet, in pixels. */
export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** A state with its place. */
export interface PlacedState extends Box {
  readonly state: MachineState;
  readonly hasChildren: boolean;
  /** The lines under the name: sections and notes. */
  readonly specs: readonly string[];
  /** The transitions that leave the state as it is. */
  readonly stays: Block;
  /** Where name, sections and list stand; no edge runs through. */
  readonly plate: Box;
}

/** All transitions from one state to another, with the way that they share. */
export interface PlacedEdge {
  readonly source: string;
  readonly target: string;
  readonly points: readonly ElkPoint[];
  readonly label: Box;
  readonly block: Block;
}

/** Where a level begins. */
export interface PlacedStart {
  readonly target: string;
  readonly dot: Box;
  readonly points: readonly ElkPoint[];
}

/** A machine with all places known. */
export interface Layout {
  readonly model: MachineModel;
  readonly width: number;
  readonly height: number;
  readonly states: readonly PlacedState[];
  readonly edges: readonly PlacedEdge[];
  readonly starts: readonly PlacedStart[];
}

/** Inside a state's border. */
export const PAD = 14;
/** The name's line, one line of the sections, and the space above the list. */
export const NAME = 20;
export const SPEC = 14;
export const LIST = 14;
const MOST_IN_STATE = 285;
/** Labels are narrower in a machine of many states, whose drawing a page makes smaller. */
const MOST_ON_EDGE = { few: 230, many: 175 };
const MANY_STATES = 7;
const DOT = 12;
/** Around the labels of an edge. */
export const MARGIN = 7;

/** From this many states and edges on, the thorough algorithms take more than a few seconds. */
const LARGE = 120;
const SEEDS = 6;

/** Computes the places; the same machine always has the same. */
export async function layoutOf(whole: MachineModel): Promise<Layout> {
  const model = withoutLongEdges(whole);
  const stays = Map.groupBy(model.transitions.filter(isStay), ({ source }) => source);
  const plates = new Map(model.states.map((state) => [state.id, plateOf(state, stays.get(state.id) ?? [])]));
  const most = model.states.length < MANY_STATES ? MOST_ON_EDGE.few : MOST_ON_EDGE.many;
  const order = model.isInOrderOfEntry ? { states: model.states, spacers: [], leftOf: [] } : orderOf(model);
  const groups = groupsOf({ ...model, states: order.states }, most);
  const choices = [...(model.states.length + groups.length < LARGE ? [options] : []), quickOptions, plainOptions];
  // A state whose text an edge crosses gets a column for the text, beside its inner states.
  const beside = new Set<string>();
  for (;;) {
    const layout = await placed({ model, order, plates, groups, beside }, choices);
    const ways = [...layout.edges, ...layout.starts].map(({ points }) => points);
    const crossed = layout.states
      .filter(({ state, hasChildren }) => hasChildren && !beside.has(state.id))
      .filter(({ plate }) => ways.some((way) => crosses(way, plate)));
    if (crossed.length === 0) return layout;
    for (const { state } of crossed) beside.add(state.id);
  }
}

/** What is to be placed. */
interface Parts {
  readonly model: MachineModel;
  readonly order: Order;
  readonly plates: ReadonlyMap<string, Plate>;
  readonly groups: readonly Group[];
  /** The states whose text stands beside their inner states, not above them. */
  readonly beside: ReadonlySet<string>;
}

type Options = Readonly<Record<string, string>>;

/** Runs ELK. Some of its optional steps throw on some nested graphs: then the next options are tried. */
async function laidOut(parts: Parts, [layoutOptions = {}, ...others]: readonly Options[]): Promise<ElkNode> {
  const { model, order, groups } = parts;
  const inline = { 'elk.edgeLabels.inline': 'true', 'elk.edgeLabels.placement': 'CENTER' };
  const edges = [
    ...model.states.filter(({ isInitial }) => isInitial)
      .map(({ id }) => ({ id: `start:${id}`, sources: [dotOf(id)], targets: [nodeOf(id)] })),
    ...groups.map(({ source, target, isReversed, block: { width, height } }, index) => ({
      id: `edge:${index}`,
      sources: [nodeOf(isReversed ? target : source)], targets: [nodeOf(isReversed ? source : target)],
      labels: [{ text: 'label', width: width + 2 * MARGIN, height: height + 2 * MARGIN, layoutOptions: inline }],
    })),
    ...order.spacers.map(([a, b], index) => ({ id: `spacer:${index}`, sources: [nodeOf(a)], targets: [nodeOf(b)] })),
  ];
  const levels = Map.groupBy(order.states, ({ parent }) => parent);
  const graph: ElkNode = { id: 'machine', layoutOptions, edges, children: levelOf(levels, undefined, parts) };
  try {
    return await new Elk.default().layout(graph);
  } catch (error) {
    if (others.length === 0) throw error;
    return laidOut(parts, others);
  }
}

/** How many pairs of states have changed sides. */
function swapsIn(root: ElkNode, { leftOf }: Order): number {
  const boxes = new Map(everyNode(root).map((node) => [node.id, boxOf(node)]));
  const pairs = leftOf.map(([left, right]) => [known(boxes, nodeOf(left)), known(boxes, nodeOf(right))] as const);
  return pairs.filter(([left, right]) => left.x + left.width / 2 > right.x + right.width / 2).length;
}

/** ELK can't be given columns, so this takes the layout or mirror image that keeps them best, of a few seeds. */
async function inColumns(parts: Parts, choices: readonly Options[]): Promise<ElkNode> {
  let best = { root: { id: '' } as ElkNode, swaps: Infinity };
  for (let seed = 1; seed <= SEEDS && best.swaps > 0; seed += 1) {
    const varied = seed > 1 && seededOptions(seed);
    const roots = [await laidOut(parts, choices.map((each) => ({ ...each, ...varied })))];
    // The column for a state's text is on its left.
    if (parts.beside.size === 0) mirror((roots[1] = structuredClone(roots[0] as ElkNode)));
    for (const root of roots) {
      const swaps = swapsIn(root, parts.order);
      if (swaps < best.swaps) best = { root, swaps };
    }
  }
  return best.root;
}

async function placed(parts: Parts, choices: readonly Options[]): Promise<Layout> {
  const { model, plates, groups } = parts;
  const root = await inColumns(parts, choices);
  const nodes = new Map(everyNode(root).map((node) => [node.id, node]));
  const edges = new Map([root, ...nodes.values()].flatMap((node) => node.edges ?? []).map((edge) => [edge.id, edge]));
  const ways = [...edges.values()].filter(({ id }) => !id.startsWith('spacer:')).map(pointsOf);
  return {
    model,
    width: Math.ceil(root.width ?? 0),
    height: Math.ceil(root.height ?? 0),
    states: model.states.map((state) => {
      const { specs, stays, least } = known(plates, state.id);
      const node = known(nodes, nodeOf(state.id));
      const [box, hasChildren] = [boxOf(node), (node.children?.length ?? 0) > 0];
      return { state, hasChildren, specs, stays, ...box, plate: plateIn(box, least, hasChildren ? ways : []) };
    }),
    edges: groups.map(({ source, target, isReversed, block }, index) => {
      const edge = known(edges, `edge:${index}`);
      const points = isReversed ? pointsOf(edge).toReversed() : pointsOf(edge);
      return { source, target, block, points, label: boxOf(edge.labels?.[0] ?? {}) };
    }),
    starts: model.states.filter(({ isInitial }) => isInitial).map(({ id }) => ({
      target: id, dot: boxOf(known(nodes, dotOf(id))), points: pointsOf(known(edges, `start:${id}`)),
    })),
  };
}

/** What stands on a state, and the least room that it needs. */
interface Plate {
  readonly specs: readonly string[];
  readonly stays: Block;
  readonly least: { readonly width: number; readonly height: number };
}

function plateOf(state: MachineState, transitions: readonly MachineTransition[]): Plate {
  const stays = blockOf(transitions, MOST_IN_STATE);
  const cited = standardsIn(state.spec).split(/(?<=,) /).filter((spec) => spec !== '');
  const specs = [...wrap(cited, faces.spec, 230), ...(state.notes ?? [])].map(shortened);
  const name = widthOf(shortened(state.name), faces.name);
  const width = Math.max(name, stays.width, ...specs.map((line) => widthOf(line, faces.spec)));
  const height = NAME + SPEC * specs.length + (stays.height > 0 ? LIST + stays.height : 0);
  return { specs, stays, least: { width: Math.ceil(width) + 2 * PAD, height: height + 2 * PAD - 4 } };
}

/** The first place from the left, at the top of a state, where no edge on its way to a state inside runs
 *  through the text. */
function plateIn({ x, y, width }: Box, least: Plate['least'], ways: readonly (readonly ElkPoint[])[]): Box {
  const free = { x: x + PAD, y: y + PAD - 2, width: least.width - 2 * PAD, height: least.height - 2 * PAD };
  for (let left = free.x; left + free.width <= x + width - PAD; left += 4) {
    if (!ways.some((way) => crosses(way, { ...free, x: left - 6, width: free.width + 12 }))) return { ...free, x: left };
  }
  return free;
}

/** Whether a way at right angles runs through a box. */
export function crosses(way: readonly ElkPoint[], box: Box): boolean {
  return way.slice(1).some((to, index) => {
    const from = way[index] ?? to;
    return Math.min(from.x, to.x) < box.x + box.width && Math.max(from.x, to.x) > box.x
      && Math.min(from.y, to.y) < box.y + box.height && Math.max(from.y, to.y) > box.y;
  });
}

type Levels = ReadonlyMap<string | undefined, readonly MachineState[]>;

/** The nodes of one level, with the dot where it begins. */
function levelOf(levels: Levels, parent: string | undefined, parts: Parts): ElkNode[] {
  return (levels.get(parent) ?? []).flatMap((state) => {
    const { least } = known(parts.plates, state.id);
    const dot = state.isInitial ? [{ id: dotOf(state.id), width: DOT, height: DOT }] : [];
    if (!levels.has(state.id)) return [...dot, { id: nodeOf(state.id), ...least }];
    const left = parts.beside.has(state.id) ? least.width : 20;
    return [...dot, {
      id: nodeOf(state.id),
      children: levelOf(levels, state.id, parts),
      layoutOptions: {
        'elk.padding': `[top=${least.height + 6},left=${left},bottom=20,right=20]`,
        'elk.nodeSize.constraints': 'MINIMUM_SIZE',
        'elk.nodeSize.minimum': `(${least.width},${least.height})`,
      },
    }];
  });
}

/** The other states to which edges are drawn for a transition. */
const targetsOf = ({ source, target, moreTargets = [], isListed = false }: MachineTransition): readonly string[] =>
  target === undefined || isListed ? [] : [...new Set([target, ...moreTargets])].filter((each) => each !== source);
const isStay = (transition: MachineTransition): boolean => targetsOf(transition).length === 0;
const nodeOf = (state: string): string => `state:${state}`;
const dotOf = (state: string): string => `dot:${state}`;

interface Group {
  readonly source: string;
  readonly target: string;
  readonly block: Block;
  /** Whether ELK gets the edge from its target to its source. */
  readonly isReversed: boolean;
}

function groupsOf({ states, transitions }: MachineModel, most: number): readonly Group[] {
  const order = new Map(states.map(({ id }, index) => [id, index]));
  const arrows = transitions.flatMap((transition) => targetsOf(transition).map((to) => ({ transition, to })));
  const groups = Map.groupBy(arrows, ({ transition, to }) => JSON.stringify([transition.source, to]));
  return [...groups.values()].map((group) => {
    const [source = '', target = ''] = [group[0]?.transition.source, group[0]?.to];
    // ELK follows the order of the states only on the outermost level; without cycles it does so on all.
    const isReversed = known(order, source) > known(order, target);
    return { source, target, isReversed, block: blockOf(group.map(({ transition }) => transition), most) };
  });
}

const everyNode = (node: ElkNode): readonly ElkNode[] => (node.children ?? []).flatMap((child) => [child, ...everyNode(child)]);
const boxOf = ({ x = 0, y = 0, width = 0, height = 0 }: Partial<Box>): Box => ({ x, y, width, height });
const pointsOf = ({ sections = [] }: ElkExtendedEdge): readonly ElkPoint[] =>
  sections.flatMap(({ startPoint, bendPoints = [], endPoint }) => [startPoint, ...bendPoints, endPoint]);

function known<V>(map: ReadonlyMap<string, V>, key: string): V {
  const value = map.get(key);
  if (value === undefined) throw new Error(`The layout has no ${key}`);
  return value;
}
