/** The timers that a machine's `after` transitions need. Spec: DESIGN D21. @module */
import type { AnyStateMachine } from 'xstate';
import { nodesOf } from './interpreter.ts';
import type { TimerEvent } from './step.ts';
import { pathOf, snapshotAt } from './states.ts';

export interface Delay {
  /** The key in `after`: a name, or milliseconds as text. */
  readonly name: string;
  /** The path of the state in which the timer runs. */
  readonly state: string;
  readonly event: TimerEvent;
  /** As the machine's file has it; 0 for a name whose length is left to the host. */
  readonly delayMs: number;
}

export const delaysIn = ({ root, implementations }: AnyStateMachine): readonly Delay[] =>
  nodesOf(root).flatMap(({ path, after }) =>
    Array.from(new Map(after.map(({ eventType, delay }) => [eventType, delay])), ([type, delay]) => ({
      name: String(delay),
      state: path.join('.'),
      event: { type } as TimerEvent,
      delayMs: Number(typeof delay === 'string' ? implementations.delays[delay] : delay),
    })),
  );

/** Whether the timer of a delay runs while its machine is in a state. */
export const runsIn = (machine: AnyStateMachine, delay: Delay, { value }: { readonly value: unknown }): boolean =>
  `${pathOf(snapshotAt(machine, value).value)}.`.startsWith(`${delay.state}.`);
