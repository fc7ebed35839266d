/** A step function that allocates nothing, for a machine of which there is one for each message. @module */
import type { AnyStateMachine, SnapshotFrom } from 'xstate';
import type { Step, Stepper } from './step.ts';

/** Remembers each step by its state and the type of its event; equal states are one object.
 *  @param step of a machine with few states and contexts, whose events carry no data */
export function memoized<M extends AnyStateMachine>(step: Stepper<M>): Stepper<M> {
  const states = new Map<string, SnapshotFrom<M>>();
  // A host that keeps its states as data brings a new object for each step.
  const steps = new WeakMap<object, Map<string, Step<M>>>();
  const learn = (...[from, event]: Parameters<Stepper<M>>): Step<M> => {
    const taken = step(from, event);
    const { value, context } = taken.state as { readonly value: unknown; readonly context: unknown };
    const key = JSON.stringify([value, context]);
    const known = { ...taken, state: states.get(key) ?? taken.state };
    states.set(key, known.state);
    steps.set(from, (steps.get(from) ?? new Map<string, Step<M>>()).set(event.type, known));
    return known;
  };
  const recall: typeof learn = (from, event) => steps.get(from)?.get(event.type) ?? learn(from, event);
  return Object.assign(recall, step);
}
