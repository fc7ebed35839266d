/** What the delivery decision does with lists of any length, by induction over the list: one route after another, each
 *  of which may be anything. The loops are written again as formulas, so each lemma is also compared with
 *  machines/whether.ts or machines/which.ts on every short list and on some long ones. Not here: which route a resource
 *  has (theorems.ts). @module */
import type { MessageType } from '../../machines/vocabulary.ts';
import { whetherToBare, whetherToFull } from '../../machines/whether.ts';
import { which } from '../../machines/which.ts';
import type { View } from '../checker/view.ts';
import type { Solver } from './solver.ts';

/** The types of message that are delivered when they are sent to a bare JID (RFC 6121 §8.5.2.1.1). */
export const deliveredTypes: readonly MessageType[] = ['chat', 'normal', 'headline'];

/** A statement about a loop over a list. */
export interface Lemma {
  readonly words: string;
  /** What the loop keeps, and what is remembered of the routes so far: the value before the first route, and the one
   *  after one more. */
  readonly kept: Readonly<
    Record<string, { readonly sort: 'Int' | 'Bool'; readonly first: string; readonly next: string }>
  >;
  /** What is to be known of the next route. */
  readonly route: Readonly<Record<string, 'Int' | 'Bool'>>;
  /** What holds after any number of routes. */
  readonly invariant: string;
  /** Whether the server's code does for one list what the lemma says. */
  isTrueOf(type: MessageType, routes: readonly View[]): boolean;
}

const isEligible = '(and (not isDraining) (not hasOptedOut))';

/** machines/whether.ts. */
export const someEligible: Lemma = {
  words:
    "If one of a user's routes doesn't drain and has not opted out, "
    + 'at least one route is eligible, whatever the others are and however many. '
    + 'They have no say in a message to its full JID.',
  kept: {
    eligible: { sort: 'Int', first: '0', next: `(ite ${isEligible} (+ eligible 1) eligible)` },
    wasThere: { sort: 'Bool', first: 'false', next: `(or wasThere ${isEligible})` },
  },
  route: { isDraining: 'Bool', hasOptedOut: 'Bool' },
  invariant: '(and (>= eligible 0) (= wasThere (> eligible 0)))',
  isTrueOf(type, routes) {
    const reach = whetherToBare(type, routes);
    const eligible = reach.reach === 'eligible' ? reach.routes : [];
    const counted = routes.filter(({ isDraining, hasOptedOut }) => !isDraining && !hasOptedOut);
    const isReached = (route: View): boolean => {
      const toFull = whetherToFull(type, route, routes);
      return toFull.reach === 'route' && toFull.route === route;
    };
    return (
      eligible.length === counted.length
      && counted.every((route, index) => route === eligible[index])
      && routes.every((route) => route.isDraining || isReached(route))
    );
  },
};

/** machines/which.ts. The list is not empty, so the first route has been chosen before the loop begins. */
export const someChosen: Lemma = {
  words:
    'Of eligible routes, at least one is chosen. `order` says how the next route compares with those that are chosen.',
  kept: { chosen: { sort: 'Int', first: '1', next: '(ite (> order 0) 1 (ite (= order 0) (+ chosen 1) chosen))' } },
  route: { order: 'Int' },
  invariant: '(> chosen 0)',
  isTrueOf(type, [first, ...rest]) {
    if (first === undefined) return true;
    const chosen = which(type, [first, ...rest]);
    return chosen.length > 0 && chosen.every((route) => route === first || rest.includes(route));
  },
};

/** The code is compared with a lemma on all lists up to this length. */
export const LONGEST_LIST = 3;
/** The length of the longer lists, in which all routes are alike but the first, the middle or the last one. */
export const MOST_ROUTES = 24;

const views: readonly View[] = Array.from({ length: 32 }, (_, bits) => ({
  isDraining: (bits & 1) !== 0,
  hasOptedOut: (bits & 2) !== 0,
  isAvailable: (bits & 4) !== 0,
  isDetached: (bits & 8) !== 0,
  priority: bits >> 4,
}));

function* listsOf(length: number): Generator<readonly View[]> {
  if (length === 0) return yield [];
  for (const list of listsOf(length - 1)) for (const view of views) yield [...list, { ...view }];
}

function* comparedLists(): Generator<readonly View[]> {
  for (let length = 0; length <= LONGEST_LIST; length += 1) yield* listsOf(length);
  for (const [usual, odd] of listsOf(2))
    for (const place of [0, MOST_ROUTES / 2, MOST_ROUTES - 1])
      yield Array.from({ length: MOST_ROUTES }, (_, index) => ({ ...((index === place ? odd : usual) as View) }));
}

/** The first list for which the server's code contradicts a lemma, in words; undefined if there is none. */
export function contradictionOf(lemma: Lemma): string | undefined {
  for (const routes of comparedLists()) {
    const type = deliveredTypes.find((each) => !lemma.isTrueOf(each, routes));
    if (type !== undefined) return `a ${type} message and the routes ${JSON.stringify(routes)}`;
  }
  return undefined;
}

/** Whether a lemma holds for lists of any length. */
export async function holdsForLists(ask: Solver, { kept, route, invariant }: Lemma): Promise<boolean> {
  const variables = Object.entries(kept);
  const declarations = [...variables.map(([name, { sort }]) => [name, sort]), ...Object.entries(route)]
    .map(([name, sort]) => `(declare-const ${name} ${sort})`)
    .join('');
  const valued = (when: 'first' | 'next'): string =>
    `(let (${variables.map(([name, values]) => `(${name} ${values[when]})`).join(' ')}) ${invariant})`;
  const initially = await ask(`${declarations}(assert (not ${valued('first')}))`);
  const preserved = await ask(`${declarations}(assert ${invariant})(assert (not ${valued('next')}))`);
  return initially === undefined && preserved === undefined;
}
