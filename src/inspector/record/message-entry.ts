/** What the inspector keeps of a message: names, reasons and times, and never its content. Not here: which messages
 *  are kept (fates.ts). @module */
import type { Decision, Fate, FollowUpEvent, MessageName } from '../../core/kernel/observer.ts';
import type { Wait } from '../../core/kernel/wait.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { detached } from '../../core/xml/detached.ts';

/** A follow-up and its time. */
export interface TimedEvent {
  readonly at: number;
  readonly event: FollowUpEvent;
}

interface Entry {
  /** Its number, which stays when a waiting message gets its fate. */
  readonly n: number;
  readonly at: number;
  readonly decision: Decision | undefined;
  followUps: readonly TimedEvent[];
}

/** A message that has its fate, or a refused IQ request. */
export interface FateEntry extends Entry {
  readonly fate: Fate;
  /** The fate of the error that has answered it. */
  error?: Fate;
  /** Of an IQ request, which has the type `normal` in `fate`. */
  readonly request?: { readonly type: string; readonly namespace: string | undefined };
  /** Its fate has turned out to be wrong, and another entry replaces it. */
  isWithdrawn?: true;
  /** It was stored for an account that is disabled. */
  isForDisabled?: true;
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

/** The bare JID of an address as it was written; a malformed one stays as it is. */
export const preparedBareOf = (address = ''): string => parseJid(address)?.bare ?? address;

/** Whether an error answers a message (RFC 6120 §8.3.1). Without an `id` only the server's own bounce is certain. */
export function isAnswerTo(error: Fate, { fate, error: earlier, request }: FateEntry): boolean {
  if (fate.id !== error.id || fate.type === 'error' || request !== undefined) return false;
  if (fate.id === undefined && (fate.fate !== 'bounced' || earlier !== undefined)) return false;
  return fate.from === error.to && preparedBareOf(fate.to) === preparedBareOf(error.from);
}
