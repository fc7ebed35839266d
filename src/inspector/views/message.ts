/** A message as a page sees it: its fate, why it had that, and where it went. Not here: the words of why (why.ts). @module */
import type { Fate } from '../../core/kernel/observer.ts';
import type { FateEntry, MessageEntry } from '../record/message-entry.ts';
import { waitWording } from './reason-text.ts';
import type { Reason } from './reason.ts';
import type { Roll } from '../record/roll.ts';
import type { Subject } from '../record/subject.ts';
import { statusNow, unrecordedSummary, withState } from './stored-state.ts';
import { reasonsOf, wordingOf } from './why.ts';

/** What a list shows of a message, and what it can be searched by. */
export interface MessageHead {
  readonly type: string;
  readonly id: string;
  readonly from: string;
  readonly to: string;
  /** Where it stands now: a fate, `waiting`, or `removed` from the store. It is `bounced` whoever has answered with an
   *  error. */
  readonly fate: string;
  /** The code of its reason or of what it waits for, and the same in a few words; no words where all went well. */
  readonly reason: string;
  readonly summary: string;
  /** Of the error that its sender was sent. */
  readonly condition?: string;
}

/** A message, and why it went where it went. */
export interface MessageRow extends MessageHead {
  readonly n: number;
  readonly at: number;
  /** The fate of its error, where nothing else is known of it. Another home of a cluster may know the rest. */
  readonly onlyError?: Fate;
  readonly why: readonly Reason[];
  /** Who had a part in it and can be opened: the sender's session, those that it was delivered to, a room, a link. */
  readonly stops: readonly Stop[];
  /** In a cluster, the shard and node where it had this fate. */
  readonly place?: string;
  /** It stands for a room's message with all its copies (story.ts). */
  readonly story?: StorySummary;
}

/** The copies of a room's message, in short. */
export interface StorySummary {
  readonly key: string;
  /** The row is from the room's home, which knows most of the message. */
  readonly isAtRoom: boolean;
  /** How many addresses have each fate, and of how many users these are. */
  readonly fates: Readonly<Record<string, number>>;
  readonly users: number;
  /** To how many users it was sent, where that is recorded. */
  readonly addressees: number | undefined;
  /** The first copies that the search asks for, or else that have not arrived. */
  readonly named: readonly NamedCopy[];
}

export interface NamedCopy extends Pick<MessageHead, 'to' | 'fate' | 'summary'> {
  readonly isSought: boolean;
}

/** Somebody who can be opened. */
export interface Stop {
  readonly key: string;
  readonly name: string;
  /** The stream of a session. */
  readonly stream?: string;
  readonly part: 'sender' | 'receiver';
}

/** So many are linked to. */
const most = 10;

export function headOf(entry: MessageEntry): MessageHead {
  if ('waits' in entry) {
    const { type, id = '', from = '', to } = entry.name;
    const [wait] = entry.waits;
    return { type, id, from, to, fate: 'waiting', reason: wait?.code ?? '', summary: wait ? waitWording(wait)[0] : '' };
  }
  const { fate, error, request } = entry;
  const { type, id = '', from = '', to } = fate;
  if (type === 'error') return { type: 'message', id, from: to, to: from, ...answeredBy(fate) };
  if (entry.isTooLarge)
    return { type: 'stanza', id, from, to: '(not read)', fate: 'dropped', reason: 'too-large', summary: 'too large' };
  const name = { type: request ? `iq ${request.type} ${request.namespace ?? ''}`.trim() : type, id, from, to };
  return { ...name, ...(error === undefined || fate.fate === 'bounced' ? statusOf(entry) : answeredBy(error)) };
}

/** What a search looks at: a room's copy is also found by the author and the id of its message. */
export function searchedHeadOf(entry: MessageEntry): MessageHead {
  const head = headOf(entry);
  if (entry.story === undefined) return head;
  const { id, from, author = '' } = entry.story;
  return { ...head, type: `${head.type} groupchat`, id: `${head.id} ${id}`, from: `${head.from} ${from} ${author}` };
}

type Status = Pick<MessageHead, 'fate' | 'reason' | 'summary' | 'condition'>;

/** Where a message stands that somebody else than this server has answered with an error. */
export const answeredBy = ({ condition = 'undefined-condition' }: Fate): Status =>
  ({ fate: 'bounced', reason: 'answered', summary: 'answered with an error', condition });

function statusOf(entry: FateEntry): Status {
  const { fate: { fate, reason, condition }, followUps, stored } = entry;
  const has = (code: string): boolean => followUps.some(({ event }) => event.code === code);
  if (fate === 'stored' && has('sent-from-store')) {
    return { fate: 'delivered', reason: 'sent-from-store', summary: 'from the store' };
  }
  if (fate === 'stored' && has('blocked-in-store')) {
    return { fate: 'dropped', reason: 'blocked-in-store', summary: 'blocked while stored' };
  }
  const now = statusNow(stored);
  if (now !== undefined) return now;
  if (stored !== undefined && reason === undefined) return { fate, reason: 'offline', summary: unrecordedSummary };
  const summary = reason === undefined ? '' : wordingOf(entry, reason)[0];
  return { fate, reason: reason?.code ?? '', summary, ...(condition !== undefined && { condition }) };
}

/** The sessions that have got a message, or that it waits for. */
export function sessionsOf(entry: MessageEntry): readonly string[] {
  if ('waits' in entry) return entry.waits.flatMap((wait) => ('session' in wait ? wait.session : []));
  const later = entry.followUps.flatMap(({ event }) => (event.code === 'sent-from-store' ? event.session : []));
  return entry.fate.type === 'error' ? [] : [...(entry.fate.routes ?? []), ...later];
}

export function messageOf(entry: MessageEntry, roll: Roll): MessageRow {
  const head = headOf(entry);
  const { from, to } = head;
  const sessions = sessionsOf(entry);
  const receivers = sessions.length > 0 ? sessions.map((jid) => roll.sessionAt(jid)) : [routedTo(roll, from, to)];
  const stops = stopsOf(roll.sessionAt(from) ?? roll.get(`room ${bareOf(from)}`), receivers);
  const onlyError = 'fate' in entry && entry.fate.type === 'error' && { onlyError: entry.fate };
  const row = { n: entry.n, at: entry.at, ...head, ...onlyError, why: reasonsOf(entry), stops };
  return 'fate' in entry && head.reason === entry.stored ? withState(row, entry.stored) : row;
}

/** The links to those of them who are listed. */
export const stopsOf = (sender: Subject | undefined, receivers: readonly (Subject | undefined)[]): readonly Stop[] =>
  [...stopOf(sender, 'sender'), ...receivers.flatMap((subject) => stopOf(subject, 'receiver'))].slice(0, most);

/** A room of this server, or the link to another. */
function routedTo(roll: Roll, from: string, to: string): Subject | undefined {
  return roll.get(`room ${bareOf(to)}`) ?? roll.get(`link ${domainOf(from)} ${domainOf(to)}`);
}

function stopOf(subject: Subject | undefined, part: Stop['part']): readonly Stop[] {
  if (subject === undefined) return [];
  const { key, name, kind } = subject;
  return [{ key, name, part, ...(kind === 'session' && { stream: key.slice('session '.length) }) }];
}

const bareOf = (jid: string): string => jid.split('/', 1)[0] ?? jid;
const domainOf = (jid: string): string => bareOf(jid).split('@').at(-1) ?? '';

/** Whether a message has all words: `from:`, `to:`, `id:`, `type:`, `fate:`, `reason:` and `condition:` ask of one
 *  field, other words of any.
 *  @param words in lower case */
export function messageHas(head: MessageHead, words: readonly string[]): boolean {
  if (words.length === 0) return true;
  const fields: Readonly<Record<string, string>> = { condition: '', ...head };
  const all = Object.values(fields).join(' ').toLowerCase();
  return words.every((word) => {
    const colon = word.indexOf(':');
    const name = word.slice(0, Math.max(0, colon));
    return Object.hasOwn(fields, name) ? (fields[name] ?? '').toLowerCase().includes(word.slice(colon + 1)) : all.includes(word);
  });
}
