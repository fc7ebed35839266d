/** Finds the states of a machine that nothing leads to, and those that nothing leads out of. It reads the structure
 *  alone, and takes every guard to be true at some time and false at another. So each finding is certain, and a state
 *  that only a guard's code makes unreachable is not found. @module */
import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { nodesOf } from '../../../machines/engine/interpreter.ts';
import { historyTargetsOf } from '../../machine-formats/history.ts';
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
    const isStuck = isIdle && !possible.some((transition) => concerns(transition, node, reached));
    return isStuck ? [{ kind: 'dead end', state: pathOf(node) }] : [];
  });
}

const childrenOf = (node: AnyStateNode): AnyStateNode[] => Object.values(node.states as Record<string, AnyStateNode>);
const regionsOf = (node: AnyStateNode): AnyStateNode[] => childrenOf(node).filter(({ type }) => type !== 'history');
const isWithin = (node: AnyStateNode | undefined, outer: AnyStateNode): boolean =>
  node !== undefined && (node === outer || isWithin(node.parent, outer));
const commonAncestor = (one: AnyStateNode, other: AnyStateNode): AnyStateNode =>
  isWithin(other, one) || one.parent === undefined ? one : commonAncestor(one.parent, other);
const lineageOf = (node: AnyStateNode | undefined): AnyStateNode[] => (node ? [node, ...lineageOf(node.parent)] : []);

/** Follows XState's rules for the states that a transition enters. */
function reachable(root: AnyStateNode): ReadonlySet<AnyStateNode> {
  const reached = new Set<AnyStateNode>();
  /** The states that are entered as a whole, so that their initial states are too. */
  const entered = new Set<AnyStateNode>();
  const enter = (node: AnyStateNode): void => {
    if (entered.has(node)) return;
    entered.add(node);
    reached.add(node);
    if (node.type === 'compound') node.initial.target.forEach(enter);
    if (node.type === 'parallel') regionsOf(node).forEach(enter);
    if (node.type !== 'history') return;
    const defaults = defaultsOf(node);
    defaults.forEach(enter);
    enterAround(defaults, node.parent);
  };
  /** Enters the states around some targets, up to the domain. Only a region without a target begins anew. */
  const enterAround = (targets: readonly AnyStateNode[], domain: AnyStateNode | undefined): void => {
    const isNamed = (region: AnyStateNode): boolean =>
      targets.some((each) => isWithin(each, region) || (each.type === 'history' && each.parent === region.parent));
    for (const target of targets.filter((each) => each !== domain)) {
      for (const around of lineageOf(target.parent)) {
        reached.add(around);
        if (around.type === 'parallel') for (const region of regionsOf(around)) if (!isNamed(region)) enter(region);
        if (around === domain) break;
      }
    }
  };
  enter(root);
  // What has been reached decides what a history state restores, and whether a state's `onDone` is possible.
  for (let before = 0; before < entered.size + reached.size;) {
    before = entered.size + reached.size;
    for (const node of reached) {
      // Shallow history restores a child without what was inside it. Deep history restores only what was reached.
      const isShallow = node.type === 'history' && node.history !== 'deep';
      if (isShallow && node.parent) for (const child of regionsOf(node.parent)) if (reached.has(child)) enter(child);
      for (const transition of possibleIn(node, reached)) {
        transition.target?.forEach(enter);
        for (const targets of outcomesOf(transition, reached)) enterAround(targets, domainOf(transition, targets));
      }
    }
  }
  return reached;
}

/** Where a history state leads while it remembers nothing. */
function defaultsOf(history: AnyStateNode): readonly AnyStateNode[] {
  const [named, { parent = history }] = [historyTargetsOf(history), history];
  return named.length > 0 ? named : parent.type === 'compound' ? parent.initial.target : [parent];
}

/** The targets of a transition: with the defaults of its history states, and with these states themselves, which then
 *  stand for what they remember. */
function outcomesOf(
  { target = [] }: AnyTransitionDefinition,
  reached: ReadonlySet<AnyStateNode>,
): readonly (readonly AnyStateNode[])[] {
  const byDefault = new Set<AnyStateNode>(target);
  for (const each of byDefault) if (each.type === 'history') for (const next of defaultsOf(each)) byDefault.add(next);
  const canRemember = target.some(({ type, parent }) => type === 'history' && parent && reached.has(parent));
  return [[...byDefault].filter(({ type }) => type !== 'history'), ...(canRemember ? [target] : [])];
}

/** The state inside which a transition leaves and enters everything; undefined if it leaves the machine's root too. */
function domainOf(
  { source, reenter }: AnyTransitionDefinition,
  targets: readonly AnyStateNode[],
): AnyStateNode | undefined {
  if (!reenter && targets.every((each) => isWithin(each, source))) return source;
  return lineageOf(source.parent).find((around) => targets.every(({ parent }) => isWithin(parent, around)));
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
function concerns(
  transition: AnyTransitionDefinition,
  node: AnyStateNode,
  reached: ReadonlySet<AnyStateNode>,
): boolean {
  const { source } = transition;
  if (isWithin(node, source)) {
    return !isCompletion(transition) || (source !== node.parent && source !== node.parent?.parent);
  }
  const shared = commonAncestor(source, node);
  const leavesAllRegions = (targets: readonly AnyStateNode[]): boolean =>
    targets.length > 0 && isWithin(shared, domainOf(transition, targets) ?? shared);
  return shared.type === 'parallel' && outcomesOf(transition, reached).some(leavesAllRegions);
}
