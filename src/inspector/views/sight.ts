/** Why somebody sees another online, or doesn't, step by step, each with its section. Spec: RFC 6121 §4. Not here: the
 *  facts (src/core/watching/sight.ts). @module */
import type { Denial, Party, ResourceInSight, Sight } from '../../core/watching/sight.ts';
import type { Reason } from './reason.ts';
import { hasTag, isFinal } from '../data/sheets.ts';

type Verdict = NonNullable<Reason['verdict']>;

/** The answer, and how it comes about. */
export interface Visibility {
  readonly answer: Verdict;
  readonly text: string;
  readonly steps: readonly Reason[];
}

/** The last presence of the contact that the watcher was seen to be sent; undefined where nobody has looked. */
export type LastSent = 'available' | 'unavailable' | undefined;

/** The answer about two addresses.
 *  @param sent what is known of what the watcher was sent */
export function visibilityOf(sight: Sight, sent: LastSent): Visibility {
  const { watcher, contact } = sight;
  const steps = [...contactSteps(contact, watcher), ...subscriptionSteps(sight), ...linkSteps(sight), ...watcherSteps(watcher, contact), sentStep(watcher, contact, sent)];
  const known = answerOf(sight);
  const answer = known !== 'unknown' || sent === undefined ? known : sent === 'available' ? 'yes' : 'no';
  const failing = steps.find(({ verdict, step }) => verdict === 'no' && step !== 'sent');
  const texts: Readonly<Record<Verdict, string>> = {
    yes: `${watcher.jid} sees ${contact.jid} online.`,
    no: `${watcher.jid} does not see ${contact.jid} online.${failing === undefined ? '' : ` ${failing.text}`}`,
    unknown: `On this server, nothing prevents ${watcher.jid} from seeing ${contact.jid} online. The rest depends on facts that this server does not know.`,
  };
  return { answer, text: texts[answer], steps };
}

const reason = (step: string, verdict: Verdict, text: string, spec: string): Reason => ({ step, verdict, text, spec });

const shows = new Set(['from', 'fromPendingOut', 'both']);
const hears = new Set(['to', 'toPendingIn', 'both']);

function contactSteps(contact: Party, watcher: Party): readonly Reason[] {
  const { jid, resources } = contact;
  const elsewhere = strangerStep(contact);
  if (elsewhere !== undefined) return [elsewhere];
  if (resources.length === 0) return [reason('connected', 'no', contact.exists === false ? `There is no account ${jid}.` : `${jid} has no connected resource.`, 'RFC 6120 §7.1')];
  return [
    reason('connected', 'yes', `${contact.bare} is connected: ${resources.map(({ jid: full }) => full).join(', ')}.`, 'RFC 6120 §7.1'),
    ...resources.map(presenceStep),
    ...resources.flatMap((resource) => outStep(resource, watcher) ?? []),
  ];
}

/** Of who is not an account of this server little is known. */
function strangerStep({ jid, home }: Party): Reason | undefined {
  switch (home) {
    case 'here': return undefined;
    case 'service': return reason('connected', 'unknown', `${jid} is not an account. The service of its domain, such as the rooms, decides who sees whom.`, 'RFC 6120 §10.5');
    case 'elsewhere': return reason('connected', 'unknown', `${jid} belongs to another server. Only that server knows who is connected and available there.`, 'RFC 6120 §10.4');
    case 'nowhere': return reason('connected', 'no', `This server does not connect with the server of ${jid}.`, 'RFC 6120 §10.4');
  }
}

function presenceStep({ jid, presence, isShown, priority, route }: ResourceInSight): Reason {
  const step = 'presence';
  if (hasTag('route', route, 'draining') || isFinal('presence', presence))
    return reason(step, 'no', `${jid} is unavailable, because its session has ended.`, 'RFC 6121 §4.5.2');
  if (isShown) return reason(step, 'yes', `${jid} is available, with priority ${priority}${priority < 0 ? '; the priority affects only messages, not presence' : ''}.`, priority < 0 ? 'RFC 6121 §4.2.2, RFC 6121 §4.7.2.3' : 'RFC 6121 §4.2.2');
  if (!hasTag('presence', presence, 'invisible')) {
    const why = 'it has sent no presence, or has become unavailable. It still receives messages.';
    return reason(step, 'no', `${jid} is not available: ${why}`, 'RFC 6121 §4.2.1, DESIGN D2');
  }
  return reason(step, 'no', `${jid} is in invisible mode, so the server broadcasts its presence to nobody.`, 'XEP-0186 §3.1.1');
}

function outStep({ jid, deniedOut, withdrawn, told }: ResourceInSight, { bare }: Party): Reason | undefined {
  if (told.length > 0) return reason('directed', 'yes', `${jid} has sent directed presence to ${told.join(', ')}.`, 'RFC 6121 §4.6.3');
  if (deniedOut !== undefined) return reason('lists', 'no', `${jid}: ${listed(deniedOut)} hides its presence from ${bare}.`, sectionOf(deniedOut, 'XEP-0016 §2.11'));
  return withdrawn.length > 0 ? reason('directed', 'no', `${jid} has sent directed unavailable presence to ${withdrawn.join(', ')}.`, 'RFC 6121 §4.6.3') : undefined;
}

const listed = ({ isBlock, order }: Denial): string => (isBlock ? 'the block list' : `item ${order} of its privacy list`);
const sectionOf = ({ isBlock }: Denial, otherwise: string): string => (isBlock ? 'XEP-0191 §3.3' : otherwise);

/** The subscription, in the roster of the one who shows itself, and in that of the one who asks. */
function subscriptionSteps({ watcher, contact }: Sight): readonly Reason[] {
  if (watcher.bare === contact.bare) return [reason('subscription', 'yes', 'Both belong to one account, and resources of one account see each other without a subscription.', 'RFC 6121 §4.2.2')];
  const approval = contact.home === 'here' ? [approvalStep(contact, watcher)] : [];
  return watcher.home === 'here' ? [...approval, probeStep(watcher, contact)] : approval;
}

function approvalStep({ bare, subscription, isUnshown }: Party, watcher: Party): Reason {
  const step = 'subscription';
  if (subscription === undefined) return reason(step, 'unknown', `The roster of ${bare} is not in memory. The server loads it when a resource becomes available or requests it.`, 'RFC 6121 §2.2');
  if (isUnshown) return reason(step, 'no', `${bare} has just approved ${watcher.bare}. The server shows the presence when the store has saved the approval.`, 'RFC 6121 §3.1.5');
  if (shows.has(subscription)) return reason(step, 'yes', `In the roster of ${bare}, ${watcher.bare} is subscribed to its presence (${subscription}).`, 'RFC 6121 §A.1');
  if (subscription.includes('In')) return reason(step, 'no', `${watcher.bare} has asked ${bare} for a subscription, but has no answer yet (${subscription}).`, 'RFC 6121 §3.1.3');
  return reason(step, 'no', `In the roster of ${bare}, ${watcher.bare} is not subscribed to its presence (${subscription}).`, 'RFC 6121 §4.2.2');
}

function probeStep({ bare, subscription }: Party, contact: Party): Reason {
  const step = 'probe';
  if (subscription === undefined) return reason(step, 'unknown', `The roster of ${bare} is not in memory, so it is unknown whether ${bare} is subscribed to the presence of ${contact.bare}.`, 'RFC 6121 §4.3.1');
  if (hears.has(subscription)) return reason(step, 'yes', `In its own roster, ${bare} is subscribed (${subscription}). When it comes online, this server ${contact.home === 'here' ? `sends it the presence of ${contact.bare} at once` : `asks for the presence of ${contact.bare} with a probe`}.`, contact.home === 'here' ? 'RFC 6121 §4.3.1, RFC 6121 §4.3.2' : 'RFC 6121 §4.3.1');
  const text = `In its own roster, ${bare} is not subscribed to ${contact.bare} (${subscription}), so it does not get that presence when it comes online`;
  return contact.home === 'here' && isShownTo(contact) !== 'no' ? reason(step, 'unknown', `${text}. It gets the next broadcast.`, 'RFC 6121 §4.3.1') : reason(step, 'no', `${text}.`, 'RFC 6121 §4.3.1');
}

function linkSteps({ watcher, contact, link }: Sight): readonly Reason[] {
  if (watcher.home !== 'elsewhere' && contact.home !== 'elsewhere') return [];
  const spec = 'RFC 6120 §10.4';
  if (link === undefined) return [reason('link', 'unknown', 'There is no link to the other server at the moment. This server opens one when it has a stanza to send.', spec)];
  const state = typeof link.state === 'string' ? link.state : Object.keys(link.state as object).join();
  if (state === 'up') return [reason('link', 'yes', 'The link to the other server is up.', spec)];
  return [reason('link', 'unknown', `The link to the other server is ${state}: ${link.waiting} ${link.waiting === 1 ? 'stanza waits' : 'stanzas wait'} for it.`, spec)];
}

function watcherSteps(watcher: Party, contact: Party): readonly Reason[] {
  const { jid, home, resources } = watcher;
  if (home === 'elsewhere') return [reason('watcher', 'unknown', `${jid} belongs to another server. Only that server knows which resources are available there.`, 'RFC 6121 §8.5.2.1.2')];
  if (home !== 'here') return [reason('watcher', home === 'nowhere' ? 'no' : 'unknown', home === 'nowhere' ? `This server does not connect with the server of ${jid}.` : `${jid} is not an account. It decides itself what it does with presence.`, 'RFC 6120 §10.5')];
  if (resources.length === 0) return [reason('watcher', 'no', `${jid} has no connected resource that could receive presence.`, 'RFC 6121 §8.5.2.2')];
  return resources.flatMap((resource) => hearingSteps(resource, contact));
}

function hearingSteps({ jid, hearsPresence, isHeldBack, deniedIn }: ResourceInSight, contact: Party): readonly Reason[] {
  const denied = Object.entries(deniedIn);
  return [
    hearsPresence ? reason('watcher', 'yes', `${jid} is available, so it gets presence that is sent to its account.`, 'RFC 6121 §8.5.2.1.2') : reason('watcher', 'no', `${jid} is not available, and presence that is sent to an account goes only to available resources.`, 'RFC 6121 §8.5.2.1.2'),
    ...denied.slice(0, 4).map(([from, denial]) => reason('lists', 'no', `${jid}: ${listed(denial)} blocks presence from ${from}.`, sectionOf(denial, 'XEP-0016 §2.10'))),
    ...(isHeldBack ? [reason('order', 'unknown', `The server is sending stored messages to ${jid}. Presence of ${contact.bare} waits until they are sent.`, 'RFC 6120 §10.1')] : []),
  ];
}

function sentStep({ home, jid }: Party, contact: Party, sent: LastSent): Reason {
  if (sent !== undefined) return reason('sent', sent === 'available' ? 'yes' : 'no', `The last recorded presence from ${contact.jid} to ${jid} is ${sent}.`, 'RFC 6121 §4.2.3');
  return reason('sent', 'unknown', home === 'here' ? `The inspector has not recorded what ${jid} was sent. Open the session to record it from then on.` : `This server does not know what ${jid} does with the presence.`, '');
}

const order: readonly Verdict[] = ['no', 'unknown', 'yes'];
const worst = (...verdicts: readonly Verdict[]): Verdict => order[Math.min(...verdicts.map((verdict) => order.indexOf(verdict)))] ?? 'unknown';
const best = (verdicts: readonly Verdict[]): Verdict => order[Math.max(0, ...verdicts.map((verdict) => order.indexOf(verdict)))] ?? 'no';
const yesNo = (holds: boolean): Verdict => (holds ? 'yes' : 'no');

/** The subscription of the other side, in a roster. */
function isShownTo({ subscription, isUnshown }: Party): Verdict {
  return subscription === undefined ? 'unknown' : yesNo(shows.has(subscription) && !isUnshown);
}

/** All of it must hold for one resource of each side. What another server knows is unknown. */
function answerOf({ watcher, contact }: Sight): Verdict {
  if (watcher.home === 'nowhere' || contact.home === 'nowhere') return 'no';
  const approval = watcher.bare === contact.bare ? 'yes' : isShownTo(contact);
  const seen = contact.home === 'here' ? contact.resources : [undefined];
  const seeing = watcher.home === 'here' ? watcher.resources : [undefined];
  return best(seen.flatMap((from) => seeing.map((to) => worst(from === undefined ? fromAfar(watcher, contact) : goesOut(from, to, watcher, approval), comesIn(to, from?.jid ?? contact.jid)))));
}

function goesOut(from: ResourceInSight, to: ResourceInSight | undefined, watcher: Party, approval: Verdict): Verdict {
  const hearsBroadcast = to === undefined ? 'unknown' : yesNo(to.hearsPresence);
  const broadcast = worst(approval, yesNo(from.isShown && from.deniedOut === undefined && !from.withdrawn.includes(watcher.bare)), hearsBroadcast);
  const told = from.told.map((peer) => (peer === to?.jid ? 'yes' : peer === watcher.bare ? hearsBroadcast : to === undefined ? 'unknown' : 'no'));
  return best([broadcast, ...told]);
}

/** From another server comes what was asked for, to who is available. */
function fromAfar(watcher: Party, contact: Party): Verdict {
  if (watcher.home !== 'here' || contact.home === 'service') return 'unknown';
  const asks = watcher.subscription === undefined ? 'unknown' : yesNo(hears.has(watcher.subscription));
  return worst('unknown', asks);
}

function comesIn(to: ResourceInSight | undefined, from: string): Verdict {
  if (to === undefined) return 'unknown';
  if (to.deniedIn[from] !== undefined) return 'no';
  return to.isHeldBack ? 'unknown' : 'yes';
}
