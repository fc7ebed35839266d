/** A machine without nesting: for each innermost state and event, the branches in the order in which they are tried.
 *  XState itself is asked, with every answer that the guards can give, so levels, priorities and timers are right by
 *  construction. The compiled step, the exported tables and the proofs all use this. Spec: DESIGN D21. @module */
import { createMachine } from 'xstate';
import type { AnyStateMachine, AnyStateNode, StateValue } from 'xstate';
import { guardsOf, inlineGuardsOf } from './guards.ts';
import { valueOf } from './states.ts';
import { interpret, nodesOf } from './interpreter.ts';
import type { Ordered } from './interpreter.ts';

/** Stands for `always`. After each transition, the branches of this event are tried in the new state. */
export const ALWAYS = 'xstate.always';

export interface FlatBranch {
  readonly guard: string | undefined;
  /** Updates, effects and timers, in their order. */
  readonly actions: readonly Ordered[];
  readonly next: StateValue;
}

export type FlatMachine = (state: StateValue, event: string) => readonly FlatBranch[];

/** The parameters of an action that are a function, wrapped, so that XState hands them on instead of calling them. */
export class ComputedParams {
  readonly compute: (args: object) => unknown;
  constructor(compute: ComputedParams['compute']) {
    this.compute = compute;
  }
}

/** @param machine a tree of states with named guards and actions */
export function flatten(machine: AnyStateMachine): FlatMachine {
  let shadow: AnyStateMachine | undefined;
  const refused = new Set<string>();
  const granted: string[] = [];
  return (value, type) => {
    // Each guard that is asked says yes first, and no from then on.
    shadow ??= shadowOf(machine, (guard) => !refused.has(guard) && granted.push(guard) > 0);
    const from = shadow.resolveState({ value, context: {} } as never);
    const branches: FlatBranch[] = [];
    refused.clear();
    for (;;) {
      const taken = interpret(shadow, from, { type });
      const [guard] = granted.splice(0);
      if (taken === undefined) return branches;
      branches.push({ guard, actions: taken.effects, next: taken.state.value as StateValue });
      if (guard === undefined) return branches;
      refused.add(guard);
    }
  };
}

/** A state to which `always` transitions can lead back, whatever their guards. A step might then never end. */
export function cycleOf(machine: AnyStateMachine, flat = flatten(machine)): AnyStateNode | undefined {
  const nodes = nodesOf(machine.root);
  if (nodes.every(({ always }) => always === undefined)) return undefined;
  return nodes.find(({ type, path }) => {
    if (type !== 'atomic') return false;
    const start = valueOf(path);
    const successorsOf = (value: StateValue) => flat(value, ALWAYS).map(({ next }) => JSON.stringify(next));
    const reached = new Set(successorsOf(start));
    for (const each of reached) for (const next of successorsOf(JSON.parse(each) as StateValue)) reached.add(next);
    return reached.has(JSON.stringify(start));
  });
}

/** The machine with guards that answer as they are told to, and actions that only say that it was their turn. */
function shadowOf(machine: AnyStateMachine, ask: (guard: string) => boolean): AnyStateMachine {
  const { actions, delays } = machine.implementations;
  const implementations = {
    guards: Object.fromEntries(Object.keys(guardsOf(machine)).map((guard) => [guard, () => ask(guard)])),
    actions: Object.fromEntries(Object.keys(actions).map((action) => [action, () => {}])),
    delays,
  };
  const config = shadowConfig(machine.config, inlineGuardsOf(machine));
  return createMachine(config as never, implementations as never) as unknown as AnyStateMachine;
}

/** The configuration of a state, a transition or an action, with `always` as an event and `params` wrapped. */
function shadowConfig(config: unknown, guardNames: ReadonlyMap<unknown, string>): unknown {
  if (Array.isArray(config)) return config.map((part) => shadowConfig(part, guardNames));
  if (typeof config !== 'object' || config === null) return config;
  const { always, ...rest } = config as Readonly<Record<string, object | undefined>>;
  const { states, on, after, guard, actions, params } = rest;
  const each = (parts: object): object =>
    Object.fromEntries(Object.entries(parts).map(([key, part]) => [key, shadowConfig(part, guardNames)]));
  return {
    ...rest,
    ...(states && { states: each(states) }),
    ...((on ?? always) && { on: each({ ...on, ...(always && { [ALWAYS]: always }) }) }),
    ...(after && { after: each(after) }),
    ...(actions && { actions: shadowConfig(actions, guardNames) }),
    ...(guardNames.has(guard) && { guard: guardNames.get(guard) }),
    ...(typeof params === 'function' && { params: new ComputedParams(params as ComputedParams['compute']) }),
  };
}
