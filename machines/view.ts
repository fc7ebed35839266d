/** What the delivery decision sees of a resource, from the states of its route and its presence. The core, the explorer
 *  and the proofs all use this function, so what is proved of it holds for the server. Spec: RFC 6121 §8.5.2.1.1.
 *  Not here: the decision (whether.ts, which.ts). @module */
import type { Eligibility } from './whether.ts';
import type { PresenceView } from './which.ts';

/** The facts of a delivery decision that depend on machine states alone. */
export type StateView = Eligibility & Pick<PresenceView, 'isAvailable'>;

/** All eight views, indexed by their flags as bits, so that {@link viewOf} allocates nothing. */
const views: readonly StateView[] = Array.from({ length: 8 }, (_, bits) =>
  Object.freeze({ isDraining: (bits & 4) !== 0, hasOptedOut: (bits & 2) !== 0, isAvailable: (bits & 1) !== 0 }),
);

/** The view of a resource.
 *  @param route the state of its route machine
 *  @param presence the state of its presence machine
 *  @example
 *  viewOf('open', 'connected'); // { isDraining: false, hasOptedOut: false, isAvailable: false } */
export function viewOf(route: string, presence: string): StateView {
  const isDraining = route !== 'open' && route !== 'detached';
  const isNegative = presence === 'availableNegative' || presence === 'invisibleNegative';
  const isAvailable = presence === 'available' || presence === 'invisible' || isNegative;
  const hasOptedOut = isNegative;
  return views[(isDraining ? 4 : 0) | (hasOptedOut ? 2 : 0) | (isAvailable ? 1 : 0)] as StateView;
}

/** Whether a resource in a state of its presence machine gets presence for the bare JID. One in invisible mode does so
 *  also before it has sent any (RFC 6121 §8.5.2.1.2, XEP-0186 §3.1.1). */
export const isHearing = (presence: string): boolean => presence === 'hidden' || viewOf('open', presence).isAvailable;
