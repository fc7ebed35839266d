/** Presence probes that somebody sends to an account of this server. Spec: RFC 6121 §4.3.2, §4.6.6.
 *  Not here: the probes that the server would send for its own users (broadcast.ts). @module */
import { Element } from 'ltx';
import { isTold } from '../../../machines/resource/addresses.ts';
import { probeAnswerOf } from '../../../machines/stanzas/presence.ts';
import { acquire, release, rosterOf } from '../accounts/account.ts';
import { hasAsked, isApproved, isSubscriber } from '../accounts/contacts.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { holdProbe, isAnyComing } from '../messages/coming.ts';
import { NS } from '../xml/namespaces.ts';
import { deliverPresence } from './deliver.ts';
import { lastSeenOf, loadLastSeen } from './last-seen.ts';
import { shownTo } from './subscribers.ts';
import { isAllowed } from '../privacy/filter.ts';
import type { Account, Resource } from '../state/resources.ts';
import { presence, readdressed } from '../stanzas/stanza.ts';
import { deliver, isOfDomain } from '../kernel/destination.ts';
import { receiveSubscription } from './subscriptions.ts';
import { StoreFailure } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { serialize } from '../xml/writer.ts';

/** Answers a probe; an entity that may not know is told no more than that it is not subscribed. */
export function* answerProbe(kernel: Kernel, from: Jid, to: Jid, id: string | undefined): Task {
  const account = yield* acquire(kernel, to.bare);
  try {
    const roster = yield* rosterOf(account);
    if (to.resource === undefined && isSubscriber(roster, from.bare)) yield* loadStamp(kernel, account, from);
    const reply = (answer: Element): void => replyTo(kernel, from, answer);
    const isOwn = from.bare === account.jid;
    const seen = isOwn ? [...account.shown()] : shownTo(kernel, account, from);
    if (seen.length === 0 && !isAllowed(kernel, account, 'other', from)) return; // XEP-0016 §2.14
    const mayKnow = isOwn || isSubscriber(roster, from.bare);
    // Who may not must not learn from the order of the answers that somebody is coming (THEOREMS T5).
    if (mayKnow && holdProbe(account, () => kernel.run(answerProbe(kernel, from, to, id)))) return;
    const resource = to.resource === undefined ? undefined : account.resources.get(to.resource);
    const isKnown = resource !== undefined && isTold(resource, from) && isAllowed(kernel, resource, 'other', from);
    const standing = { hasAsked: hasAsked(roster, from.bare), isApproved: isApproved(roster, from.bare) };
    const answer = probeAnswerOf({ mayKnow, isTold: isKnown, ...standing });
    if (answer === 'resource' && resource !== undefined) reply(bare(resource, from));
    else if (answer === 'presence') answerSubscriber(account, seen, from, to, id, reply, lastSeenOf(kernel, account));
    else if (answer === 'unsubscribed') {
      const stanza = refusal(account.jid, from.bare, id);
      yield* receiveSubscription(kernel, { type: 'unsubscribed', from: account.jid, to: from.bare, stanza });
    }
  } finally {
    release(kernel, account);
  }
}

/** Reads since when an absent user is away. If the store fails, the probe is answered without that time. */
function* loadStamp(kernel: Kernel, account: Account, from: Jid): Task {
  try {
    // While a resource is about to be available, the probe is held back and comes here again.
    if (!isAnyComing(account) && shownTo(kernel, account, from).length === 0) yield* loadLastSeen(kernel, account);
  } catch (failure) {
    if (!(failure instanceof StoreFailure)) throw failure;
  }
}

/** The answer is for the user, and on this server only the resource that has asked need hear it. */
function replyTo(kernel: Kernel, from: Jid, answer: Element): void {
  if (isOfDomain(kernel, from)) return deliverPresence(kernel, from, answer, () => serialize(answer));
  const to = parseJid(answer.attrs.to ?? from.bare);
  if (to !== undefined) deliver(kernel, answer, to);
}

/** @param since when the user was last said to be unavailable, if that may be told */
function answerSubscriber(account: Account, available: readonly Resource[], from: Jid, to: Jid, id: string | undefined, reply: (answer: Element) => void, since: number | undefined): void {
  if (to.resource !== undefined) {
    const resource = available.find((candidate) => candidate.jid === to.full);
    return reply(resource === undefined ? unavailable(to.full ?? to.bare, from, id) : bare(resource, from));
  }
  if (available.length === 0) {
    const answer = unavailable(account.jid, from, id);
    if (since !== undefined) answer.c('delay', { xmlns: NS.delay, stamp: new Date(since).toISOString() });
    return reply(answer);
  }
  for (const { lastPresence } of available) if (lastPresence !== undefined) reply(readdressed(lastPresence, { to: from.bare }));
}

/** What ends a subscription that the contact knows nothing of; the prober's own server ignores it where
 *  there is none (RFC 6121 §4.3.2 rule 1, §3.2.3). */
function refusal(from: string, to: string, id: string | undefined): Element {
  return presence(id === undefined ? { from, to, type: 'unsubscribed' } : { from, id, to, type: 'unsubscribed' });
}

/** That nobody is there (RFC 6121 §4.3.2 rule 3), with the `id` of the probe. */
function unavailable(from: string, to: Jid, id: string | undefined): Element {
  const attrs = { from, to: to.bare, type: 'unavailable' };
  return presence(id === undefined ? attrs : { ...attrs, id });
}

/** That a resource is available, and nothing else of it (RFC 6121 §4.3.2, §4.6.6). */
function bare(resource: Resource, from: Jid): Element {
  return new Element('presence', { from: resource.jid, to: from.full ?? from.bare });
}
