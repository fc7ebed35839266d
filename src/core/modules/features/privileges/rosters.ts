/** A component reads or changes the roster of an account. Spec: XEP-0356 §4.3. Not here: whether it may (use.ts), the
 *  pushes that it gets (reports.ts). @module */
import type { Element } from 'ltx';
import { rosterOf } from '../../../accounts/account.ts';
import { audit } from '../../../kernel/audit.ts';
import type { IqAnswer } from '../../../kernel/feature.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { setSubscription } from '../../../presence/subscriptions.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import { parseJid, type Jid } from '../../../stanzas/jid.ts';
import { ownChildren } from '../../../stanzas/stanza.ts';
import { subscriptionOf } from '../../../state/privacy-list.ts';
import type { Account } from '../../../state/resources.ts';
import type { RosterRecord } from '../../../store/store.ts';
import type { Task } from '../../../store/task.ts';
import { setItem, wholeRoster } from '../roster.ts';

const subscriptions = ['none', 'to', 'from', 'both'] as const;

/** What clients see of a contact, to tell a change from a repetition. */
const contentOf = (record: RosterRecord | undefined): string =>
  record?.listed === true ? JSON.stringify([record.name, record.groups, record.subscription]) : '';

/** Answers a roster get or set of a component. */
export function* answerRoster(
  kernel: Kernel,
  component: Jid,
  account: Account,
  isSet: boolean,
  query: Element,
): Task<IqAnswer> {
  const roster = yield* rosterOf(account);
  if (!isSet) return wholeRoster(roster);
  const { jid = '', subscription: wanted } = ownChildren(query, 'item')[0]?.attrs ?? {};
  const contact = parseJid(jid);
  const before = contact && roster.records.get(contact.bare);
  try {
    const answer = yield* setItem(kernel, account, query, roster);
    if (answer instanceof StanzaError || contact?.domain !== component.domain) return answer;
    // For its own contacts a gateway is both sides of a subscription. Anybody else has to be asked (RFC 6121 §3).
    const subscription = subscriptions.find((each) => each === wanted);
    if (subscription !== undefined) yield* setSubscription(kernel, account, roster, contact.bare, subscription);
    return answer;
  } finally {
    // The store may have taken the item, and failed at the subscription.
    const after = contact && roster.records.get(contact.bare);
    if (contact !== undefined && contentOf(before) !== contentOf(after)) {
      const details = { subscription: after?.listed === true ? subscriptionOf(after) : 'remove' };
      audit(kernel, component, { action: 'privileged-roster-set', targets: [account.jid, contact.bare], details });
    }
  }
}
