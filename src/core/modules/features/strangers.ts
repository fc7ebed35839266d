/** Limits how many messages an account gets from strangers in an hour. A sender is no stranger if the account has it
 *  as a contact, has written to it lately, or is in its room. Only what a person would notice is counted: text,
 *  invitations and calls. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { acquire, release, rosterOf } from '../../accounts/account.ts';
import { pageLengthOf } from '../../config/config.ts';
import type { EnteringStanza, Feature, StanzaVerdict } from '../../kernel/feature.ts';
import { isAdmin, sourceOf, type Source } from '../../kernel/authority.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { Module } from '../../kernel/modules.ts';
import { perCore } from '../../kernel/per-core.ts';
import { isText } from '../../messages/content.ts';
import { isAllowed } from '../../privacy/filter.ts';
import { subscriptionOf } from '../../state/privacy-list.ts';
import { HourlyQuota } from '../../support/quota.ts';
import { Recent } from '../../support/recent.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { parseJid } from '../../stanzas/jid.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { childElements, childIn } from '../../stanzas/stanza.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { kernelOf } from './kernel-of.ts';
import { isWorthwhile } from '../../../../machines/stanzas/news.ts';
import { noticeOfRequest } from './push/push-summary.ts';

/** What one core knows of its accounts. */
interface Strangers {
  readonly quota: HourlyQuota;
  /** Pairs of an account and an address to which it has written. */
  readonly addressed: Recent<true>;
}

const mostPairs = 100_000;
/** How many messages of a conversation are searched for one that the user has written. */
const mostSearched = 100;

const stateOf = perCore((kernel: Kernel): Strangers => ({
  quota: new HourlyQuota(kernel.config.strangerMessagesPerHour ?? Infinity),
  addressed: new Recent<true>(mostPairs),
}));

const strangers: Feature = { name: 'strangers', stanza: (host, entering) => judge(kernelOf(host), entering) };

/** A core has this module when its configuration has `strangerMessagesPerHour`. */
export const strangersModule = (kernel: Kernel): Module => ({
  features: [strangers],
  answers: { admitsRequest: (iq, from, to) => admitRequest(kernel, iq, from, to) },
});

const refusal = new StanzaError(
  'policy-violation',
  'This user takes no more messages from strangers. Add the contact first.',
);

function judge(kernel: Kernel, entering: EnteringStanza): StanzaVerdict | Task<StanzaVerdict> {
  const { stanza, from, to, resource, isIndirect, isRequest } = entering;
  if (stanza.name !== 'message' || to === undefined || stanza.attrs.type === 'error' || isRequest) return undefined;
  const isCounted = childElements(stanza).some(isText) || isWorthwhile(stanza);
  if (resource !== undefined && !isIndirect && (isCounted || acceptsCall(stanza)))
    stateOf(kernel).addressed.set(`${from.bare} ${to.bare}`, true);
  if (!isCounted || isExempt(kernel, to, from, sourceOf(stanza))) return undefined;
  // Only a room can say who has invited, and it is believed only about contacts.
  const inviter = from.resource === undefined ? inviterOf(stanza) : undefined;
  return (function* (): Task<StanzaVerdict> {
    return (yield* admitMessage(kernel, to.bare, from, inviter)) ? undefined : refusal;
  })();
}

/** Whether a message accepts a call (XEP-0353). The request that follows it must not count as a second call. */
const acceptsCall = (message: Element): boolean =>
  childIn(message, 'proceed', 'urn:xmpp:jingle-message:0') !== undefined;

/** Whether a request may be delivered. One that begins a call rings as a message does (XEP-0166 §6.2).
 *  @returns undefined where it may without a question */
function admitRequest(kernel: Kernel, iq: Element, from: Jid, to: Jid): Task<boolean> | undefined {
  const isCounted = kernel.config.strangerMessagesPerHour !== undefined && noticeOfRequest(iq).isCall;
  return isCounted && !isExempt(kernel, to, from, sourceOf(iq)) ? admitMessage(kernel, to.bare, from) : undefined;
}

/** Whether a message may wake a member who has never entered its room. It counts as one from its author. */
export function* admitWaking(kernel: Kernel, to: Jid, author: Jid): Task<boolean> {
  const { strangerMessagesPerHour, domain } = kernel.config;
  if (strangerMessagesPerHour === undefined || author.bare === domain) return true;
  return isExempt(kernel, to, author, 'program') || (yield* admitMessage(kernel, to.bare, author));
}

/** Who has invited through a room (XEP-0045 §7.8.2). */
function inviterOf(message: Element): Jid | undefined {
  const from = childIn(message, 'x', NS.mucUser)?.getChild('invite')?.attrs.from;
  return from === undefined ? undefined : parseJid(from);
}

/** Whether the limit is known not to apply, without the recipient's account.
 *  @param source a room of this server, which names the sender, counts as the program */
function isExempt(kernel: Kernel, to: Jid, from: Jid, source: Source | undefined): boolean {
  const { domain, components = [] } = kernel.config;
  if (to.local === undefined || to.domain !== domain || to.bare === from.bare) return true;
  if (isAdmin(kernel.config, from, source) || components.some((each) => each.domain === from.domain)) return true;
  // A recipient who has approved the sender's subscription has it as a contact, so most chat needs no task.
  const own = kernel.accounts.get(from.bare)?.roster?.records.get(to.bare);
  return own !== undefined && ['to', 'both'].includes(subscriptionOf(own));
}

/** Whether an account takes a message from this sender. The account's home decides, and counts a stranger's message.
 *  @param inviter for whom the sender, a room, speaks */
export function* admitMessage(kernel: Kernel, to: BareJid, from: Jid, inviter?: Jid): Task<boolean> {
  const { home } = kernel;
  if (home?.owns(to) === false) {
    const senders = { sender: from.full ?? from.bare, ...(inviter && { inviter: inviter.bare }) };
    return yield* home.askAt(to, { type: 'stranger.admit', account: to, ...senders });
  }
  const senders = [from.bare, ...(inviter === undefined ? [] : [inviter.bare])];
  const { quota, addressed } = stateOf(kernel);
  if (senders.some((sender) => addressed.has(`${to} ${sender}`))) return true;
  const account = yield* acquire(kernel, to);
  try {
    // Names that nobody has would fill the quota's table. A guest has sessions, but no account in the store.
    if (account.exists !== true && account.resources.size === 0) return true;
    if ([...account.resources.values()].some((resource) => kernel.isInRoom(resource, from))) return true;
    const { records } = yield* rosterOf(account);
    if (senders.some((sender) => records.get(sender)?.listed === true)) return true;
    if (yield* hasWritten(kernel, to, (inviter ?? from).bare)) return true;
    // Delivery refuses a blocked sender, who must not use up the quota of others.
    return !isAllowed(kernel, account, 'message', from) || quota.take(to, kernel.at);
  } finally {
    release(kernel, account);
  }
}

/** Whether the archive of an account has a message that it has lately written to an address. */
function* hasWritten(kernel: Kernel, owner: BareJid, peer: BareJid): Task<boolean> {
  const { config } = kernel;
  if (config.archive === undefined || config.archive.accounts === false) return false;
  const range = { isLast: true, limit: mostSearched, maxLength: pageLengthOf(config) };
  const page = yield* ask({ op: 'archive.read', owner, with: peer, ...range });
  // A client answers with receipts by itself, so only what a person has written counts.
  const isWritten = (message: Element): boolean =>
    parseJid(message.attrs.from ?? '')?.bare === owner && isWorthwhile(message);
  const isKnown = page?.messages.some(({ xml }) => isWritten(parse(xml))) === true;
  if (isKnown) stateOf(kernel).addressed.set(`${owner} ${peer}`, true);
  return isKnown;
}
