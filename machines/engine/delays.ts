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
  /** As the machine's file has it; NaN if the file gives it no length. */
  readonly delayMs: number;
}

const LENGTHS = Symbol('lengths');

type Lengths<Name extends string = string> = Readonly<Record<Name, number | { readonly asIn: string }>>;

/** The `delays` of a machine, as defaults for its hosts. A bare XState actor takes 0 for each that it is not provided
 *  with.
 *  @param lengths milliseconds, or the name of the machine whose delay of the same name applies */
export function hostDefaults<Name extends string>(lengths: Lengths<Name>): Record<Name, number> {
  const zeros = Object.fromEntries(Object.keys(lengths).map((name) => [name, 0])) as Record<Name, number>;
  return { ...zeros, [LENGTHS]: lengths };
}

/** What a machine's file says of a named delay. */
export function writtenDelay({ implementations }: AnyStateMachine, name: string): Lengths[string] | undefined {
  const delays = implementations.delays as Lengths & { readonly [LENGTHS]?: Lengths };
  return delays[name] === 0 ? (delays[LENGTHS]?.[name] ?? 0) : delays[name];
}

/** The milliseconds that a machine's file gives a named delay; 0 if it has no such delay. */
export const defaultDelay = (machine: AnyStateMachine, name: string): number =>
  Number(writtenDelay(machine, name) ?? 0);

export const delaysIn = (machine: AnyStateMachine): readonly Delay[] =>
  nodesOf(machine.root).flatMap(({ path, after }) =>
    Array.from(new Map(after.map(({ eventType, delay }) => [eventType, delay])), ([type, delay]) => ({
      name: String(delay),
      state: path.join('.'),
      event: { type } as TimerEvent,
      delayMs: Number(typeof delay === 'string' ? writtenDelay(machine, delay) : delay),
    })),
  );

/** Whether the timer of a delay runs while its machine is in a state. */
export const runsIn = (machine: AnyStateMachine, delay: Delay, { value }: { readonly value: unknown }): boolean =>
  `${pathOf(snapshotAt(machine, value).value)}.`.startsWith(`${delay.state}.`);
