/** What a diagram of a machine shows, read from the machine's definition: its states, and its transitions
 *  with event, guard, effects and section. Plain data. Not here: where anything stands and what it looks like
 *  (diagram/). @module */
import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { inlineGuardsOf } from '../../machines/engine/guards.ts';
import type { CatalogueEntry } from '../../machines/catalogue.ts';
import type { Cite } from '../../machines/engine/step.ts';
import { historyTargetsOf } from './history.ts';

/** One state of a machine. */
export interface MachineState {
  /** Its path inside the machine, such as `negotiating.opened`; see `escapeKey`. */
  readonly id: string;
  readonly name: string;
  /** The state around it; undefined on the machine's own level. */
  readonly parent: string | undefined;
  readonly kind: 'atomic' | 'compound' | 'final' | 'parallel' | 'history';
  /** Whether its level begins here. */
  readonly isInitial: boolean;
  readonly description: string;
  /** The section that asks for it. */
  readonly spec: string;
  /** Further lines under the name: entry and exit actions, invoked actors. */
  readonly notes?: readonly string[];
  /** Classes that the drawing gives the state, such as `region` or `collapsed`. */
  readonly marks?: readonly string[];
  /** Where it is written, as `FILE:LINE`. */
  readonly place?: string;
}

/** One transition of a machine. */
export interface MachineTransition {
  /** `state/event/n`: the nth that the state has for this event, from 0. */
  readonly id: string;
  readonly source: string;
  /** The event as a trace has it, such as `xstate.after.closeTimeout.stream.closing`. */
  readonly type: string;
  /** The event as a reader has it, such as `after closeTimeout`. */
  readonly event: string;
  readonly isTimer: boolean;
  readonly guard: string | undefined;
  /** Undefined when the state is left as it is. */
  readonly target: string | undefined;
  /** The targets after the first, in other parallel regions. */
  readonly moreTargets?: readonly string[];
  /** Whether a drawing lists it in its source state although it leads to another. */
  readonly isListed?: boolean;
  /** Named actions in order: effects, and what is noted in the context. */
  readonly effects: readonly string[];
  readonly spec: string;
  /** The server never takes it. */
  readonly isForEmbedding?: true;
  /** Where it is written, as `FILE:LINE`. */
  readonly place?: string;
  /** Its turn among several for one event, such as `2/3`. The first whose guard holds is taken. */
  readonly branch?: string;
  /** It leaves its state and enters it again, so that exit and entry actions run, and timers and actors start anew. */
  readonly isReentering?: true;
}

/** A machine as data. */
export interface MachineModel {
  readonly name: string;
  readonly about: string;
  readonly spec: string;
  /** From the outside to the inside, in the order of the definition. */
  readonly states: readonly MachineState[];
  readonly transitions: readonly MachineTransition[];
  /** Whether siblings are instead in the order in which transitions reach them. */
  readonly isInOrderOfEntry?: boolean;
}

/** Reads a machine of the catalogue.
 *  @example
 *  modelOf(catalogue[0]).states[0].id; // 'negotiating' */
export function modelOf({ name, about, spec, step }: CatalogueEntry): MachineModel {
  const nodes = below(step.machine.root);
  return { name, about, spec, states: nodes.map(stateOf), transitions: nodes.flatMap(transitionsOf) };
}

/** The id of the machine itself, where it is drawn as a state around all others. */
export const rootId = '(root)';

/** The key of a state that is not drawn. XState 5 needs an initial state on each level, and XState 4 does not. */
export const NO_STATE = '(no state)';

/** Reads any machine whose guards and actions have names.
 *  @param name the title of the drawing */
export function modelOfMachine(name: string, machine: AnyStateMachine): MachineModel {
  const root = machine.root as AnyStateNode;
  const hasBox = root.type !== 'compound' || definedIn(root).length > 0 || notesOf(root).length > 0;
  const nodes = [...(hasBox ? [root] : []), ...inOrderOfEntry(root)].filter(({ key }) => key !== NO_STATE);
  const states = nodes.map((node) => ({
    ...stateOf(node),
    ...(node === root && { name }),
    ...(hasBox && node.parent === root && { parent: rootId }),
    notes: notesOf(node),
    marks: [
      ...(node.parent?.type === 'parallel' && node.type !== 'history' ? ['region'] : []),
      ...(unknownIn(node).length > 0 ? ['unknown'] : []),
      ...(mistakesIn(node).length > 0 ? ['mistaken'] : []),
    ],
    ...placeOf(node.meta),
  }));
  const about = root.description ?? '';
  const transitions = nodes.flatMap((node) => [...ownTransitionsOf(node), ...defaultOf(node)]);
  return { name, about, spec: sectionsOf(root.meta), states, transitions, isInOrderOfEntry: true };
}

/** What the reading of a user's file puts into `meta`. */
type SourceMeta =
  | ({ readonly place?: string } & Partial<Record<'unknown' | 'assumptions' | 'mistakes', readonly string[]>>)
  | undefined;

const placeOf = (meta: SourceMeta): { place?: string } => (meta?.place === undefined ? {} : { place: meta.place });
const unknownIn = ({ meta }: AnyStateNode): readonly string[] => [
  ...((meta as SourceMeta)?.unknown ?? []).map((text) => `not known: ${text}`),
  ...((meta as SourceMeta)?.assumptions ?? []).map((text) => `assumes ${text}`),
];
const mistakesIn = ({ meta }: AnyStateNode): readonly string[] => (meta as SourceMeta)?.mistakes ?? [];

/** The event by which XState goes to any state that has a `route`. */
export const ROUTE_EVENT = 'xstate.route';

/** A guard without what tells it from another that reads the same: its use, or an older reporter's number. */
const guardText = (guard: string): string => guard.replaceAll(/ ‹[^›]*›| #\d+(?=$|\))/g, '');

function ownTransitionsOf(node: AnyStateNode): MachineTransition[] {
  const defined = definedIn(node);
  const branches = Map.groupBy(defined, ({ eventType }) => eventType);
  return transitionsOf(node).map((transition, index) => {
    const definition = defined[index] as AnyTransitionDefinition;
    const { type, guard, target, effects } = transition;
    const shown = { ...transition, guard: guard && guardText(guard), ...placeOf(definition.meta as SourceMeta) };
    // An edge from the machine's border to each such state would hide the others.
    if (type === ROUTE_EVENT) return { ...shown, isListed: true, effects: [...effects, `→ ${target}`] };
    const siblings = branches.get(type) ?? [];
    const turn = siblings.indexOf(definition);
    const isElse = guard === undefined && turn > 0 && siblings.slice(0, turn).every((each) => each.guard !== undefined);
    const isInside = definition.target?.some((each) => node.path.every((key, depth) => each.path[depth] === key));
    return {
      ...shown,
      ...(isElse && { guard: ELSE }),
      ...(siblings.length > 1 && { branch: `${turn + 1}/${siblings.length}` }),
      ...(definition.reenter && isInside === true && { isReentering: true as const }),
    };
  });
}

/** The default of a history state, which is drawn and listed like a transition. */
function defaultOf(node: AnyStateNode): MachineTransition[] {
  const [target, ...more] = historyTargetsOf(node).map(pathOf);
  if (target === undefined) return [];
  const source = pathOf(node);
  const label = { type: 'xstate.history', event: 'default', isTimer: false, guard: undefined, effects: [], spec: '' };
  return [{ id: `${source}/default/0`, source, target, ...(more.length > 0 && { moreTargets: more }), ...label }];
}

/** Stands for the guard of the branch that is taken when no earlier one is. */
const ELSE = 'else';

function below(node: AnyStateNode): AnyStateNode[] {
  return childrenOf(node).flatMap((child) => [child, ...below(child)]);
}

const childrenOf = (node: AnyStateNode): AnyStateNode[] => Object.values(node.states as Record<string, AnyStateNode>);

/** Like `below`, with siblings in the order in which transitions reach them. The layout lets edges run down in this
 *  order, and a definition may list its states in any other. */
function inOrderOfEntry(node: AnyStateNode): AnyStateNode[] {
  const reached = new Set<AnyStateNode>(node.type === 'compound' ? node.initial.target : []);
  const childAround = (inner: AnyStateNode | undefined): AnyStateNode | undefined =>
    inner === undefined || inner.parent === node ? inner : childAround(inner.parent);
  for (const child of reached) {
    const targets = [child, ...below(child)].flatMap((each) => [
      ...definedIn(each).flatMap(({ target = [] }) => target),
      ...historyTargetsOf(each),
    ]);
    for (const sibling of targets.map(childAround)) if (sibling !== undefined) reached.add(sibling);
  }
  return [...new Set([...reached, ...childrenOf(node)])].flatMap((child) => [child, ...inOrderOfEntry(child)]);
}

/** A state's key as a part of a path. As in XState's targets, a backslash keeps a dot in a key from separating levels;
 *  it does the same for the `&` between parallel states.
 *  @example
 *  escapeKey('v1.2'); // 'v1\\.2' */
export const escapeKey = (key: string): string =>
  key === rootId ? `\\${key}` : /[.&\\]/.test(key) ? key.replaceAll(/[.\\]|(?<=^| )&/g, '\\$&') : key;

/** The id of a state in models and drawings. */
export const pathOf = (node: AnyStateNode): string =>
  node.parent === undefined ? rootId : node.path.map(escapeKey).join('.');

function stateOf(node: AnyStateNode): MachineState {
  const parent = node.parent;
  return {
    id: pathOf(node),
    name: node.key,
    parent: parent === undefined || parent.path.length === 0 ? undefined : pathOf(parent),
    kind: node.type,
    isInitial: parent?.type === 'compound' && parent.initial.target[0] === node,
    description: node.description ?? '',
    spec: sectionsOf(node.meta),
  };
}

function notesOf(node: AnyStateNode): readonly string[] {
  // XState adds functions for the timers of `after`, which are drawn as transitions.
  const named = (actions: readonly unknown[]): string[] => actions.filter((action) => typeof action === 'string');
  const fallback = node.type === 'history' ? [node.config.target ?? []].flat() : [];
  return [
    ...(node.type === 'parallel' ? ['parallel'] : []),
    ...(node.type === 'history' ? [`${node.history === 'deep' ? 'deep' : 'shallow'} history`] : []),
    ...fallback.map((target) => `default: ${String(target)}`),
    ...named(node.entry).map((action) => `entry / ${action}`),
    ...named(node.exit).map((action) => `exit / ${action}`),
    ...node.invoke.map((invoke, index) => `invoke / ${actorName(node, index)}${sourceNote(invoke, index)}`),
    ...unknownIn(node),
    ...mistakesIn(node),
  ];
}

type Invoke = AnyStateNode['invoke'][number];
/** XState names an actor without an id after its index and its state. */
const hasOwnId = ({ id }: Invoke, index: number): boolean => !id.startsWith(`${index}.`);
const sourceNote = (invoke: Invoke, index: number): string =>
  hasOwnId(invoke, index) && invoke.src !== invoke.id ? ` (${String(invoke.src)})` : '';

function actorName(node: AnyStateNode, index: number): string {
  const invoke = node.invoke[index];
  return invoke === undefined ? '' : hasOwnId(invoke, index) ? invoke.id : String(invoke.src);
}

/** The transitions that a state itself defines, those without an event last. */
export const definedIn = (node: AnyStateNode): readonly AnyTransitionDefinition[] =>
  [...[...node.transitions.values()].flat(), ...(node.always ?? [])];

function transitionsOf(node: AnyStateNode): MachineTransition[] {
  return definedIn(node).map((transition) => {
    const [target, ...more] = (transition.target ?? []).map(pathOf);
    return {
      id: transitionId(transition),
      source: pathOf(node),
      type: transition.eventType,
      event: eventLabel(node, transition.eventType),
      isTimer: delayOf(node, transition.eventType) !== undefined,
      guard: guardOf(transition),
      target,
      ...(more.length > 0 && { moreTargets: more }),
      effects: (transition.actions as readonly Named[]).map(nameOf),
      spec: sectionsOf(transition.meta),
      ...embeddingOf(transition.meta),
    };
  });
}

/** What a diagram or a table says of a transition that the server never takes. */
export const EMBEDDING_ONLY = 'embedding only';

/** The mark of such a transition, from its `meta`. */
export const embeddingOf = (meta: unknown): Pick<Cite, 'isForEmbedding'> =>
  (meta as Cite | undefined)?.isForEmbedding === true ? { isForEmbedding: true } : {};

/** The name of a transition's guard, if it has one. */
export const guardOf = ({ guard, source }: AnyTransitionDefinition): string | undefined =>
  guard === undefined ? undefined : (inlineGuardsOf(source.machine).get(guard) ?? nameOf(guard as Named));

/** The id of a transition in models and drawings. */
export function transitionId(transition: AnyTransitionDefinition): string {
  const { source, eventType } = transition;
  const delay = delayOf(source, eventType);
  const siblings = (eventType === '' ? source.always : source.transitions.get(eventType)) ?? [];
  return `${pathOf(source)}/${delay === undefined ? eventType : `after ${delay}`}/${siblings.indexOf(transition)}`;
}

const delayOf = (node: AnyStateNode, type: string): unknown =>
  node.after.find(({ eventType }) => eventType === type)?.delay;

/** An event of a state as people read it. XState's own events have names that repeat the state's id. */
export function eventLabel(node: AnyStateNode, type: string): string {
  const delay = delayOf(node, type);
  if (delay !== undefined) return `after ${String(delay)}`;
  if (type === '') return 'always';
  if (type === ROUTE_EVENT) return 'route';
  if (type === `xstate.done.state.${node.id}`) return 'done';
  const [, result, id] = /^xstate\.(done|error|snapshot)\.(?:actor\.)?(.*)$/s.exec(type) ?? [];
  const index = node.invoke.findIndex((invoke) => invoke.id === id);
  return index === -1 ? type : `${result}: ${actorName(node, index)}`;
}

/** What XState knows of an action or a guard that has a name. */
type Named = string | { readonly type: string; readonly params?: unknown };

/** A name, with what is fixed of its parameters. */
function nameOf(named: Named): string {
  if (typeof named === 'string') return named;
  const fixed = typeof named.params === 'object' && named.params !== null ? Object.values(named.params) : [];
  return fixed.length === 0 ? named.type : `${named.type}(${fixed.join(', ')})`;
}

function sectionsOf(meta: unknown): string {
  return [(meta as { readonly spec: string | readonly string[] } | undefined)?.spec ?? []].flat().join(', ');
}
