/** Why a message had its fate or still waits, step by step, each with its section. Every step puts a report of the core
 *  into words, and none is inferred. Spec: RFC 6121 §8.5, DESIGN D1-D7. Not here: the words for each code
 *  (reason-text.ts). @module */
import type { Decision, RouteView, Fate } from '../../core/kernel/observer.ts';
import type { FateReason } from '../../core/kernel/reason.ts';
import type { Wait } from '../../core/kernel/wait.ts';
import { isSameWait } from '../record/message-entry.ts';
import type { FateEntry, MessageEntry, TimedEvent, WaitingEntry } from '../record/message-entry.ts';
import { eventWording, followUpWording, itemText, reasonWording, waitWording } from './reason-text.ts';
import type { Wording } from './reason-text.ts';
import type { Reason } from './reason.ts';
import { unrecordedStep } from './stored-state.ts';

/** The steps, in their order. */
export function reasonsOf(entry: MessageEntry): readonly Reason[] {
  if ('waits' in entry) {
    const now = [...entry.waits.flatMap(waited), ...pushedFor(entry)];
    return [...originOf(entry), ...decided(entry), ...pastWaitsOf(entry), ...now];
  }
  const { fate, followUps, error } = entry;
  if (entry.isTooLarge) return [{ step: 'reason', text: tooLarge, spec: 'RFC 6120 §13.12' }];
  if (entry.stored !== undefined && fate.reason === undefined) return [unrecordedStep];
  if (fate.type === 'error') return [{ step: 'sent', text: unrecorded, spec: '' }, ...answerSteps(fate)];
  const earlier = followUps.filter(({ event }) => event.code === 'returned' && event.isFateWithdrawn);
  return [
    ...originOf(entry),
    ...earlier.map(followed),
    ...decided(entry),
    ...pastWaitsOf(entry),
    ...reasonOf(entry),
    outcome(entry),
    ...(error === undefined ? [] : fate.fate === 'bounced' ? [wayBack(error)] : answerSteps(error)),
    ...followUps.filter((each) => !earlier.includes(each)).map(followedOrRepeated),
    ...laterOf(fate),
  ];
}

const tooLarge =
  'The client has sent a stanza of more bytes than the key limits.maxStanzaBytes allows. The server has not read it, '
  + 'so its kind and its recipient are unknown, and has ended the stream with policy-violation.';
const unrecorded = 'Only the error that answers this message is known here, not the message itself.';

const nameOf = (entry: MessageEntry) => ('waits' in entry ? entry.name : entry.fate);

/** Whether it is a room's event for a subscriber. */
const isEvent = (entry: MessageEntry): boolean => entry.story !== undefined && nameOf(entry).type === 'normal';

export const wordingOf = (entry: FateEntry, reason: FateReason): Wording =>
  (isEvent(entry) ? eventWording : reasonWording)(reason, entry.fate.to);

function reasonOf(entry: FateEntry): readonly Reason[] {
  if (entry.fate.reason === undefined) return [];
  const [, text, spec] = wordingOf(entry, entry.fate.reason);
  return [{ step: 'reason', text, spec }];
}

/** Whose message a subscriber's event carries. An occupant's copy has the author's id itself. */
function originOf(entry: MessageEntry): readonly Reason[] {
  if (entry.story === undefined || !isEvent(entry)) return [];
  const { id, from, author = from } = entry.story;
  return [{ step: 'original', text: `The room's event for the message ${id} of ${author}.`, spec: 'XEP-0045 §7.4' }];
}

/** The waits that are over, as far as a page has seen them. */
function pastWaitsOf(entry: MessageEntry): readonly Reason[] {
  const { waited: all = [] } = entry;
  const current = 'waits' in entry ? entry.waits.map((now) => all.findLast(({ wait }) => isSameWait(wait, now))) : [];
  return all.filter((each) => !current.includes(each)).map(({ at, wait }) => {
    const [summary, , spec] = waitWording(wait);
    const whose = 'session' in wait && !summary.includes(wait.session) ? ` (${wait.session})` : '';
    return { step: 'waited', text: `It has waited ${summary}${whose}.`, spec, time: { label: 'from', at } };
  });
}

/** A stored message goes out again if its receipt is missing, or if only clients without presence have had it. */
function followedOrRepeated(each: TimedEvent, index: number, all: readonly TimedEvent[]): Reason {
  const isSending = ({ event }: TimedEvent): boolean => event.code === 'sent-from-store';
  return isSending(each) && all.slice(0, index).some(isSending) ? { ...followed(each), step: 'again' } : followed(each);
}

/** An error that somebody else than this server has made: a client, a service or another server. */
export function answerSteps(error: Fate): readonly Reason[] {
  const { from = 'The recipient', condition = 'undefined-condition' } = error;
  const text = `${from} has answered with the error ${condition}.`;
  return [{ step: 'answer', text, spec: 'RFC 6120 §8.3' }, wayBack(error)];
}

/** Whether the sender has got an error. */
export function wayBack({ fate, to, reason }: Fate): Reason {
  const why = reason === undefined ? '' : ` ${reasonWording(reason, to)[1]}`;
  const got = { delivered: 'delivered to', routed: 'routed to', stored: 'stored for' };
  const hasArrived = fate !== 'bounced' && fate !== 'dropped';
  const text = hasArrived ? `The error was ${got[fate]} ${to}.` : `The error did not reach ${to}.${why}`;
  return { step: 'error', text, spec: '' };
}

function followed({ at, event }: TimedEvent): Reason {
  const [step, text, spec] = followUpWording(event);
  return { step, text, spec, time: { label: 'at', at } };
}

function waited(wait: Wait): readonly Reason[] {
  const [, text, spec] = waitWording(wait);
  if (wait.code !== 'resumption') return [{ step: 'waiting', text, spec }];
  const otherwise = wait.otherwise === 'dropped' ? 'it is dropped' : 'it goes to another session, or is stored';
  return [
    { step: 'waiting', text, spec, time: { label: 'detached since', at: wait.detachedAt } },
    {
      step: 'next',
      text: `If the client resumes the session, it gets the message. If the session expires, ${otherwise}.`,
      spec,
      time: { label: 'expires at', at: wait.expiresAt },
    },
  ];
}

/** The follow-ups of a waiting message. Where a detached session waits, it is also said if none was a push. */
function pushedFor({ waits, followUps }: WaitingEntry): readonly Reason[] {
  const steps = followUps.map(followed);
  const detached = waits.filter((wait) => wait.code === 'resumption');
  if (detached.length === 0 || steps.some(({ step }) => step === 'push')) return steps;
  const why = detached.some(({ hasPush }) => hasPush) ? '' : ': the device has not registered for push';
  return [...steps, { step: 'push', text: `No push notification was sent${why}.`, spec: 'XEP-0357 §7' }];
}

/** Who else can read it, and how. */
function laterOf({ to, archived, copies = [] }: Fate): readonly Reason[] {
  const owner = to.split('/', 1)[0] ?? to;
  return [
    ...(copies.length === 0 ? [] : [{ step: 'copies', text: `Copied to ${copies.join(', ')}: connected clients of both sides that asked for copies.`, spec: 'XEP-0280 §6.1' } as const]),
    ...(archived === undefined ? [] : [{ step: 'archive', text: `Archived for ${owner} as ${archived}: each client of this account can read it later.`, spec: 'XEP-0313 §3.5' } as const]),
  ];
}

/** An entry has no decision where no account had to decide, or nobody was looking. */
function decided(entry: MessageEntry): readonly Reason[] {
  const { decision } = entry;
  if (decision === undefined) return [];
  const { isToFull, type, to, routes, reach } = decision;
  const what = isEvent(entry) ? 'An event for a subscriber,' : `A message of type ${type}`;
  const text = `${what} to the ${isToFull ? 'full' : 'bare'} JID ${to}.`;
  const sent: Reason = { step: 'sent', text, spec: isToFull ? 'RFC 6121 §8.5.3' : 'RFC 6121 §8.5.2' };
  if (reach === 'bounce' || reach === 'drop') return [sent];
  const chosen = reach === 'eligible' ? [choice(decision, isEvent(entry))] : [];
  if (reach !== 'route') return [sent, ...routes.map(eligibility), ...chosen];
  const only = `${to} has a session, so exactly this one gets the message. Its presence does not matter.`;
  return [sent, { step: 'session', text: only, spec: 'RFC 6121 §8.5.3.1' }];
}

function eligibility({ jid, isDraining, hasOptedOut, isAvailable, deniedBy }: RouteView): Reason {
  const step = 'session';
  if (isDraining) return { step, text: `${jid} is not eligible: its stream is closing, and it accepts no new messages.`, spec: 'DESIGN D5' };
  if (hasOptedOut) return { step, text: `${jid} is not eligible: a negative priority opts out of messages to the bare JID.`, spec: 'RFC 6121 §8.5.2.1.1' };
  if (deniedBy) return { step, text: `${jid} is not eligible: ${itemText(deniedBy)}.`, spec: 'XEP-0016 §2.10' };
  return isAvailable
    ? { step, text: `${jid} is eligible: it has a session.`, spec: 'DESIGN D2' }
    : { step, text: `${jid} is eligible: it has a session. It has sent no presence, but that does not matter.`, spec: 'DESIGN D2' };
}

function choice({ type, routes, chosen }: Decision, isOfRoom: boolean): Reason {
  const [step, spec] = ['choice', 'RFC 6121 §8.5.2.1.1'];
  const views = routes.filter(({ jid }) => chosen.includes(jid));
  const who = chosen.join(', ');
  if (isOfRoom) return { step, text: `A room's event goes to every eligible session: ${who}.`, spec: '' };
  if (views.every(({ isAvailable }) => !isAvailable)) return { step, text: `No eligible resource is available, so all eligible resources get the message: ${who}.`, spec: 'DESIGN D3' };
  if (type === 'headline') return { step, text: `A headline goes to every available resource: ${who}.`, spec };
  return { step, text: `The message goes to the available resources with the highest priority, ${views[0]?.priority ?? 0}: ${who}.`, spec };
}

function outcome({ fate: { fate, routes = [], condition }, request }: FateEntry): Reason {
  const step = 'fate';
  switch (fate) {
    case 'delivered': return { step, text: `Delivered to ${routes.join(', ')}.`, spec: '' };
    case 'stored':
      return { step, text: 'Stored until a session takes messages, with or without presence.', spec: 'XEP-0160 §2' };
    case 'routed': return { step, text: 'Handed on. This server does no more about it.', spec: '' };
    case 'dropped': return { step, text: 'Dropped. Its sender gets no error.', spec: '' };
    case 'bounced': {
      const error = condition === undefined ? 'an error' : `the error ${condition}`;
      return { step, text: `${request ? 'Refused' : 'Bounced'} with ${error}.`, spec: 'RFC 6120 §8.3' };
    }
  }
}
