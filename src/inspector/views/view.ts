/** What a page sees: a window on a list that is searched and sorted here, so that only what is visible is sent, and
 *  one subject that is open. Not here: how it is sent (feed.ts). @module */
import { closingOf } from './closing.ts';
import { Facets, inStates } from './facets.ts';
import type { Facet } from './facets.ts';
import type { FateEntry, MessageEntry } from '../record/message-entry.ts';
import type { Ring } from '../record/ring.ts';
import { firstOf } from './first.ts';
import { isOwed } from './inbox.ts';
import type { Inbox } from './inbox.ts';
import { headOf, messageHas, messageOf, searchedHeadOf, sessionsOf } from './message.ts';
import type { MessageRow } from './message.ts';
import type { Reason } from './reason.ts';
import { fatesFound, storiesIn, storyRowOf } from './story.ts';
import type { Gathered } from './story.ts';
import type { Roll } from '../record/roll.ts';
import type { Recorder } from '../record/recorder.ts';
import { takenOf } from '../data/sheets.ts';
import type { Described } from '../record/source.ts';
import { kinds } from '../record/subject.ts';
import type { Entry, Kind, Subject, TransitionEntry } from '../record/subject.ts';
import { isAway } from '../record/subject.ts';

/** What a page asks for. */
export interface Query {
  readonly kind: Kind | 'message';
  /** Words that a row must have, all of them, in lower case; `presence:available` is one. */
  readonly words: readonly string[];
  /** States that a row must have, as `machine:state`; of several of one machine, one. Of a message, its fate. */
  readonly states: readonly string[];
  readonly sort: 'recent' | 'oldest' | 'busiest' | 'waiting';
  readonly offset: number;
  readonly limit: number;
  /** The key of the subject that is open. */
  readonly open: string | undefined;
  /** Up to which entry of it the page has everything. */
  readonly since: number;
  /** As the inspector's pages have it: a room's message and its copies are one row, and the store's view applies. */
  readonly joinsCopies?: boolean;
}

/** A row of the list. */
export interface Row {
  readonly key: string;
  readonly name: string;
  readonly states: Readonly<Record<string, string>>;
  readonly since: number;
  readonly last: number;
  readonly transitions: number;
  /** Messages that it has sent or got. */
  readonly messages: number;
  readonly isOver: boolean;
  /** How many stanzas wait for it. */
  readonly waiting: number;
  /** Of a session whose priority is not 0. */
  readonly priority?: number;
  /** What they wait for, as the words after "waiting". */
  readonly waitingFor?: string;
  /** In a cluster, its shard and node. */
  readonly place?: string;
}

export interface List {
  readonly counts: Readonly<Record<Kind, number>> & { readonly message: number };
  /** How many the search has found. */
  readonly matched: number;
  readonly rows: readonly Row[];
  readonly messages: readonly MessageRow[];
  /** The states there are among those that the words find, and how many have each. */
  readonly facets: readonly Facet[];
  /** The message that is open, if one is; null when it is not kept any more. */
  readonly message?: MessageRow | null;
  /** From when on all failures, all stored messages and all others are kept; in milliseconds since the epoch. */
  readonly knownSince: { readonly failures: number; readonly stored: number; readonly others: number };
  /** More messages wait than are listed. */
  readonly hasMoreWaiting: boolean;
  /** What had to be forgotten. */
  readonly dropped: { readonly messages: number; readonly unlisted: number; readonly faults: number };
}

export interface Opened {
  readonly row: Row;
  readonly entries: readonly CitedEntry[];
  /** How many entries since the last time are gone. */
  readonly missed: number;
  readonly last: number;
  readonly messages: readonly MessageRow[];
  /** Why its route was closed, when its stream is over or about to be. */
  readonly closing: readonly Reason[];
  /** Of an account; of a session, its account's while that has messages. */
  readonly inbox?: Inbox;
  /** Of machines that the page doesn't know. */
  readonly described?: Described;
}

/** An entry with its section and its name in the diagram, where it is a transition of the definition. */
export type CitedEntry = Entry & { readonly spec?: readonly string[]; readonly transition?: string };

export const most = { rows: 200, entries: 200, messages: 20, words: 8, text: 200, states: 12 };
const sorts = ['recent', 'oldest', 'busiest', 'waiting'] as const;

/** Reads a query; what makes no sense in it is as if it were not there. */
export function queryOf(params: URLSearchParams): Query {
  const number = (name: string, otherwise: number, atMost: number): number => {
    const text = params.get(name) ?? '';
    return /^\d{1,9}$/.test(text) ? Math.min(Number(text), atMost) : otherwise;
  };
  const text = (params.get('q') ?? '').slice(0, most.text).toLowerCase();
  return {
    kind: [...kinds, 'message' as const].find((kind) => kind === params.get('kind')) ?? 'session',
    words: text.split(/\s+/).filter((word) => word !== '').slice(0, most.words),
    states: params.getAll('state').map((state) => state.slice(0, most.text)).slice(0, most.states),
    sort: sorts.find((sort) => sort === params.get('sort')) ?? 'recent',
    offset: number('offset', 0, 1e6),
    limit: number('limit', 50, most.rows),
    open: params.get('open') ?? undefined,
    since: number('since', 0, 1e9),
    joinsCopies: true,
  };
}

/** The window on the list. */
export function listOf(recorder: Recorder, query: Query): List {
  const { roll, messages: fates, since, faults } = recorder;
  const isForPage = query.joinsCopies === true;
  const entries = isForPage ? withStories(recorder.shownMessages) : fates.entries;
  const { kind, words, states, sort, offset, limit, open } = query;
  const counts = { session: 0, room: 0, link: 0, account: 0, actor: 0, message: entries.length };
  const facets = new Facets(kind);
  const isChosen = inStates(states);
  const found: Subject[] = [];
  for (const subject of roll.subjects) {
    counts[subject.kind] += 1;
    if (subject.kind !== kind || !has(subject, words)) continue;
    facets.add(subject.states);
    if (isChosen(subject.states)) found.push(subject);
  }
  const messages: Listed[] = [];
  if (kind === 'message') {
    for (const entry of entries) {
      const fate = new Map(fatesOf(entry, words).map((each) => [`fate ${each}`, each]));
      if (fate.size === 0) continue;
      facets.add(fate);
      if (isChosen(fate)) messages.push(entry);
    }
  }
  return {
    counts,
    matched: kind === 'message' ? messages.length : found.length,
    rows: firstOf(found, orderOf<Subject>(sort, (subject) => recorder.waiting.get(subject) ?? 0), offset + limit).slice(offset).map((subject) => rowOf(subject, recorder)),
    messages: messages.toReversed().slice(offset, offset + limit).map((entry) => listedRowOf(entry, roll, words)),
    facets: facets.all,
    ...messageOpen(recorder, open),
    knownSince: {
      failures: knownSince(fates.failures, since.made),
      stored: knownSince(fates.stored, since.made),
      others: knownSince(fates.ring, since.looking),
    },
    hasMoreWaiting: fates.hasMoreWaiting || (isForPage && recorder.store?.hasMore === true),
    dropped: { messages: fates.ring.dropped, unlisted: roll.unlisted, faults },
  };
}

type Listed = MessageEntry | Gathered;

/** Entries in their order, with one for each message of a room. */
const withStories = (entries: readonly MessageEntry[]): readonly Listed[] =>
  [...entries.filter(({ story }) => story === undefined), ...storiesIn(entries).values()]
    .sort((a, b) => a.at - b.at || a.n - b.n);

/** The fates by which a search finds it; none if it doesn't. */
function fatesOf(listed: Listed, words: readonly string[]): readonly string[] {
  if ('copies' in listed) return fatesFound(listed, words);
  const head = searchedHeadOf(listed);
  return messageHas(head, words) ? [head.fate] : [];
}

const listedRowOf = (listed: Listed, roll: Roll, words: readonly string[]): MessageRow =>
  ('copies' in listed ? storyRowOf(listed, roll, words) : messageOf(listed, roll));

/** @param begun when the list began to be filled */
const knownSince = (ring: Ring<FateEntry>, begun: number): number =>
  (ring.dropped === 0 ? begun : Math.max(begun, ring.find(() => true)?.at ?? begun));

/** A message is opened as subjects are, by `message` and its number. A room's copy opens the whole message. */
function messageOpen(recorder: Recorder, open = ''): Pick<List, 'message'> {
  const number = /^message (\d{1,12})$/.exec(open)?.[1];
  if (number === undefined) return {};
  const { shownMessages: entries, roll } = recorder;
  const entry = entries.find(({ n }) => n === Number(number));
  const listed = (entry?.story && storiesIn(entries).get(entry.story.key)) ?? entry;
  return { message: listed === undefined ? null : listedRowOf(listed, roll, []) };
}

/** The subject that is open, with what is new of it. */
export function openedOf(recorder: Recorder, key: string, since: number): Opened | undefined {
  const subject = recorder.roll.get(key);
  if (subject === undefined) return undefined;
  const { items, missed } = subject.log.since(since, most.entries);
  const [row, inbox] = [rowOf(subject, recorder), inboxOf(recorder, subject)];
  const states = { ...(subject.kind === 'account' && inbox?.states), ...row.states };
  return {
    row: { ...row, states }, entries: items.map(cited), missed, last: subject.log.last,
    messages: messagesOf(recorder, subject),
    closing: closingOf(subject),
    ...(inbox && { inbox }),
    ...(subject.kind === 'actor' && described(recorder, key)),
  };
}

/** The last messages that concern somebody, the newest first. */
export function messagesOf({ roll, shownMessages }: Recorder, subject: Pick<Subject, 'name' | 'kind'>): MessageRow[] {
  const concerned = shownMessages.filter((entry) => concerns(subject, entry));
  return concerned.slice(-most.messages).reverse().map((entry) => messageOf(entry, roll));
}

function inboxOf(recorder: Recorder, { kind, name }: Subject): Inbox | undefined {
  const inbox = recorder.inboxOf(name.split('/', 1)[0] ?? name);
  return kind === 'account' || (kind === 'session' && (isOwed(inbox) || inbox.aside > 0)) ? inbox : undefined;
}

function described(recorder: Recorder, key: string): { readonly described?: Described } {
  const found = recorder.describe(key);
  return found === undefined ? {} : { described: found };
}

const has = (subject: Subject, words: readonly string[]): boolean => words.length === 0 || allIn(subject.text, words);
const allIn = (text: string, words: readonly string[]): boolean => words.every((word) => text.includes(word));
type Order<T> = (a: T, b: T) => number;

export function orderOf<T extends Pick<Row, 'last' | 'since' | 'transitions' | 'messages'>>(sort: Query['sort'], waitingFor: (each: T) => number): Order<T> {
  const orders: Readonly<Record<Query['sort'], Order<T>>> = {
    recent: (a, b) => b.last - a.last,
    oldest: (a, b) => a.since - b.since,
    busiest: (a, b) => b.transitions + b.messages - a.transitions - a.messages,
    waiting: (a, b) => waitingFor(b) - waitingFor(a) || b.last - a.last,
  };
  return orders[sort];
}

/** By the machine at which stanzas wait. */
const waits: Readonly<Record<string, string>> = {
  acknowledged: 'for the client to acknowledge',
  stream: 'for the store or a full socket',
  link: 'for the link to come up',
};

function waitOf({ kind, states }: Subject, machine = ''): string {
  if (kind === 'account') return 'for a client';
  return isAway(states.get('session')) ? 'for the client to resume' : (waits[machine] ?? 'for the store');
}

function rowOf(subject: Subject, recorder: Recorder): Row {
  const { key, name, states, since, last, transitions, messages, isOver } = subject;
  const waiting = recorder.waiting.get(subject) ?? 0;
  const why = waiting > 0 && { waitingFor: waitOf(subject, recorder.waitingFor.get(subject)) };
  const [{ priority } = {}] = subject.kind === 'session' ? recorder.core.standing(key.slice('session '.length)) : [];
  const row = { key, name, states: Object.fromEntries(states), since, last, transitions, messages, isOver, waiting };
  return { ...row, ...why, ...(priority !== undefined && { priority }) };
}

/** Whether a message is from a session or a room, to it, or for its account; or goes between the two domains of a link. */
function concerns({ name, kind }: Pick<Subject, 'name' | 'kind'>, entry: MessageEntry): boolean {
  if (kind === 'actor') return false;
  const { from, to } = headOf(entry);
  if (kind === 'link') {
    const ends = name.split(' → ');
    const [near, far] = [from, to].map(domainOf);
    return ends.length === 2 ? ends[0] === near && ends[1] === far : name === near || name === far;
  }
  const bare = name.split('/', 1)[0] ?? name;
  return from === name || to === name || to === bare || sessionsOf(entry).includes(name)
    || (kind !== 'session' && (from.split('/', 1)[0] === name || to.split('/', 1)[0] === name));
}

const domainOf = (jid: string): string => (jid.split('/', 1)[0] ?? jid).split('@').at(-1) ?? jid;

function cited(entry: Entry): CitedEntry {
  const taken = isTransition(entry) && !entry.ignored ? takenOf(entry.machine, entry.event.type, entry.from, entry.to, entry.effects.map(({ type }) => type)) : undefined;
  return taken === undefined ? entry : { ...entry, spec: taken.spec, transition: taken.id };
}

const isTransition = (entry: Entry): entry is TransitionEntry => 'machine' in entry;
