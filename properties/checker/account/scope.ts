/** The bounds within which one account is explored, and these in words. Not here: the list (scopes.ts). @module */
import type { AccountSettings } from '../../../machines/index.ts';
import type { MessageType } from '../../../machines/vocabulary.ts';
import type { CheckScope } from '../check.ts';
import { GARDEN } from './room.ts';

/** What a client can do, and the event that its server makes of it. */
export const actions = {
  'enables acks': { type: 'acks.enabled' },
  'enables resumption': { type: 'resumption.enabled' },
  'is available': { type: 'presence.available', priority: 0 },
  'raises its priority': { type: 'presence.available', priority: 5 },
  'opts out': { type: 'presence.available', priority: -1 },
  'is unavailable': { type: 'presence.unavailable' },
  hides: { type: 'presence.invisible', probe: false },
  'stops hiding': { type: 'presence.visible' },
  'joins a silent room': { type: 'directed.available', room: 'room' },
  'joins a room': { type: 'directed.available', room: GARDEN },
  'leaves the room': { type: 'directed.unavailable', room: GARDEN },
  'sends a request': { type: 'request.received' },
  'asks for a session': { type: 'session.requested' },
  'sends a ping': { type: 'element.received' },
  'sends its closing tag': { type: 'close.received' },
  'logs out': { type: 'stream.ended' },
  'is replaced': { type: 'resource.replaced' },
  'loses its stream': { type: 'stream.lost' },
  resumes: { type: 'session.resumed' },
  'fills its socket': { type: 'socket.congested' },
  'drains its socket': { type: 'socket.drained' },
  'stops reading': { type: 'socket.blocked' },
} as const;

export type Action = keyof typeof actions;

/** One session. The logins of a scope begin in their order, and one replaces another of its resource. */
export interface Login {
  readonly resource: string;
  /** `first`: before the search begins. `alone`: when the others have ended. Otherwise at any moment. */
  readonly comes?: 'first' | 'alone';
  /** It binds by an iq. If it then asks for a session, it has heard nothing before that (DESIGN D22). */
  readonly bindsByIq?: true;
  /** What it does as it logs in, with nothing in between. */
  readonly begins?: readonly Action[];
  /** What it does later, in this order. */
  readonly does?: readonly Action[];
  /** What it may do at any moment, while the scope has `choices` left. */
  readonly may?: readonly Action[];
}

export interface Message {
  readonly type: MessageType;
  /** The resource that it names, if any. */
  readonly to?: string;
  /** It has only a chat state, so it is never stored. */
  readonly isChatState?: boolean;
  /** False for one that is never stored, and yet outlasts the session that it names. */
  readonly isForTheMoment?: boolean;
  /** It is the error for a returned message, which goes like a chat. */
  readonly isReturned?: boolean;
  /** Presence doesn't choose its sessions. */
  readonly isForEverySession?: boolean;
  /** Romeo, if it is missing. */
  readonly from?: string;
}

/** What may be open when a client or a sender acts. */
export interface OpenBounds {
  /** The messages from the oldest on that is still owed, stored or unacknowledged, a new one included. */
  readonly messages: number;
  /** The requests that the store has not answered. */
  readonly requests: number;
  /** The answers of the room that are on their way. */
  readonly answers?: number;
}

export interface AccountScope {
  readonly name: string;
  readonly run: CheckScope['run'];
  readonly logins: readonly Login[];
  /** They come in this order. */
  readonly messages: readonly Message[];
  /** How many of them have come before the first login. */
  readonly stored?: number;
  /** How many actions of `may` happen, of all logins together. */
  readonly choices?: number;
  /** Makes a scope without end: each login, message and action of `may` comes any number of times, in any order. */
  readonly open?: OpenBounds;
  /** A client whose stored messages wait may send requests without a pause from then on. */
  readonly keepsAsking?: true;
  /** Other moves may come before a save, and before its answer. Otherwise both follow each change at once. */
  readonly hasSlowSaves?: true;
  /** How many requests the store may fail. */
  readonly failures?: number;
  /** The host may call a failure of the store temporary. */
  readonly retries?: boolean;
  /** The host forgets the state whenever it is idle. */
  readonly forgets?: boolean;
  /** A client without acknowledgements has a message when its socket confirms it, as in the server. */
  readonly hasSockets?: boolean;
  readonly settings?: Partial<AccountSettings>;
}

export function wordsOfMessage(message: Message): string {
  const { type, from, isChatState, isReturned, isForEverySession } = message;
  const kind = isChatState ? 'chat state' : isReturned ? 'returned message' : type;
  const to = message.to ?? (isForEverySession ? 'every session' : 'the bare JID');
  return `${kind} to ${to}${from === undefined ? '' : ` from ${from}`}`;
}

function wordsOfLogin({ resource, comes, bindsByIq, begins = [], does = [], may = [] }: Login): string {
  const arrival = { first: 'is there', alone: 'logs in afterwards', any: 'logs in' }[comes ?? 'any'];
  const script = [[bindsByIq ? `${arrival} by an iq` : arrival, ...begins].join(' and '), ...does].join(', then ');
  return `${resource} ${script}${may.length === 0 ? '' : ` (choices: ${may.join(', ')})`}`;
}

export function boundsOf(scope: AccountScope): string {
  const { logins, messages, stored, choices, failures, forgets, keepsAsking, open, settings } = scope;
  const atOnce = Object.entries(open ?? {}).map(([name, count]) => `${name} ${count}`);
  const counts = { 'stored before': stored, 'choices made': choices, 'failures of the store': failures, ...settings };
  return [
    ...logins.map(wordsOfLogin),
    `messages: ${messages.map(wordsOfMessage).join(', ') || 'none'}`,
    ...(open ? [`each any number of times; open at one time: ${atOnce.join(', ')}`] : []),
    ...(scope.hasSlowSaves ? ['a save may come late'] : []),
    ...(keepsAsking ? ['a client may keep asking'] : []),
    ...Object.entries(counts).flatMap(([name, count]) => (count === undefined ? [] : `${name}: ${count}`)),
    ...(forgets === true ? ['an idle state is forgotten'] : []),
  ].join('; ');
}

const isPresence = (action: Action): boolean => actions[action].type.startsWith('presence.');

/** A scope, and the same with clients that broadcast no presence. Only those may keep asking. */
export function withAndWithoutPresence(scope: AccountScope): readonly AccountScope[] {
  const all = scope.logins.flatMap(({ begins = [], does = [], may = [] }) => [...begins, ...does, ...may]);
  if (!all.some(isPresence)) return [{ ...scope, keepsAsking: true }];
  const rest = (list: readonly Action[] = []): Action[] => list.filter((action) => !isPresence(action));
  const logins = scope.logins.map((each) => ({
    ...each,
    begins: rest(each.begins),
    does: rest(each.does),
    may: rest(each.may),
  }));
  return [scope, { ...scope, name: `${scope.name}, without presence`, logins, keepsAsking: true }];
}
