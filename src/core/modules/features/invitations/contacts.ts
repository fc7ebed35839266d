/** Makes inviter and invitee contacts. The server sends the subscription stanzas that their clients would send, so all
 *  rules of RFC 6121 §3 apply. Spec: XEP-0379 §3.5, XEP-0401 §5.5. @module */
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { acquire, release } from '../../../accounts/account.ts';
import type { Host, SubscriptionRequest } from '../../../kernel/feature.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { sendSubscription } from '../../../presence/subscriptions.ts';
import { childIn, presence } from '../../../stanzas/stanza.ts';
import { StoreFailure } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { kernelOf } from '../kernel-of.ts';
import { accountAt, find, spend } from './records.ts';

/** An account approves a contact, beforehand if the contact has not asked yet, and asks for its presence. */
export function* befriend(kernel: Kernel, account: BareJid, contact: BareJid): Task {
  if (kernel.home?.owns(account) === false)
    return void (yield* kernel.home.askAt(account, { type: 'contact.befriend', account, contact }));
  yield* sendAs(kernel, account, contact, 'subscribed');
  yield* sendAs(kernel, account, contact, 'subscribe');
}

/** Approves a subscription request that has a token of the account, and returns it. Any other token is ignored: it may
 *  be one that the user's own client has made (XEP-0379 §4.1). */
export function preauthenticated(host: Host, request: SubscriptionRequest, handled: Task): Task | undefined {
  const { account, from, stanza } = request;
  const token = childIn(stanza, 'preauth', NS.preauth)?.attrs.token;
  if (token === undefined || from === account) return undefined;
  return (function* (): Task {
    const isInvited = yield* redeem(host, account, token);
    // The approval comes first, so that the user's clients never see the request.
    if (isInvited) yield* sendAs(kernelOf(host), account, from, 'subscribed');
    yield* handled;
    if (isInvited) yield* sendAs(kernelOf(host), account, from, 'subscribe');
  })();
}

/** Spends a token, if it is an invitation of this account. When the store fails, the user decides by hand. */
function* redeem({ config, at }: Host, account: BareJid, token: string): Task<boolean> {
  const { domain } = config;
  try {
    const invitation = yield* find(config, token, at);
    if (invitation?.contact === undefined || invitation.name !== undefined) return false;
    return accountAt(domain, invitation.contact) === account && (yield* spend(domain, invitation.id));
  } catch (failure) {
    if (failure instanceof StoreFailure) return false;
    throw failure;
  }
}

function* sendAs(kernel: Kernel, user: BareJid, contact: BareJid, type: 'subscribe' | 'subscribed'): Task {
  const account = yield* acquire(kernel, user);
  try {
    if (account.exists === true && !account.isLeaving)
      yield* sendSubscription(kernel, account, contact, type, presence({ type }));
  } finally {
    release(kernel, account);
  }
}
