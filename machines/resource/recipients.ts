/** Who gets a message, from the states of a user's resources. Spec: RFC 6121 §8.5, DESIGN D2, D3.
 *  Not here: the rules (whether.ts, which.ts). @module */
import type { StateValue } from 'xstate';
import { hasTag } from '../engine/states.ts';
import { routeMachine } from '../route.ts';
import { isHearing, viewOf } from './view.ts';
import type { StateView } from './view.ts';
import type { MessageType, NonEmpty } from '../vocabulary.ts';
import { whetherToBare, whetherToFull } from '../whether.ts';
import { chosenIn } from '../which.ts';
import type { ResourceState } from './api.ts';
import { checked } from './step.ts';

/** What to do with a message. */
export type Recipients =
  /** Send it to these resources, of which there is at least one. Queue it for one whose route is `detached`. */
  | { readonly reach: 'deliver'; readonly resources: readonly string[] }
  /** Keep it for the user. */
  | { readonly reach: 'store' }
  /** Answer the sender with the error `service-unavailable`. */
  | { readonly reach: 'bounce' }
  /** Do nothing, as the named rule of the RFC says. */
  | { readonly reach: 'drop'; readonly rule: string };

/** The first stands for a type that is missing or unknown. */
export const messageTypes: NonEmpty<MessageType> = ['normal', 'chat', 'groupchat', 'headline', 'error'];

/** What the decision sees of a resource, from the states of its route and its presence. */
export const routeViewOf = (route: StateValue, presence: StateValue): StateView & { readonly isDetached: boolean } => ({
  ...viewOf(route, presence),
  isDetached: hasTag(routeMachine, { value: route }, 'detached'),
});

/** A type that is missing or unknown counts as `normal` (RFC 6121 §5.2.2). */
export const messageTypeOf = (type: string | undefined): MessageType =>
  messageTypes.find((each) => each === type) ?? messageTypes[0];

/** Decides who gets a message to a user who exists. Presence chooses among the resources, but never decides whether the
 *  user gets it; only a negative priority opts out.
 *  @param message its `type`, which counts as `normal` if missing or unknown, and the `resource` if it names one
 *  @param resources the states of all the user's resources by their names: an object, a `Map`, or pairs
 *  @throws TypeError if one of them is not a resource's state
 *  @example
 *  const phone = initialResource();
 *  const desk = stepResource(initialResource(), { type: 'presence.available' }).state;
 *  recipientsOf({ type: 'chat' }, { phone, desk }); // { reach: 'deliver', resources: ['desk'] }
 *  recipientsOf({ type: 'chat' }, { phone }); // { reach: 'deliver', resources: ['phone'] }
 *  recipientsOf({ type: 'chat' }, {}); // { reach: 'store' } */
export function recipientsOf(
  message: { readonly type?: string | undefined; readonly resource?: string | undefined },
  resources: Readonly<Record<string, ResourceState>> | Iterable<readonly [string, ResourceState]>,
): Recipients {
  const type = messageTypeOf(message.type);
  const routes = Array.from(Symbol.iterator in resources ? resources : Object.entries(resources), ([name, state]) => {
    const { route, presence } = checked(state);
    const { priority } = presence.context;
    return { name, priority, ...routeViewOf(route.value, presence.value) };
  });
  const match = routes.find(({ name }) => name === message.resource);
  const decision = message.resource ? whetherToFull(type, match, routes) : whetherToBare(type, routes);
  if (decision.reach !== 'route' && decision.reach !== 'eligible') return decision;
  return { reach: 'deliver', resources: chosenIn(type, decision).map(({ name }) => name) };
}

/** Whether a resource has sent available presence, though it may be invisible to others. For who gets presence,
 *  use {@link hearsPresence}, and for messages {@link recipientsOf}.
 *  @example
 *  isAvailable(initialResource()); // false */
export function isAvailable({ route, presence }: ResourceState): boolean {
  return viewOf(route.value, presence.value).isAvailable;
}

/** Whether a resource gets the presence that is sent to its user's bare JID: it is available, or in invisible mode
 *  (XEP-0186), in which it may have probed its contacts without sending any presence.
 *  @example
 *  hearsPresence(initialResource()); // false
 *  hearsPresence(stepResource(initialResource(), { type: 'presence.invisible', probe: true }).state); // true */
export function hearsPresence({ presence }: ResourceState): boolean {
  return isHearing(presence.value);
}
