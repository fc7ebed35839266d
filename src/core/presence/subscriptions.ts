/** Subscription stanzas between two accounts of this server: each side's machine is advanced, its
 *  roster is written, and then the effects are carried out. Spec: RFC 6121 §3, §A. Not here: what
 *  follows from which state (machines/account/subscription.ts). @module */
import type { Element } from 'ltx';
import { stepSubscription } from '../../../machines/account/subscription.ts';
import type { SubscriptionEvent } from '../../../machines/account/subscription.ts';
import type { BareJid, SubscriptionState } from '../../../machines/vocabulary.ts';
import { acquire, release, rosterOf } from '../accounts/account.ts';
import { hearsOfPresence, isFull, isSubscriber, pushContact, writeContact } from '../accounts/contacts.ts';
import { detached } from '../xml/detached.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { deliver, isLocal } from '../kernel/destination.ts';
import { sendToSubscriber } from './subscribers.ts';
import { admits, isAllowed } from '../privacy/filter.ts';
import { kinds } from '../stanzas/kind.ts';
import type { Account } from '../state/resources.ts';
import type { RemovalPass } from '../state/removal.ts';
import type { Roster } from '../state/presence-records.ts';
import type { RosterRecord } from '../store/store.ts';
import { presence, readdressed } from '../stanzas/stanza.ts';
import { parcelAs } from '../state/parcel.ts';
import { StoreFailure, ask, begin } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { serialize } from '../xml/writer.ts';
import { isBeingRemoved } from '../accounts/removal-fence.ts';

/** The longest request that is kept whole. */
const REQUEST_LENGTH = 2_048;

/** The four types of a subscription stanza (RFC 6121 §4.7.1). */
export type SubscriptionType = 'subscribe' | 'subscribed' | 'unsubscribe' | 'unsubscribed';

/** A subscription stanza, its addresses bare (RFC 6121 §3). */
interface SubscriptionStanza {
  readonly type: SubscriptionType;
  readonly from: BareJid;
  readonly to: BareJid;
  readonly stanza: Element;
  /** The sender's account is about to be removed: no privacy list keeps anything of it for whoever takes its name. */
  readonly isFinal?: true;
}

/** What a user has sent: the user's side, and through it the contact's.
 *  @returns false when the user's roster is full */
export function* sendSubscription(kernel: Kernel, user: Account, contact: BareJid, type: SubscriptionType, stanza: Element): Task<boolean> {
  const addressed = readdressed(stanza, { from: user.jid, to: contact });
  return yield* advance(kernel, user, contact, `outbound.${type}`, { type, from: user.jid, to: contact, stanza: addressed });
}

/** A client sends an approval or a denial again. The former home may have written the user's half and died, and then the machine routes nothing
 *  (RFC 6121 §A.2). A contact that has its half ignores the stanza (§A.3). */
export function* repeatAnswer(kernel: Kernel, user: Account, contact: BareJid, type: SubscriptionType): Task {
  const roster = yield* rosterOf(user);
  const isApproved = isSubscriber(roster, contact);
  if (type !== (isApproved ? 'subscribed' : 'unsubscribed') || roster.records.get(contact)?.subscription.endsWith('In') === true) return;
  yield* receiveSubscription(kernel, { type, from: user.jid, to: contact, stanza: presence({ from: user.jid, to: contact, type }) });
  if (isApproved) sendPresence(kernel, user, contact, true);
}

/** What a contact has sent to a user; ignored when it is one of this server, and there is no such user
 *  (RFC 6121 §8.5.1). The user of another server gets the stanza. */
export function* receiveSubscription(kernel: Kernel, sent: SubscriptionStanza): Task {
  const to = parseJid(sent.to);
  if (to !== undefined && !isLocal(kernel, to)) return deliver(kernel, sent.stanza, to);
  const account = yield* acquire(kernel, sent.to);
  try {
    const isThere = account.exists === true && !account.isLeaving;
    if (!isThere || (sent.isFinal !== true && !admits(kernel, account, sent.stanza))) return;
    const { type, from, stanza } = sent;
    const handled = (function* (): Task {
      yield* advance(kernel, account, from, `inbound.${type}`, sent);
    })();
    const request = { account: sent.to, from, stanza };
    yield* type === 'subscribe' ? kernel.extensions.aroundRequest(request, handled) : handled;
  } finally {
    release(kernel, account);
  }
}

/** The state that the roster keeps, as a state of the machine. */
function stateOf(record: RosterRecord | undefined): typeof stepSubscription.initial {
  if (record === undefined) return stepSubscription.initial;
  return stepSubscription.machine.resolveState({ value: record.subscription, context: { approved: record.approved } });
}

function* advance(kernel: Kernel, account: Account, contact: BareJid, type: SubscriptionEvent['type'], sent: SubscriptionStanza): Task<boolean> {
  const roster = yield* rosterOf(account);
  if (roster.shared.has(contact)) {
    // Members of a group are subscribed to each other, whatever one of them says: his clients are told so.
    if (type.startsWith('outbound')) pushContact(kernel, account, roster, contact);
    return true;
  }
  // A request or an approval would hold for the next account of the contact's name.
  if ((sent.type === 'subscribe' || sent.type === 'subscribed') && isBeingRemoved(kernel, contact)) return true;
  const before = roster.records.get(contact);
  const { state, effects } = kernel.transit('subscription', `${account.jid} ${contact}`, stepSubscription, stateOf(before), { type });
  const names = effects.map((effect) => effect.type);
  const after = recordAfter(contact, before, state, names.includes('pushItem'), names.includes('deliverRequest') ? requestOf(sent) : undefined);
  if (before === undefined && isKept(after) && isFull(kernel, roster)) return false;
  const isNew = isKept(after) ? isChanged(before, after) : before !== undefined;
  const isWelcome = names.includes('sendAvailable');
  if (isNew && isWelcome) roster.unshown.set(contact, after);
  try {
    const isSeen = names.includes('sendUnavailable') ? yield* hideAndWrite(kernel, account, roster, after) : isNew && (yield* writeContact(kernel, account, roster, after));
    if (isSeen && !names.includes('pushItem')) pushContact(kernel, account, roster, contact);
    // The contact's half is begun in its order and waited for at the end: what is written is pushed in the step in
    // which it is, whatever becomes of the other half, so that pushes come in the order of their versions (§2.6).
    const begun: Task[] = [];
    for (const name of names) {
      const task = perform(kernel, account, roster, contact, name, sent);
      if (task !== undefined) begun.push(begin(task));
    }
    for (const task of begun) yield* task;
  } finally {
    // An approval that is written holds also where the contact's own roster could not be.
    if (isWelcome) show(kernel, account, roster, after);
  }
  return true;
}

/** Shows a contact the user's presence once its approval is written and it has been told; from this step on it
 *  hears broadcasts, none before (RFC 6121 §3.1.5). Somebody may have cancelled the subscription meanwhile. */
function show(kernel: Kernel, account: Account, roster: Roster, approval: RosterRecord): void {
  const { jid } = approval;
  const isNew = roster.unshown.get(jid) === approval;
  if (isNew) roster.unshown.delete(jid);
  if (!isSubscriber(roster, jid)) return;
  sendPresence(kernel, account, jid, true);
  if (isNew) kernel.extensions.haveMet(jid, account.jid);
}

/** Tells a contact that it is shown nothing any more, in the step that changes what memory says of it, so that no
 *  broadcast comes in between (RFC 6121 §3.2.2). If that can't be written it is still subscribed, and shown again. */
function* hideAndWrite(kernel: Kernel, account: Account, roster: Roster, after: RosterRecord): Task<boolean> {
  const { jid } = after;
  if (isSubscriber(roster, jid)) sendPresence(kernel, account, jid, false);
  roster.unshown.delete(jid);
  try {
    return yield* writeContact(kernel, account, roster, after);
  } catch (failure) {
    if (isSubscriber(roster, jid)) sendPresence(kernel, account, jid, true);
    throw failure;
  }
}

/** A request as it is kept: whole, unless that is so long that a few of them would fill what may wait for
 *  one client (RFC 6121 §3.1.3, Security Warning). */
function requestOf({ type, from, to, stanza }: SubscriptionStanza): string {
  const xml = detached(serialize(stanza));
  return xml.length <= REQUEST_LENGTH ? xml : serialize(presence({ from, to, type }));
}

/** What the roster keeps of a contact after a step. A contact that only asks is kept, and not listed
 *  (RFC 6121 §3.1.3, Security Warning). */
function recordAfter(jid: BareJid, before: RosterRecord | undefined, state: typeof stepSubscription.initial, isPushed: boolean, request: string | undefined): RosterRecord {
  const subscription = state.value as SubscriptionState;
  const { request: pending, ...kept } = before ?? { jid, groups: [], listed: false };
  const asked = request ?? pending;
  return {
    ...kept,
    subscription,
    approved: state.context.approved,
    listed: kept.listed || isPushed,
    ...(subscription.includes('In') && asked !== undefined ? { request: asked } : {}),
  };
}

const isKept = ({ listed, approved, subscription }: RosterRecord): boolean => listed || approved || subscription !== 'none';

const isChanged = (before: RosterRecord | undefined, after: RosterRecord): boolean =>
  before === undefined || before.subscription !== after.subscription || before.approved !== after.approved
  || before.listed !== after.listed || before.request !== after.request;

/** @returns what is left to do of it, where it takes the store */
function perform(kernel: Kernel, account: Account, roster: Roster, contact: BareJid, effect: string, sent: SubscriptionStanza): Task | undefined {
  switch (effect) {
    case 'routeStanza':
      return receiveSubscription(kernel, sent);
    case 'deliverStanza': {
      const xml = serialize(sent.stanza);
      for (const resource of account.resources.values())
        if (resource.isInterested && !resource.isDraining && admits(kernel, resource, sent.stanza))
          kernel.inboxes.put(resource, parcelAs(kinds.presence, xml));
      return undefined;
    }
    case 'deliverRequest': {
      const xml = serialize(sent.stanza);
      for (const resource of account.resources.values())
        if (resource.presence.hasTag('getsRequests') && admits(kernel, resource, sent.stanza))
          kernel.inboxes.put(resource, parcelAs(kinds.presence, xml));
      return undefined;
    }
    case 'replySubscribed':
      return reply(kernel, account, contact, 'subscribed', sent);
    case 'replyUnsubscribed':
      return reply(kernel, account, contact, 'unsubscribed', sent);
    case 'pushItem':
      pushContact(kernel, account, roster, contact);
      return undefined;
    default:
      return undefined;
  }
}

/** Answers on behalf of the user, with the `id` of the request (RFC 6121 §3.1.3 rule 2). */
function reply(kernel: Kernel, account: Account, contact: BareJid, type: SubscriptionType, sent: SubscriptionStanza): Task {
  const stanza = readdressed(sent.stanza, { from: account.jid, to: contact });
  stanza.attrs.type = type;
  stanza.children = [];
  return receiveSubscription(kernel, { type, from: account.jid, to: contact, stanza });
}

/** From each available resource of the user to the contact (RFC 6121 §3.1.5, §3.2.2, §3.3.3); a
 *  contact that knows already that a resource is not available to it is not told so twice. */
export function sendPresence(kernel: Kernel, account: Account, contact: BareJid, isAvailable: boolean): void {
  const to = parseJid(contact);
  if (to === undefined) return;
  for (const resource of account.shown()) if (isAllowed(kernel, resource, 'presence-out', to)) sendToSubscriber(kernel, resource, to, isAvailable);
}

/** Removes a contact from a user's roster, ending the subscriptions that there are (RFC 6121 §2.5.2).
 *  @returns false when the roster has no such item */
export function* removeContact(kernel: Kernel, account: Account, roster: Roster, contact: BareJid): Task<boolean> {
  const record = roster.records.get(contact);
  if (record === undefined || !record.listed) return false;
  const { subscription } = record;
  yield* hideAndWrite(kernel, account, roster, { jid: contact, groups: [], subscription: 'none', approved: false, listed: false });
  pushContact(kernel, account, roster, contact);
  yield* endSubscriptions(kernel, account, contact, subscription);
  return true;
}

/** Gives a contact in the roster a subscription without the stanzas that lead there, because one party speaks for both
 *  sides. The contact is shown or loses the user's presence as usual (RFC 6121 §3.1.5, §3.2.2). */
export function* setSubscription(
  kernel: Kernel, account: Account, roster: Roster, contact: BareJid, subscription: SubscriptionState,
): Task {
  const before = roster.records.get(contact);
  if (before === undefined || before.subscription === subscription || roster.shared.has(contact)) return;
  const { name, groups, listed } = before;
  const after = { jid: contact, groups, listed, ...(name !== undefined && { name }), subscription, approved: false };
  const isWelcome = hearsOfPresence(after) && !hearsOfPresence(before);
  if (isWelcome) roster.unshown.set(contact, after);
  try {
    yield* (hearsOfPresence(after) ? writeContact : hideAndWrite)(kernel, account, roster, after);
    pushContact(kernel, account, roster, contact);
  } finally {
    if (isWelcome) show(kernel, account, roster, after);
  }
}

/** Tells a contact that a user is subscribed no more, and that it is not either. */
function* endSubscriptions(kernel: Kernel, { jid }: Account, contact: BareJid, subscription: SubscriptionState, isFinal?: true): Task {
  const types: ('unsubscribe' | 'unsubscribed')[] = [];
  if (/^(to|both)|Out/.test(subscription)) types.push('unsubscribe');
  if (/^(from|both)|In$/.test(subscription)) types.push('unsubscribed');
  const to = isFinal && parseJid(contact);
  for (const type of types) {
    if (to !== undefined && kernel.home?.isNeighbour(to) === true) yield* kernel.home.askAt(contact, { type: 'contact.leave', from: jid, to: contact, kind: type });
    else yield* receiveSubscription(kernel, { type, from: jid, to: contact, stanza: presence({ from: jid, to: contact, type }), ...(isFinal && { isFinal }) });
  }
}

/** Ends one batch of the subscriptions of an account that is about to be removed, so that nothing is left of them for
 *  whoever takes its name (XEP-0077 §3.2).
 *  @returns whether it was the last */
export function* leaveContacts(kernel: Kernel, account: Account, pass: RemovalPass): Task<boolean> {
  const roster = yield* rosterOf(account);
  const { removalBatch } = kernel.sizes;
  for (const record of [...roster.records.values()].slice(0, removalBatch)) {
    const { jid, subscription } = record;
    if (isSubscriber(roster, jid)) sendPresence(kernel, account, jid, false);
    // A contact that logs in from here on must not be shown it again: no further goodbye would follow.
    roster.records.delete(jid);
    try {
      yield* unlessGone(jid, endSubscriptions(kernel, account, jid, subscription, true));
    } catch (failure) {
      // The next attempt begins with the contacts that are left in memory.
      roster.records.set(jid, record);
      throw failure;
    }
  }
  if (roster.records.size > 0) return false;
  // Somebody may have approved it beforehand, of which it knows nothing (RFC 6121 §3.4).
  pass.holders ??= [...(yield* ask({ op: 'account.list', domain: kernel.config.domain, contact: account.jid }))];
  for (const holder of pass.holders.splice(-removalBatch))
    yield* unlessGone(holder, disown(kernel, holder, account.jid));
  return pass.holders.length === 0;
}

/** What can't be written for a contact that is being removed as well need not be. */
function* unlessGone(contact: BareJid, task: Task): Task {
  try {
    yield* task;
  } catch (failure) {
    if (!(failure instanceof StoreFailure) || (yield* ask({ op: 'account.read', account: contact })).exists) throw failure;
  }
}

/** A contact's roster keeps its name and groups for a user who is no more, and nothing that would hold for a successor. */
export function* disown(kernel: Kernel, holder: BareJid, user: BareJid): Task {
  if (kernel.home?.owns(holder) === false) return void (yield* kernel.home.askAt(holder, { type: 'contact.disown', to: holder, from: user }));
  const account = yield* acquire(kernel, holder);
  try {
    const roster = yield* rosterOf(account);
    const record = roster.records.get(user);
    if (record === undefined || (record.subscription === 'none' && !record.approved)) return;
    const { jid, name, groups, listed } = record;
    const isSeen = yield* hideAndWrite(kernel, account, roster, { jid, groups, listed, ...(name !== undefined && { name }), subscription: 'none', approved: false });
    if (isSeen) pushContact(kernel, account, roster, user);
  } finally {
    release(kernel, account);
  }
}
