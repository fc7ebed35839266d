/** The recipients of a room's message, each with what became of her copies, and the answer about one user. In a cluster
 *  each home gives the facts that it has. Not here: the message's row (story.ts). @module */
import { parseJid } from '../../core/stanzas/jid.ts';
import { preparedBareOf } from '../record/message-entry.ts';
import type { Recorder } from '../record/recorder.ts';
import { messageOf } from './message.ts';
import type { MessageRow, Stop } from './message.ts';
import type { Reason } from './reason.ts';
import { exclusionOf, exclusionWords, standingIn, standingSteps } from './standing.ts';
import type { Exclusion, UserStanding } from './standing.ts';
import { addresseesOf, byUrgency, decisiveOf, storiesIn } from './story.ts';

export interface RecipientsQuery {
  readonly room: string;
  /** The key of one of its messages; empty for the question whether a user would get one now. */
  readonly story: string;
  /** The bare JID of the user who is asked about; empty for all recipients. */
  readonly user: string;
  readonly limit: number;
}

/** What one home knows. */
export interface RecipientFacts {
  /** The copies for each address, the oldest first. */
  readonly copies: readonly (readonly MessageRow[])[];
  /** The room's home knows these: to whom the message was sent, and how the user stood then and stands now. */
  readonly addressees: readonly string[] | undefined;
  readonly before: UserStanding | undefined;
  readonly now: UserStanding | undefined;
}

export interface Recipient {
  readonly to: string;
  /** A fate, `waiting`, or `unknown` where none was recorded. */
  readonly fate: string;
  readonly reason: string;
  readonly summary: string;
  /** How often the message was sent to this address again. */
  readonly repeats: number;
  readonly why: readonly Reason[];
  readonly stops: readonly Stop[];
}

/** Whether the room sends a user a copy. */
export interface UserAnswer {
  readonly answer: 'yes' | 'no' | 'unknown';
  readonly exclusion?: Exclusion;
  readonly text: string;
  readonly steps: readonly Reason[];
}

export interface Recipients {
  /** The first of them; those who lack the message come first. */
  readonly recipients: readonly Recipient[];
  readonly total: number;
  /** Whether it is known to whom the message was sent, so that nobody is missing here. */
  readonly isComplete: boolean;
  readonly about?: UserAnswer;
  /** The nodes of a cluster that have not answered. */
  readonly silent?: readonly string[];
}

const DEFAULT_LIMIT = 50;
/** Longer than any address is (RFC 7622 §3.1). */
const LONGEST = 3 * 1024;

/** Reads a query; a sentence says what is wrong with it. */
export function recipientsQueryOf(params: URLSearchParams): RecipientsQuery | string {
  const [story = '', named = '', asked = '', limit = ''] = ['story', 'room', 'user', 'limit'].map((name) =>
    (params.get(name) ?? '').trim().slice(0, 2 * LONGEST),
  );
  const [room, user] = [story === '' ? named : (story.split(' ', 1)[0] ?? ''), asked].map((each) => parseJid(each));
  if (room?.local === undefined) return 'Give the address of a room, such as garden@rooms.localhost.';
  if (user?.local === undefined && (asked !== '' || story === ''))
    return 'Give the address of a user, such as juliet@localhost.';
  return { room: room.bare, story, user: user?.bare ?? '', limit: /^\d{1,6}$/.test(limit) ? +limit : DEFAULT_LIMIT };
}

export function recipientFactsOf(recorder: Recorder, { room, story: key, user }: RecipientsQuery): RecipientFacts {
  const found = storiesIn(recorder.shownMessages.filter(({ story }) => story?.key === key)).get(key);
  const isAsked = (address: string): boolean => user === '' || preparedBareOf(address) === user;
  const copies = [...(found?.copies ?? [])].filter(([address]) => isAsked(address));
  const addressees = found && addresseesOf(found.story);
  const { sending, node } = found?.story ?? {};
  const current = user === '' || sending !== undefined ? undefined : recorder.core.audience?.(room);
  return {
    copies: copies.map(([, repeats]) => repeats.map((entry) => messageOf(entry, recorder.roll))),
    addressees: addressees && [...addressees].filter(isAsked),
    before: user === '' ? undefined : sending && standingIn(sending.audience, user, node),
    now: current && standingIn(current, user, node),
  };
}

export function recipientsOf(facts: readonly RecipientFacts[], query: RecipientsQuery): Recipients {
  const parts = facts.flatMap(({ copies }) => copies.map(recipientOf));
  // While a copy is handed to another home, both have it, and that one knows more.
  const recorded = [...Map.groupBy(parts, ({ to }) => to).values()].flatMap(
    (same) => same.find(({ reason }) => reason !== 'other-home') ?? same.slice(0, 1),
  );
  const users = new Set(recorded.map(({ to }) => preparedBareOf(to)));
  const addressees = facts.find((each) => each.addressees)?.addressees;
  const all = [...recorded, ...(addressees ?? []).filter((user) => !users.has(user)).map(unrecorded)].sort(byUrgency);
  return {
    recipients: all.slice(0, query.limit),
    total: all.length,
    isComplete: addressees !== undefined,
    ...(query.user !== '' && { about: answerOf(facts, query, all) }),
  };
}

function recipientOf(copies: readonly MessageRow[]): Recipient {
  const { to, fate, reason, summary, stops } = decisiveOf(copies);
  const again = { step: 'again', text: 'The room has sent the message to this address again.', spec: '' };
  const why = copies.flatMap(({ at, why: steps }, index) => [
    ...(index === 0 ? [] : [{ ...again, time: { label: 'at', at } }]),
    ...steps.filter(({ step }) => step !== 'original'),
  ]);
  const repeats = why.filter(({ step }) => step === 'again' || step === 'earlier').length;
  return { to, fate, reason, summary, repeats, why, stops: stops.filter(({ part }) => part === 'receiver') };
}

const notRecorded =
  'The room has sent a copy, but the inspector has no record of its fate. It keeps only the last fates, and skips '
  + 'deliveries under high load.';

const unrecorded = (to: string): Recipient => ({
  ...{ to, fate: 'unknown', reason: '', summary: 'not recorded', repeats: 0, stops: [] },
  why: [{ step: 'fate', text: notRecorded, spec: '' }],
});

function answerOf(facts: readonly RecipientFacts[], query: RecipientsQuery, own: readonly Recipient[]): UserAnswer {
  const { user, room, story } = query;
  const before = facts.find((each) => each.before)?.before;
  const standing = before ?? facts.find((each) => each.now)?.now;
  const exclusion = standing && exclusionOf(standing);
  if (own.length > 0) {
    const fates = [...new Set(own.map(({ fate, summary }) => (summary === '' ? fate : `${fate} (${summary})`)))];
    const arrivals = own.map(({ fate }) => fate);
    const isOpen = ['unknown', 'routed', 'waiting', 'stored'].some((fate) => arrivals.includes(fate));
    const answer = arrivals.includes('delivered') ? 'yes' : isOpen ? 'unknown' : 'no';
    const text = `The room has sent it to ${user}: ${fates.join(', ')}.`;
    return { answer, text, steps: before === undefined ? [] : standingSteps(before) };
  }
  const unknown = story === '' ? '' : `No copy for ${user} is recorded, nor who was in the room then. `;
  if (standing === undefined) {
    const text = `${unknown}${room} is not in memory: it doesn't exist on this server, or has not been used lately.`;
    return { answer: 'unknown', text, steps: [] };
  }
  const steps = standingSteps(standing);
  if (before !== undefined) {
    // Only a member of another server who is away can be left out without an exclusion.
    const why = exclusion === undefined ? 'not in the room, and it has no text or call' : exclusionWords[exclusion];
    return { answer: 'no', ...(exclusion && { exclusion }), text: `${user} was sent no copy: ${why}.`, steps };
  }
  const text =
    exclusion === undefined
      ? `${unknown}At present the room sends ${user} its messages. A block or a full store can still stop a copy.`
      : `${unknown}At present ${user} is sent no copies: ${exclusionWords[exclusion]}.`;
  const answer = story !== '' ? 'unknown' : exclusion === undefined ? 'yes' : 'no';
  return { answer, ...(exclusion && { exclusion }), text, steps };
}
