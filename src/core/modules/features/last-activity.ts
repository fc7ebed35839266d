/** How long the server has been running, and since when a contact is away. Spec: XEP-0012. Not here: who sees whom
 *  (presence/subscribers.ts), how long a client has been idle, which it answers itself. @module */
import { Element } from 'ltx';
import { acquire, release, rosterOf } from '../../accounts/account.ts';
import { isSubscriber } from '../../accounts/contacts.ts';
import type { Feature, Host, IqAnswer, IqRequest } from '../../kernel/feature.ts';
import { invariant } from '../../support/invariant.ts';
import { Kernel } from '../../kernel/kernel.ts';
import { lastSeenOf, loadLastSeen } from '../../presence/last-seen.ts';
import { shownTo } from '../../presence/subscribers.ts';
import { StanzaError } from '../../stanzas/error.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';

/** XEP-0012. */
export const lastActivity: Feature = {
  name: 'last-activity',
  serverFeatures: [NS.last],
  accountFeatures: [NS.last],
  iq: [{ name: 'query', xmlns: NS.last, types: ['get'], to: ['server', 'own', 'contact'], answer }],
};

function answer(host: Host, { account, from }: IqRequest): IqAnswer | Task<IqAnswer> {
  invariant(host instanceof Kernel, 'presence belongs to the core');
  if (account === undefined) return since(host, host.startedAt ?? host.at);
  return account === from.bare ? since(host, host.at) : ofContact(host, { account, from });
}

/** Answers for a contact. A requester without a subscription learns nothing, not even whether the account exists (§7).
 *  To a subscriber, a user who is invisible or not available counts as away (THEOREMS T5). */
function* ofContact(
  kernel: Kernel,
  { account: jid, from }: { readonly account: NonNullable<IqRequest['account']>; readonly from: IqRequest['from'] },
): Task<IqAnswer> {
  const account = yield* acquire(kernel, jid);
  try {
    const roster = yield* rosterOf(account);
    if (isSubscriber(roster, from.bare)) yield* loadLastSeen(kernel, account);
    // The subscription may have ended during the read.
    if (!isSubscriber(roster, from.bare)) return new StanzaError('forbidden');
    if (shownTo(kernel, account, from).length > 0) return since(kernel, kernel.at);
    const left = lastSeenOf(kernel, account);
    return left === undefined
      ? new StanzaError('item-not-found', 'It is not known when the user was here last.')
      : since(kernel, left);
  } finally {
    release(kernel, account);
  }
}

/** The result with the seconds since a time; never negative, even if the clock was set back. */
const since = ({ at }: Host, then: number): Element =>
  new Element('query', { xmlns: NS.last, seconds: String(Math.max(0, Math.floor((at - then) / 1000))) });
