/** The rows of an account's stored messages, in memory. Not here: the requests for them (memory-offline.ts,
 *  memory-inbox.ts). @module */
import type { LedgerRecord } from '../../../machines/inbox/needs.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { OfflineMessage } from '../../core/store/store.ts';
import type { Archives, Kept } from './memory-archive.ts';
import type { Rooms } from './memory-rooms.ts';
import type { Text, Texts } from './memory-texts.ts';

/** A message that waits; where an archive has it too, its text is there.
 *  @internal */
export interface Waiting extends Omit<OfflineMessage, 'archived' | 'aside'> {
  readonly isAside?: boolean;
  readonly kept?: Kept | undefined;
  readonly isExempt?: true | undefined;
  readonly room?: BareJid | undefined;
  readonly shared?: Text;
  readonly asideAt?: number | undefined;
  /** The archive has its position. The row is there only while that is open, to be counted and to outlive an expiry. */
  readonly isLogged?: true;
}

/** What an account has for its stored messages.
 *  @internal */
export interface Queue {
  readonly jid: BareJid;
  readonly texts: Texts;
  offlineSequence: number;
  offline: Waiting[];
  /** How many of them are set aside. */
  aside: number;
  /** How many of the others don't count against the limit. */
  exempt: number;
  privacy: string | null;
  ledger: LedgerRecord;
}

/** @internal */
export interface Queues {
  readonly accounts: ReadonlyMap<BareJid, Queue>;
  readonly rooms: Rooms;
  readonly archives: Archives;
  readonly texts: Texts;
}

/** @internal */
export const read = ({ kept, sequence, at, xml: own }: Waiting): OfflineMessage => {
  const message = { sequence, at, xml: own };
  if (kept === undefined) return message;
  const { id: archived, xml, formerId, isExpired } = kept;
  return { ...message, xml, ...(!isExpired && { archived, ...(formerId !== undefined && { formerId }) }) };
};

/** Removes the messages of an account that fail a test, and counts the others.
 *  @internal */
export function retain(account: Queue, stays: (message: Waiting) => boolean): void {
  account.offline = account.offline.filter((message) => {
    if (stays(message)) return true;
    if (message.shared !== undefined) account.texts.release(account.jid, message.shared);
    return false;
  });
  account.aside = account.offline.filter(({ isAside }) => isAside).length;
  account.exempt = account.offline.filter(({ isAside, isExempt }) => isExempt && !isAside).length;
}
