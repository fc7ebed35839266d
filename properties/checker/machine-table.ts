/** A machine as a table of small numbers: the real machine's steps, each taken once and remembered.
 *  The table is filled as it is asked, so it holds no more than what was reached. @module */
import type { AnyStateMachine, EventFrom, SnapshotFrom } from 'xstate';
import type { EffectOf, Stepper, TimerEvent } from '../../machines/engine/step.ts';
import type { Transition } from '../../src/core/kernel/observer.ts';
import { Numbering } from './numbering.ts';

/** A remembered step. */
export interface Cell<M extends AnyStateMachine> {
  readonly next: number;
  readonly effects: readonly EffectOf<M>[];
  readonly ignored: boolean;
}

/** What tells one state of a machine from another. */
export const keyOf = ({ value, context }: SnapshotFrom<AnyStateMachine>): string => JSON.stringify([value, context]);

/** Numbers the states of one machine, the initial one 0, and remembers its steps. */
export class MachineTable<M extends AnyStateMachine> extends Numbering<SnapshotFrom<M>> {
  readonly #step: Stepper<M>;
  readonly #cells: Map<object, Cell<M>>[] = [];

  constructor(step: Stepper<M>) {
    super();
    this.#step = step;
    this.#numberOf(step.initial);
  }

  /** One step of the machine.
   *  @param event one and the same object for the same event: steps are remembered by it */
  step(number: number, event: EventFrom<M> | TimerEvent): Cell<M> {
    const cells = this.#cells[number];
    let cell = cells?.get(event);
    if (cell === undefined) {
      const { state, effects, ignored } = this.#step(this.state(number), event);
      cell = { next: this.#numberOf(state), effects, ignored };
      cells?.set(event, cell);
    }
    return cell;
  }

  /** One step, as a trace has it.
   *  @param of whose machine it is */
  transition(machine: string, of: string, number: number, event: EventFrom<M> | TimerEvent): Transition {
    const { next, effects, ignored } = this.step(number, event);
    const [from, to] = [number, next].map((each) => (this.state(each) as { value: unknown }).value);
    return { machine, of, event, from, to, effects, ignored };
  }

  /** Every step that has been taken so far. */
  *taken(): Generator<{ readonly number: number; readonly event: object; readonly cell: Cell<M> }> {
    for (const [number, cells] of this.#cells.entries()) for (const [event, cell] of cells) yield { number, event, cell };
  }

  #numberOf(state: SnapshotFrom<M>): number {
    const number = this.numberOf(state, keyOf(state));
    this.#cells[number] ??= new Map();
    return number;
  }
}
