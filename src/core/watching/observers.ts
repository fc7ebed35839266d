/** Who watches a core at work: any number of observers. While there is none nothing is made for them, and while
 *  there is one it is called as it is. Not here: what there is to see (observer.ts). @module */
import type { AuditEntry, Decision, Fate, FollowUp, Observer, Refusal, Removal, Transition } from '../kernel/observer.ts';

/** What the core tells of itself; what nobody wants to hear of is not set. */
export interface Watched {
  onTransition: ((transition: Transition) => void) | undefined;
  onDecision: ((decision: Decision) => void) | undefined;
  onFate: ((fate: Fate) => void) | undefined;
  onFollowUp: ((followUp: FollowUp) => void) | undefined;
  onRefusal: ((refusal: Refusal) => void) | undefined;
  onBroadcast?: Observer['onBroadcast'];
  onMessage: Observer['onMessage'];
  onEvent: Observer['onEvent'];
  onCallResult: Observer['onCallResult'];
  onLogin: Observer['onLogin'];
  onCreation?: Observer['onCreation'];
  onExpiry?: Observer['onExpiry'];
  onRemoval: ((removal: Removal) => void) | undefined;
  onAudit: ((entry: AuditEntry) => void) | undefined;
  /** @internal */
  onActivation?: Observer['onActivation'];
  onLinkFailure: Observer['onLinkFailure'];
  onConversationLimit: Observer['onConversationLimit'];
}

/** Gives the function that adds an observer, and gives back the one that takes it away again.
 *  @example
 *  const observe = observing(kernel);
 *  const leave = observe({ onFate: (fate) => fates.push(fate) }); */
export function observing(watched: Watched): (observer: Observer) => () => void {
  const observers = new Set<Observer>();
  const rewire = (): void => {
    const all = [...observers];
    watched.onTransition = toEach(all.flatMap((each) => each.onTransition?.bind(each) ?? []));
    watched.onDecision = toEach(all.flatMap((each) => each.onDecision?.bind(each) ?? []));
    watched.onFate = toEach(all.flatMap((each) => each.onFate?.bind(each) ?? []));
    watched.onFollowUp = toEach(all.flatMap((each) => each.onFollowUp?.bind(each) ?? []));
    watched.onRefusal = toEach(all.flatMap((each) => each.onRefusal?.bind(each) ?? []));
    watched.onBroadcast = toEach(all.flatMap((each) => each.onBroadcast?.bind(each) ?? []));
    watched.onMessage = toEach(all.flatMap((each) => each.onMessage?.bind(each) ?? []));
    watched.onEvent = toEach(all.flatMap((each) => each.onEvent?.bind(each) ?? []));
    watched.onCallResult = toEach(all.flatMap((each) => each.onCallResult?.bind(each) ?? []));
    watched.onLogin = toEach(all.flatMap((each) => each.onLogin?.bind(each) ?? []));
    watched.onCreation = toEach(all.flatMap((each) => each.onCreation?.bind(each) ?? []));
    watched.onExpiry = toEach(all.flatMap((each) => each.onExpiry?.bind(each) ?? []));
    watched.onRemoval = toEach(all.flatMap((each) => each.onRemoval?.bind(each) ?? []));
    watched.onAudit = toEach(all.flatMap((each) => each.onAudit?.bind(each) ?? []));
    watched.onActivation = toEach(all.flatMap((each) => each.onActivation?.bind(each) ?? []));
    watched.onLinkFailure = toEach(all.flatMap((each) => each.onLinkFailure?.bind(each) ?? []));
    watched.onConversationLimit = toEach(all.flatMap((each) => each.onConversationLimit?.bind(each) ?? []));
  };
  return (observer) => {
    observers.add(observer);
    rewire();
    return () => {
      if (observers.delete(observer)) rewire();
    };
  };
}

function toEach<T>(told: readonly ((fact: T) => void)[]): ((fact: T) => void) | undefined {
  return told.length < 2 ? told[0] : (fact) => told.forEach((tell) => tell(fact));
}
