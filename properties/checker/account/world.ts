/** All that surrounds an explored account: its clients, its store, its room and its timers. It follows from events and
 *  effects, and never from the account's state. A message is its number, from 1. @module */
import type { LatenessReason } from '../../support/lateness.ts';
import type { Room } from './room.ts';
import type { Store, StoreRequest } from './store.ts';

export interface Client {
  readonly session: string;
  readonly resource: string;
  phase: 'open' | 'detached' | 'ended';
  management: 'none' | 'acks' | 'resumption';
  /** Present where it has a socket that confirms its messages. One that `lingers` has outlived its session. */
  socket?: 'open' | 'full' | 'lingers';
  /** Null without available presence. */
  priority: number | null;
  /** It is invisible (XEP-0186), so its presence is not broadcast. */
  isHidden?: boolean;
  /** How many actions of its script it has done. */
  done: number;
  written: readonly number[];
  /** While its login by an iq is under way: whether it has sent an element, or has yet to confirm early messages. */
  login?: 'silent' | 'speaking' | 'unconfirmed' | undefined;
  /** The messages that were written during its login, and that it has not heard. They are not among `written`. */
  unheard?: readonly number[];
  /** What it had received when its line was lost before its first acknowledgement. */
  doubted?: readonly number[];
  /** How many of `written` it has received. */
  received: number;
  /** How many of these the account no longer counts, since it was renumbered. */
  forgotten?: number;
  /** The newest message at the last moment at which it was available, and at which it had not opted out. */
  availableUpTo: number;
  eligibleUpTo: number;
  /** The same for the last moment at which it was opted out. */
  optedOutUpTo: number;
  /** The same for the last moment at which it was eligible, and detached or behind a full socket beside another; or at
   *  which it resumed with copies still held for it. */
  awayUpTo: number;
  /** The messages that are never stored, and have named it before its end. */
  unstored: readonly number[];
  /** Those that are never stored, and were for the user while it was eligible, as it has been since. */
  unstoredForUser: readonly number[];
  /** The messages that a later one has passed on its way here, each with its reason to be late, if it has one. */
  passed: readonly (readonly [message: number, reason: LatenessReason | 'queued-for-another' | null])[];
  /** Those whose receipt, by a session that had ended before this one began, counts for this one too. */
  settled: readonly number[];
  hasRoute: boolean;
  /** It has been available since it last read its own unavailable presence. */
  isOwedEcho: boolean;
  /** The rooms that it has asked to join, and not left. */
  rooms: readonly string[];
  /** The room of each visit whose goodbye it has not read. */
  goodbyes: readonly string[];
}

export const newClient = (session: string, resource: string): Client => ({
  session,
  resource,
  phase: 'open',
  management: 'none',
  priority: null,
  done: 0,
  written: [],
  received: 0,
  availableUpTo: 0,
  eligibleUpTo: 0,
  optedOutUpTo: 0,
  awayUpTo: 0,
  unstored: [],
  unstoredForUser: [],
  passed: [],
  settled: [],
  hasRoute: true,
  isOwedEcho: false,
  rooms: [],
  goodbyes: [],
});

export interface World {
  stage: 'before' | 'running' | 'over';
  clients: readonly Client[];
  /** How many messages have come. */
  accepted: number;
  /** For each, its index in the messages of the scope. */
  kinds: readonly number[];
  /** Those that were returned or dropped, or have expired. */
  refused: readonly number[];
  /** Those that a client has received while it was available. */
  taken: readonly number[];
  /** Those that have lost their place for all sessions: a later one went to another while they awaited the one that
   *  they name. */
  bypassed: readonly number[];
  /** Those that were owed while no session was eligible. */
  unattended: readonly number[];
  /** Those of them that have named no session at some time since, and so have waited for their user. */
  stored: readonly number[];
  /** The newest message that a session could take before it opted out. */
  withdrawnUpTo: number;
  store: Store<number>;
  requests: readonly StoreRequest<number>[];
  timers: readonly string[];
  room: Room;
  choices: number;
  failures: number;
  /** The premise of T1.f: the logins have followed each other, sent no presence, and logged out with all received. */
  isOrderly: boolean;
}

export const initialWorld: Readonly<World> = {
  stage: 'before',
  clients: [],
  accepted: 0,
  kinds: [],
  refused: [],
  taken: [],
  bypassed: [],
  unattended: [],
  stored: [],
  withdrawnUpTo: 0,
  store: { rows: [], lastSequence: 0 },
  requests: [],
  timers: [],
  room: { occupants: [], answers: [] },
  choices: 0,
  failures: 0,
  isOrderly: true,
};

export const isLive = ({ phase }: Client): boolean => phase !== 'ended';
export const isOpen = ({ phase }: Client): boolean => phase === 'open';
export const isEligible = (client: Client): boolean => isLive(client) && (client.priority ?? 0) >= 0;
export const isAvailable = (client: Client): boolean => isEligible(client) && client.priority !== null;
export const owesAck = (client: Client): boolean =>
  isOpen(client) && (client.received < client.written.length || client.login === 'unconfirmed');

/** Its session has ended, and its socket has yet to confirm messages or to close. */
export const lingers = ({ socket, received, written }: Client): boolean =>
  socket === 'lingers' && received < written.length;

export const isCongested = (client: Client): boolean => isOpen(client) && client.socket === 'full';

export const hasReceived = ({ written, received }: Client, message: number): boolean =>
  written.includes(message) && written.indexOf(message) < received;

/** Its line is lost, and it has not confirmed its early messages, so it may have heard none (DESIGN D22). */
export const isInDoubt = ({ phase, login }: Client): boolean => phase === 'detached' && login === 'unconfirmed';

/** Whether a session has ended during its login without a message. That may come late, and twice (DESIGN D22). */
export const isRequeued = ({ clients }: World, message: number): boolean =>
  clients.some((client) => !isLive(client) && client.login !== undefined && client.unheard?.includes(message) === true);

/** A timer of seconds, unlike the minutes for which a session awaits its client. */
export const isShort = (timer: string): boolean => !timer.startsWith('resumptionTimeout');

/** A read that the store has not answered in time counts as failed (DESIGN D28). */
export const isFailure = (timer: string): boolean => timer.startsWith('readTimeout');

/** Store and room have answered, the clients have acknowledged, no socket is full or lingers,
 *  and every short wait is over. */
export const isQuiet = ({ requests, clients, timers, room }: World): boolean =>
  requests.length + room.answers.length === 0
  && !clients.some(owesAck)
  && !clients.some(isCongested)
  && !clients.some(lingers)
  && !timers.some(isShort);

/** The numbers from 1 to `last`. */
export const upTo = (last: number): readonly number[] => Array.from({ length: last }, (_, index) => index + 1);

/** Sets are sorted lists, so that equal sets make equal states. */
export const union = <T>(set: readonly T[], more: readonly T[]): readonly T[] =>
  more.length === 0 ? set : [...new Set([...set, ...more])].sort();
