/** What the inspector keeps of a message: names, reasons and times, and never its content. Not here: which messages
 *  are kept (fates.ts). @module */
import type { Audience } from '../../core/kernel/broadcast.ts';
import type { Decision, Fate, FollowUpEvent, MessageName } from '../../core/kernel/observer.ts';
import type { Wait } from '../../core/kernel/wait.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { detached } from '../../core/xml/detached.ts';

/** A follow-up and its time. */
export interface TimedEvent {
  readonly at: number;
  readonly event: FollowUpEvent;
}

/** A wait, and when it was first seen. */
export interface TimedWait {
  readonly at: number;
  readonly wait: Wait;
}

/** A message that a room has sent to all. It stays as long as an entry of it does. */
export interface Story {
  /** The room and its id of the message, which all homes share. */
  readonly key: string;
  readonly room: string;
  readonly at: number;
  /** The author's id and occupant JID. */
  readonly id: string;
  readonly from: string;
  /** The author's full JID if the original is recorded, and else the bare one. The home of an occupant has none. */
  author?: string | undefined;
  /** The id of its events for subscribers. */
  eventId?: string;
  /** The node on which it is published; only the room's home has it. */
  node?: string;
  /** Only the room's home has it, if a page was open. */
  sending?: Sending | undefined;
}

/** The bare JIDs that were sent the plain message, and who had to do with the room then. */
export interface Sending {
  readonly to: readonly string[];
  readonly audience: Audience;
}

interface Entry {
  /** Its number, which stays when a waiting message gets its fate. */
  readonly n: number;
  readonly at: number;
  readonly decision: Decision | undefined;
  followUps: readonly TimedEvent[];
  /** What it was seen to wait for so far, in order. */
  waited?: readonly TimedWait[] | undefined;
  /** The room's message of which it is the original or a copy. */
  story?: Story | undefined;
}

/** What the store says now of a message that was stored. */
export type StoredState = 'waits' | 'account-disabled' | 'only-archived' | 'account-removed' | 'left-store';

/** A message that has its fate, or a refused IQ request. */
export interface FateEntry extends Entry {
  readonly fate: Fate;
  /** The fate of the error that has answered it. */
  error?: Fate;
  /** Of an IQ request, which has the type `normal` in `fate`. */
  readonly request?: { readonly type: string; readonly namespace: string | undefined };
  /** Its fate has turned out to be wrong, and another entry replaces it. */
  isWithdrawn?: true;
  /** Only in what a page is shown (store-view.ts). Without a reason in `fate`, only the store knows the message. */
  readonly stored?: StoredState | undefined;
  /** It exceeded the limit on a stanza's size, so that nothing of it was read. */
  readonly isTooLarge?: true;
}

/** A message without a fate. */
export interface WaitingEntry extends Entry {
  readonly name: MessageName;
  readonly waits: Wait[];
}

export type MessageEntry = FateEntry | WaitingEntry;

/** Characters that are kept of an address, and of a text in a reason. */
const MOST_CHARACTERS = 400;

/** No longer than need be, and nothing of the stanza that it came in. */
export const clipped = (text: string, most = MOST_CHARACTERS): string =>
  detached(text.length > most ? `${text.slice(0, most)}…` : text);

/** A copy of data in which each text is clipped. */
export const clippedCopy = <T>(data: T): T =>
  JSON.parse(JSON.stringify(data, (_, value: unknown) => (typeof value === 'string' ? clipped(value) : value))) as T;

/** @param most characters of the id, which whoever writes the message makes */
export const clippedName = ({ type, id, from, to }: MessageName, most: number): MessageName => ({
  type,
  id: id === undefined ? undefined : clipped(id, most),
  from: from === undefined ? undefined : clipped(from),
  to: clipped(to),
});

/** Messages with the same key can be told apart only by their order. */
export const keyOf = ({ type, id = '', from = '', to }: MessageName): string => `${type}\n${from}\n${to}\n${id}`;

export const isSameName = (a: MessageName, b: MessageName): boolean =>
  a.id === b.id && a.from === b.from && a.to === b.to && a.type === b.type;

/** Whether a message goes on waiting for the same thing. */
export const isSameWait = (a: Wait, b: Wait): boolean =>
  a.code === b.code && ('session' in a && a.session) === ('session' in b && b.session);

/** The bare JID of an address as it was written; a malformed one stays as it is. */
export const preparedBareOf = (address = ''): string => parseJid(address)?.bare ?? address;

/** Whether an error answers a message (RFC 6120 §8.3.1). Without an `id` only the server's own bounce is certain. */
export function isAnswerTo(error: Fate, { fate, error: earlier, request }: FateEntry): boolean {
  if (fate.id !== error.id || fate.type === 'error' || request !== undefined) return false;
  if (fate.id === undefined && (fate.fate !== 'bounced' || earlier !== undefined)) return false;
  return fate.from === error.to && preparedBareOf(fate.to) === preparedBareOf(error.from);
}
