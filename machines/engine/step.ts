/** The one step interface of all machines: `step(state, event)` gives the next state and the effects that were ordered, and performs
 *  nothing. Two engines stand behind it, a table compiled from the machine (compiled.ts) and XState's interpreter (interpreter.ts).
 *  Not here: who keeps the states and carries out the effects (`src/core`). @module */
import type { AnyStateMachine, EventFrom, EventObject, SnapshotFrom, StateMachine } from 'xstate';
import { compile } from './compiled.ts';
import { begin, interpret } from './interpreter.ts';
import type { Snapshot } from './interpreter.ts';
import { faultOf } from './probe.ts';
import type { EngineStep } from './probe.ts';

/** Where a state or a transition is specified; checked by type, and by the house test. */
export type Section = `RFC ${number} §${string}` | `XEP-${number} §${string}` | `DESIGN D${number}`;

/** The citation that each state and each transition carries as its `meta`. */
export interface Cite {
  readonly spec: Section | readonly Section[];
  /** The server never takes this transition: it is for programs that embed the machine. */
  readonly isForEmbedding?: true;
}

/** Begin a timer: after the named delay, its `timer` comes back as the type of an event. */
export interface StartTimer {
  readonly type: 'startTimer';
  readonly params: {
    readonly timer: TimerEvent['type'];
    /** The key in `after`: a name, or milliseconds as text. For a `raise` with a delay, always milliseconds. */
    readonly delay: string;
    /** Only for a `raise` with a delay: the whole event to send. */
    readonly event?: EventObject;
    /** Only for a `raise` with a delay and an id: `cancelTimer` names the timer by this id. */
    readonly id?: string;
  };
}

/** Forget a timer. */
export interface CancelTimer {
  readonly type: 'cancelTimer';
  readonly params: { readonly timer: TimerEvent['type'] };
}

/** The named actions of a machine, with their parameters. */
type ActionOf<M> = M extends StateMachine<
  infer _Context, infer _Event, infer _Children, infer _Actor, infer Action, infer _Guard, infer _Delay,
  infer _Value, infer _Tag, infer _Input, infer _Output, infer _Emitted, infer _Meta, infer _Schema
> ? Action : never;

/** The effects that a machine can order: its named actions, and its timers. An action whose name
 *  begins with `note` keeps something in the context (`assign`) and orders nothing. */
export type EffectOf<M> = Exclude<ActionOf<M>, { type: `note${string}` }> | StartTimer | CancelTimer;

/** A machine's answer to an event. */
export interface Step<M extends AnyStateMachine> {
  readonly state: SnapshotFrom<M>;
  readonly effects: readonly EffectOf<M>[];
  /** No transition is enabled in this state: the event means nothing here. */
  readonly ignored: boolean;
}

/** A machine as the core sees it. */
export interface Stepper<M extends AnyStateMachine> {
  /** Advances a state by one event; performs nothing. */
  (state: SnapshotFrom<M>, event: EventFrom<M> | TimerEvent): Step<M>;
  readonly machine: M;
  /** The state in which each of these machines begins; one object for all. */
  readonly initial: SnapshotFrom<M>;
  /** What is ordered when a machine begins: a timer of its first state. */
  readonly initialEffects: readonly EffectOf<M>[];
}

/** A timer that has run out, named as `startTimer` named it. */
export interface TimerEvent {
  readonly type: `xstate.after.${string}`;
}

const NONE: readonly never[] = [];

/** Whether the compiled table works with the installed XState; undefined until the first machine is loaded. */
let canCompile: boolean | undefined;

function checkXState(): boolean {
  const fault = faultOf((machine) => [begin(machine).state, interpreted(machine) as EngineStep]);
  if (fault !== undefined) {
    const remedy = 'Install a version that it was tested with: npm install xstate@5.33';
    throw new Error(`Waystate can't use the installed version of XState (${fault}). ${remedy}`);
  }
  const compiled = (machine: AnyStateMachine) => {
    const { state } = begin(machine);
    return [state, compile(machine, state)] as const;
  };
  return faultOf(compiled) === undefined;
}

/** Gives the step function of a machine.
 *  @throws Error if the installed version of XState doesn't answer as expected
 *  @example
 *  import { setup } from 'xstate';
 *  const windowMachine = setup({ types: { events: {} as { type: 'day.broke' } }, actions: { lightUp: () => {} } }).createMachine({
 *    initial: 'dark',
 *    states: { dark: { on: { 'day.broke': { target: 'light', actions: 'lightUp' } } }, light: {} },
 *  });
 *  const stepWindow = stepOf(windowMachine);
 *  const { state, effects } = stepWindow(stepWindow.initial, { type: 'day.broke' });
 *  state.value; // 'light'
 *  effects; // [{ type: 'lightUp' }] */
export function stepOf<M extends AnyStateMachine>(machine: M): Stepper<M> {
  canCompile ??= checkXState();
  const initial = begin(machine);
  const step = (canCompile ? compile(machine, initial.state) : undefined) ?? interpreted(machine);
  return Object.assign(step, { machine, initial: initial.state, initialEffects: initial.effects }) as unknown as Stepper<M>;
}

/** The same by XState's interpreter alone, which takes every machine; some thirty times slower. */
export function interpreted(machine: AnyStateMachine): Stepper<AnyStateMachine> {
  const step = (state: Snapshot, event: EventObject): Step<AnyStateMachine> => {
    const taken = interpret(machine, state, event);
    return (taken === undefined ? { state, effects: NONE, ignored: true } : { ...taken, ignored: false }) as Step<AnyStateMachine>;
  };
  const initial = begin(machine);
  return Object.assign(step, { machine, initial: initial.state, initialEffects: initial.effects }) as unknown as Stepper<AnyStateMachine>;
}
