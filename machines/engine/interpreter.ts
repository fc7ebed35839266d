/** One event taken by XState itself, as a pure function: actions are collected, and nothing is spawned, sent or logged.
 *  XState's exported `transition()` is not used: it runs the initial transition again at each call. Not here: what the
 *  core calls (step.ts). @module */
import { createEmptyActor } from 'xstate';
import type { AnyActorScope, AnyStateMachine, AnyStateNode, EventObject } from 'xstate';

/** What a machine's state is to XState. */
export type Snapshot = ReturnType<AnyStateMachine['getInitialSnapshot']>;

/** An action that was ordered: one of the machine's own, or a timer. */
export interface Ordered {
  readonly type: string;
  readonly params?: unknown;
}

const emptyActor = createEmptyActor();
/** The actions of the step that XState is taking. */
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
  actionExecutor(action: Ordered) {
    collected.push(action);
  },
} as unknown as AnyActorScope;

/** What actions and guards may ask for beside context and event. */
export const surroundings: { readonly self: AnyActorScope['self']; readonly system: AnyActorScope['system'] } = {
  self: emptyActor,
  system: emptyActor.system,
};

/** The parameters of XState's `raise`; `delay` is in milliseconds, and absent if the event is raised at once. */
interface Raised {
  readonly event: EventObject;
  readonly id?: string;
  readonly delay?: unknown;
}

/** A state and all states inside it. */
export const nodesOf = (node: AnyStateNode): readonly AnyStateNode[] => [
  node,
  ...Object.values(node.states).flatMap(nodesOf),
];

const delayNames = new WeakMap<AnyStateMachine, ReadonlyMap<string, string>>();

/** The key in `after` that a timer belongs to. The timer's name doesn't tell: keys and states may both contain dots. */
function delayOf(machine: AnyStateMachine, timer: string): string | undefined {
  let names = delayNames.get(machine);
  if (names === undefined) {
    const transitions = nodesOf(machine.root).flatMap(({ after }) => after);
    names = new Map(transitions.map(({ eventType, delay }) => [eventType, String(delay)]));
    delayNames.set(machine, names);
  }
  return names.get(timer);
}

/** Renames XState's delayed raise and its cancellation to timer effects. An immediate raise is no effect, because
 *  XState has taken its event within the step. */
function effectsOf(machine: AnyStateMachine, { type, params }: Ordered): Ordered[] {
  if (type === 'xstate.cancel') {
    return [{ type: 'cancelTimer', params: { timer: (params as { sendId: string }).sendId } }];
  }
  if (type !== 'xstate.raise') return [params === undefined ? { type } : { type, params }];
  const { event, id, delay: ms } = params as Raised;
  if (typeof ms !== 'number') return [];
  const timer = event.type;
  const delay = delayOf(machine, timer);
  if (delay !== undefined) return [{ type: 'startTimer', params: { timer, delay } }];
  return [{ type: 'startTimer', params: { timer, delay: String(ms), event, ...(id !== undefined && { id }) } }];
}

interface Taken {
  readonly state: Snapshot;
  readonly effects: readonly Ordered[];
}

/** Collects the actions of one step. A guard or an `assign` may itself step another machine meanwhile. */
function collect(machine: AnyStateMachine, step: () => Snapshot): Taken {
  const outer = collected;
  collected = [];
  try {
    const state = step();
    return { state, effects: collected.flatMap((action) => effectsOf(machine, action)) };
  } finally {
    collected = outer;
  }
}

/** The state in which a machine begins, and what is ordered then. */
export function begin(machine: AnyStateMachine): Taken {
  return collect(machine, () => machine.getInitialSnapshot(scope));
}

/** The next state and what is ordered; undefined when no transition is enabled, or the machine is done. */
export function interpret(machine: AnyStateMachine, state: Snapshot, event: EventObject): Taken | undefined {
  if (state.status === 'done' || machine.getTransitionData(state, event).length === 0) return undefined;
  return macrostep(machine, state, event);
}

/** The next state and what is ordered, as in an actor: an event that no transition takes still lets `always`
 *  transitions fire, and the unhandled error of an invoked actor fails the machine. */
export function macrostep(machine: AnyStateMachine, state: Snapshot, event: EventObject): Taken {
  return collect(machine, () => machine.transition(state, event, scope));
}
