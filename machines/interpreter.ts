/** One event taken by XState itself, as a pure function: actions are collected, and nothing is spawned, sent or logged.
 *  XState's exported `transition()` is not used: it runs the initial transition again at each call. Not here: what the
 *  core calls (step.ts). @module */
import { createEmptyActor } from 'xstate';
import type { AnyActorScope, AnyStateMachine, EventObject } from 'xstate';

/** What a machine's state is to XState. */
export type Snapshot = ReturnType<AnyStateMachine['getInitialSnapshot']>;

/** An action that was ordered: one of the machine's own, or a timer. */
export interface Ordered {
  readonly type: string;
  readonly params?: unknown;
}

const emptyActor = createEmptyActor();
let collected: Ordered[] = [];

/** One inert scope for all machines. */
const scope = {
  self: emptyActor,
  id: '',
  sessionId: '',
  system: emptyActor.system,
  logger() {},
  defer() {},
  stopChild() {},
  emit() {},
  actionExecutor(action: { type: string; params: unknown }) {
    collected.push(named(action));
  },
} as unknown as AnyActorScope;

/** What actions and guards may ask for beside context and event. */
export const surroundings: { readonly self: AnyActorScope['self']; readonly system: AnyActorScope['system'] } = {
  self: emptyActor,
  system: emptyActor.system,
};

/** Renames XState's delayed raise and its cancellation, which `after` gives, to timer effects. */
function named({ type, params }: { type: string; params: unknown }): Ordered {
  if (type === 'xstate.raise') {
    const timer = (params as { event: EventObject }).event.type;
    return { type: 'startTimer', params: { timer, delay: timer.split('.')[2] } };
  }
  if (type === 'xstate.cancel')
    return { type: 'cancelTimer', params: { timer: (params as { sendId: string }).sendId ?? params } };
  return params === undefined ? { type } : { type, params };
}

/** The state in which a machine begins, and what is ordered then. */
export function begin(machine: AnyStateMachine): { readonly state: Snapshot; readonly effects: readonly Ordered[] } {
  collected = [];
  const state = machine.getInitialSnapshot(scope);
  return { state, effects: collected };
}

/** The next state and what is ordered; undefined when no transition is enabled. */
export function interpret(
  machine: AnyStateMachine,
  state: Snapshot,
  event: EventObject,
): { readonly state: Snapshot; readonly effects: readonly Ordered[] } | undefined {
  if (machine.getTransitionData(state, event).length === 0) return undefined;
  collected = [];
  const next = machine.transition(state, event, scope);
  return { state: next, effects: collected };
}
