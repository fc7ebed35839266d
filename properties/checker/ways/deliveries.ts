/** Whether the composed system decides about a message as the core did: its routes are those that the core knew, and
 *  its decision is the same. Not here: what becomes of the message then, which the schedules of the core show
 *  (checker/schedules). @module */
import type { Decision } from '../../../src/core/kernel/observer.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import { decided } from '../composed.ts';
import type { View } from '../view.ts';
import type { Count, Follower, Refusal } from './follower.ts';

type Route = View & { readonly jid: string };

const textOf = (view: View | undefined): string =>
  view === undefined
    ? 'no route'
    : `a route that ${view.isDraining ? 'drains' : 'is open'}, ${view.isAvailable ? 'available' : 'not available'}`
      + `, priority ${view.priority}${view.hasOptedOut ? ', opted out' : ''}`;

/** Holds a decision against the resources of its recipient.
 *  @param count where it is counted */
export function judge(decision: Decision, followers: ReadonlyMap<string, Follower>, count: Count): Refusal | undefined {
  const routes: Route[] = [];
  for (const [jid, { views }] of followers) {
    if (bareOf(jid) !== bareOf(decision.to)) continue;
    const known = textOf(decision.routes.find((route) => route.jid === jid));
    if (!views.some((view) => textOf(view) === known))
      return {
        did: `it decides about a message to ${decision.to}, and has for ${jid} ${known}`,
        could: [...new Set(views.map(textOf))],
      };
    const view = views.findLast((each) => textOf(each) === known);
    if (view !== undefined) routes.push({ ...view, jid });
  }
  const way = wayOf(decision, routes);
  if (way !== undefined) {
    count[way] += 1;
    return undefined;
  }
  const { reach, chosen } = decided(decision.type, routes, addressedIn(decision, routes));
  return {
    did: `a message to ${decision.to}: ${[decision.reach, ...decision.chosen].join(' ')}`,
    could: [[reach, ...chosen.map(({ jid }) => jid)].join(' ')],
  };
}

const addressedIn = ({ isToFull, to }: Decision, routes: readonly Route[]): Route | 'bare' | undefined =>
  isToFull ? routes.find(({ jid }) => jid === to) : 'bare';

/** Whether the composed system decides like this: by itself, or with what only the core knows, which are privacy lists,
 *  accounts that are being removed, and messages that the archive has. None of these stores a message for a connected
 *  resource that takes it. */
function wayOf(decision: Decision, routes: readonly Route[]): keyof Count | undefined {
  const { type, isToFull, reach, eligible, chosen } = decision;
  const isLike = (among: readonly Route[], addressed: Route | 'bare' | undefined, as = type): boolean => {
    const way = decided(as, among, addressed);
    return (
      way.reach === reach && way.chosen.length === chosen.length && way.chosen.every(({ jid }) => chosen.includes(jid))
    );
  };
  if (isLike(routes, addressedIn(decision, routes))) return 'explored';
  // An error that the archive keeps goes the way of a normal message (decision 0033).
  const isKept = (type === 'error' || (isToFull && type === 'normal')) && isLike(routes, 'bare', 'normal');
  const isScreened =
    reach === 'eligible'
    && isLike(
      routes.filter(({ jid }) => eligible.includes(jid)),
      'bare',
    );
  return isKept || isScreened || reach === 'bounce' || reach === 'drop' ? 'added' : undefined;
}
