/** Which transitions of a machine have been taken, as XState itself says. @module */
import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { catalogue } from '../../../machines/catalogue.ts';
import { modelOf, transitionId } from '../../../src/machine-formats/model.ts';

export class Coverage {
  readonly #taken = new Set<string>();

  note(machine: AnyStateMachine, before: AnyMachineSnapshot, event: EventObject): void {
    for (const transition of machine.getTransitionData(before, event))
      this.#taken.add(`${machine.id} ${transitionId(transition)}`);
  }

  /** The transitions of these machines that have not been taken, as `MACHINE STATE/EVENT/TURN`, sorted. */
  missing(names: readonly string[]): string[] {
    return catalogue
      .filter(({ name }) => names.includes(name))
      .flatMap((entry) => modelOf(entry).transitions.map(({ id }) => `${entry.step.machine.id} ${id}`))
      .filter((name) => !this.#taken.has(name))
      .sort();
  }
}
