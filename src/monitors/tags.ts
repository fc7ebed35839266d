/** What the monitors ask of the states in a transition, which are values and no snapshots. @module */
import type { AnyStateMachine, TagsFrom } from 'xstate';
import { deliveryMachine } from '../../machines/delivery.ts';
import { hasTag } from '../../machines/engine/states.ts';
import { receiverMachine } from '../../machines/receiver.ts';
import { routeMachine } from '../../machines/route.ts';
import { sessionMachine } from '../../machines/session.ts';

/** Gives a function that says whether a state has one of some tags; false where there is no state. */
const tagsOf =
  <M extends AnyStateMachine>(machine: M) =>
  (value: unknown, ...tags: readonly TagsFrom<M>[]): boolean =>
    value !== undefined && tags.some((tag) => hasTag(machine, { value }, tag));

export const isSession = tagsOf(sessionMachine);
export const isRoute = tagsOf(routeMachine);
export const isDelivery = tagsOf(deliveryMachine);
export const isReceiver = tagsOf(receiverMachine);
