/** What the delivery decision sees of a resource, from the tags of its route and its presence. The core, the explorer
 *  and the proofs all use this function, so what is proved of it holds for the server. Spec: RFC 6121 §8.5.2.1.1.
 *  Not here: the decision (whether.ts, which.ts). @module */
import type { AnyStateMachine, StateValue, TagsFrom } from 'xstate';
import { hasTag, pathOf } from '../engine/states.ts';
import { presenceMachine } from '../presence.ts';
import { routeMachine } from '../route.ts';
import type { Eligibility } from '../whether.ts';
import type { PresenceView } from '../which.ts';

/** The facts of a delivery decision that depend on machine states alone. */
export type StateView = Eligibility & Pick<PresenceView, 'isAvailable'>;

/** All eight views, indexed by their flags as bits, so that {@link viewOf} allocates nothing. */
const views: readonly StateView[] = Array.from({ length: 8 }, (_, bits) =>
  Object.freeze({ isDraining: (bits & 4) === 0, hasOptedOut: (bits & 2) !== 0, isAvailable: (bits & 1) !== 0 }),
);

/** Gives the sum of the bits of a state's tags. Each message asks many times, so the sums are cached. */
function bitsBy<M extends AnyStateMachine>(machine: M, bits: readonly (readonly [TagsFrom<M>, number])[]) {
  const sums = new Map<string, number>();
  const sumOf = (value: string): number => {
    const known = sums.get(value);
    if (known !== undefined) return known;
    const sum = bits.reduce((sofar, [tag, bit]) => sofar + (hasTag(machine, { value }, tag) ? bit : 0), 0);
    sums.set(value, sum);
    return sum;
  };
  // Nearly all sessions are in the same state, and a comparison costs less than a lookup.
  let lastValue: string | undefined;
  let lastSum = 0;
  return (state: StateValue): number => {
    const value = typeof state === 'string' ? state : pathOf(state);
    if (value !== lastValue) lastSum = sumOf(value);
    lastValue = value;
    return lastSum;
  };
}

const bitsOfRoute = bitsBy(routeMachine, [['takesMessages', 4]]);
const bitsOfPresence = bitsBy(presenceMachine, [
  ['optedOut', 2],
  ['available', 1],
]);

/** The view of a resource.
 *  @param route the state of its route machine, as a value or a path
 *  @param presence the state of its presence machine
 *  @example
 *  viewOf('open', 'connected'); // { isDraining: false, hasOptedOut: false, isAvailable: false } */
export const viewOf = (route: StateValue, presence: StateValue): StateView =>
  views[bitsOfRoute(route) | bitsOfPresence(presence)] as StateView;

/** Whether a resource in a state of its presence machine gets presence for the bare JID. */
export const isHearing = (value: StateValue): boolean => hasTag(presenceMachine, { value }, 'getsPresence');
