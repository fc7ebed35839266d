/** Who sees a resource: the rule on which the oracle of presence rests. The oracle knows every fact (people.ts); a
 *  judge of races knows only some, and gets an answer as far as those decide it. Spec: RFC 6121 §4.2.2, §4.6, §11,
 *  XEP-0186 §3, XEP-0191 §3.3. @module */

/** Undefined where it is not known. */
type Fact = boolean | undefined;

/** What stands between a resource and a watcher. */
export interface Sight {
  /** The resource is available, and not invisible. */
  readonly isShown?: Fact;
  /** The watcher has a subscription, or belongs to the same account. */
  readonly isSubscribed?: Fact;
  /** The watcher reads presence for its bare JID. */
  readonly isListening?: Fact;
  /** Available directed presence of the resource holds for the watcher. */
  readonly isDirected?: Fact;
  /** Unavailable directed presence has taken the place of the last broadcast. */
  readonly isWithdrawn?: Fact;
  /** A block or a privacy list parts the two. */
  readonly isBlocked?: Fact;
}

const not = (fact: Fact): Fact => (fact === undefined ? undefined : !fact);
const all = (...facts: Fact[]): Fact => (facts.includes(false) ? false : facts.includes(undefined) ? undefined : true);
const either = (one: Fact, other: Fact): Fact => not(all(not(one), not(other)));

/** Whether the watcher must see the resource as available; undefined where an unknown fact decides that. */
export const sees = ({ isShown, isSubscribed, isListening, isDirected, isWithdrawn, isBlocked }: Sight): Fact =>
  all(not(isBlocked), either(isDirected, all(isShown, isSubscribed, isListening, not(isWithdrawn))));

export const maySee = (sight: Sight): boolean => sees(sight) !== false;
