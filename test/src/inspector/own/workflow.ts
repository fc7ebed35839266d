/** Machines of any size, in the forms that the two layouts take. @module */
import { definitionOf } from '../../../../src/inspector/own/definition.ts';
import { ownMachine, sheetOf } from '../../../../src/inspector/own/shown.ts';
import type { MachineModel } from '../../../../src/machine-formats/model.ts';

export function formsOf(config: unknown) {
  const model = ownMachine('m', { definition: definitionOf(config) }).model as MachineModel;
  return { model, sheet: sheetOf('own/m', model) };
}

/** A chain of steps that can each fail, and of which every third can go back.
 *  @param group how many steps share a parent */
export function workflow(size: number, group = size) {
  const steps = Array.from({ length: size }, (_, n) => {
    const back = n % 3 === 2 && { RETRY: { guard: 'mayRetry', target: `#s${Math.max(0, n - 2 - (n % 7))}` } };
    const on = { NEXT: { target: `#s${(n + 1) % size}`, actions: 'noteProgress' }, FAIL: `#s${size - 1}`, ...back };
    return [`CheckingPart${n}`, { id: `s${n}`, on }] as const;
  });
  const level = (states: (readonly [string, object])[]) => ({
    initial: states[0]?.[0],
    states: Object.fromEntries(states),
  });
  const stages = [...Map.groupBy(steps, (_, n) => `Stage${Math.floor(n / group)}`)];
  return formsOf(level(group === size ? steps : stages.map(([name, inner]) => [name, level(inner)])));
}
