/** Finds the states of a machine that nothing leads to, and those that nothing leads out of. It reads the structure
 *  alone, and takes every guard to be true at some time and false at another. So each finding is certain, and a state
 *  that only a guard's code makes unreachable is not found. @module */
import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { nodesOf } from '../../../machines/interpreter.ts';
import { definedIn, NO_STATE, pathOf } from '../../machine-formats/model.ts';

/** A probable mistake in a machine. */
export interface Finding {
  readonly kind: 'unreachable' | 'dead end';
  /** The id of the state. */
  readonly state: string;
}

/** The unreachable states, without those inside them; and the dead ends: states that are not final, invoke nothing,
 *  and in which no event is handled. */
export function findingsOf(machine: AnyStateMachine): readonly Finding[] {
  const root = machine.root as AnyStateNode;
  const reached = reachable(root);
  const possible = [...reached].flatMap((node) => possibleIn(node, reached));
  return nodesOf(root).flatMap((node): Finding[] => {
    const { parent, type } = node;
    if (parent === undefined || node.key === NO_STATE) return [];
    if (!reached.has(node)) return reached.has(parent) ? [{ kind: 'unreachable', state: pathOf(node) }] : [];
    // The only state of its level, and a region without states, have nowhere to go by design.
    const hasAlternatives = parent.type === 'compound' && childrenOf(parent).length > 1;
    const isIdle = type === 'atomic' && hasAlternatives && node.invoke.length === 0;
    const isStuck = isIdle && !possible.some((transition) => concerns(transition, node));
    return isStuck ? [{ kind: 'dead end', state: pathOf(node) }] : [];
  });
}

const childrenOf = (node: AnyStateNode): AnyStateNode[] => Object.values(node.states as Record<string, AnyStateNode>);
const regionsOf = (node: AnyStateNode): AnyStateNode[] => childrenOf(node).filter(({ type }) => type !== 'history');
const isWithin = (node: AnyStateNode | undefined, outer: AnyStateNode): boolean =>
  node !== undefined && (node === outer || isWithin(node.parent, outer));
const commonAncestor = (one: AnyStateNode, other: AnyStateNode): AnyStateNode =>
  isWithin(other, one) || one.parent === undefined ? one : commonAncestor(one.parent, other);

function reachable(root: AnyStateNode): ReadonlySet<AnyStateNode> {
  const reached = new Set<AnyStateNode>();
  const entered = new Set<AnyStateNode>();
  const enter = (node: AnyStateNode): void => {
    if (entered.has(node)) return;
    entered.add(node);
    for (let each: AnyStateNode | undefined = node; each !== undefined; each = each.parent) {
      reached.add(each);
      if (each.type === 'parallel') for (const region of regionsOf(each)) if (!isWithin(node, region)) enter(region);
    }
    for (const next of defaultsOf(node)) enter(next);
  };
  enter(root);
  // A state's `onDone` becomes possible only when a final state inside it has been reached.
  for (let before = 0; before < entered.size;) {
    before = entered.size;
    for (const node of reached) for (const { target = [] } of possibleIn(node, reached)) target.forEach(enter);
  }
  return reached;
}

/** Where the machine goes on when it enters a state. */
function defaultsOf(node: AnyStateNode): readonly AnyStateNode[] {
  const { parent } = node;
  if (node.type === 'compound') return node.initial.target;
  if (node.type !== 'history' || parent === undefined) return [];
  const targets = [node.config.target ?? []].flat() as string[];
  if (targets.length === 0) return [parent];
  const byKeys = (target: string): AnyStateNode | undefined =>
    target
      .split(/(?<!\\)\./)
      .reduce<AnyStateNode | undefined>((at, key) => at?.states[key.replaceAll('\\.', '.')], parent);
  return targets.map(
    (target) => (target.startsWith('#') ? node.machine.getStateNodeById(target) : byKeys(target)) ?? parent,
  );
}

const isCompletion = ({ eventType, source }: AnyTransitionDefinition): boolean =>
  eventType === `xstate.done.state.${source.id}`;

/** A state's transitions, without those that an earlier one without a guard always takes the event from. */
function possibleIn(node: AnyStateNode, reached: ReadonlySet<AnyStateNode>): readonly AnyTransitionDefinition[] {
  const taken = new Set<string>();
  return definedIn(node).filter((transition) => {
    if (taken.has(transition.eventType)) return false;
    if (transition.guard === undefined) taken.add(transition.eventType);
    return !isCompletion(transition) || canComplete(node, reached);
  });
}

function canComplete(node: AnyStateNode, reached: ReadonlySet<AnyStateNode>): boolean {
  if (node.type === 'parallel') return regionsOf(node).every((region) => canComplete(region, reached));
  return node.type === 'final' || childrenOf(node).some((child) => child.type === 'final' && reached.has(child));
}

/** Whether a transition can be taken while the machine is in a state that is not final, and belongs to that
 *  state or ends it. */
function concerns(transition: AnyTransitionDefinition, node: AnyStateNode): boolean {
  const { source, target = [] } = transition;
  if (isWithin(node, source)) {
    return !isCompletion(transition) || (source !== node.parent && source !== node.parent?.parent);
  }
  const shared = commonAncestor(source, node);
  return shared.type === 'parallel' && target.some((each) => isWithin(shared, commonAncestor(source, each)));
}
