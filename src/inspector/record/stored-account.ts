/** Compares the messages that were recorded as stored with what the store has now. The core doesn't report every way in
 *  which a message leaves the store, and a recorder knows none from before its start. Not here: who asks
 *  (store-view.ts, src/server/monitoring/stored-messages.ts). @module */
import { parse } from 'ltx';
import type { BareJid, MessageType } from '../../../machines/vocabulary.ts';
import { isDisabledMark, readDisabled } from '../../core/accounts/disabled.ts';
import type { CoreConfig } from '../../core/config/config.ts';
import type { MessageName } from '../../core/kernel/observer.ts';
import type { Store } from '../../core/store/store.ts';
import { clipped, preparedBareOf, type StoredState } from './message-entry.ts';

export type StoreConfig = Pick<CoreConfig, 'domain' | 'archiveOnly'>;

/** A message in the store, without its text. */
export interface StoredMessage extends MessageName {
  readonly sequence: number;
  readonly at: number;
  /** A client without presence has received it. */
  readonly isAside: boolean;
}

export interface StoredAccount {
  /** The oldest messages, and whether there are others. */
  readonly messages: readonly StoredMessage[];
  readonly hasMore: boolean;
  /** The states of a message that the store has, and of one that it lacks. */
  readonly ifPresent: StoredState;
  readonly ifAbsent: StoredState;
}

/** What is compared of a recorded message. */
interface Recorded {
  readonly at: number;
  readonly id: string | undefined;
  readonly from: string | undefined;
}

/** @param maxBytes how many characters of its messages are read
 *  @throws (rejects) when the store fails */
export async function readStoredAccount(
  store: Store,
  { archiveOnly = [] }: StoreConfig,
  account: BareJid,
  maxBytes: number,
): Promise<StoredAccount> {
  const [page, mark, { exists }] = await Promise.all([
    store.perform({ op: 'offline.read', account, maxBytes }),
    store.perform(readDisabled(account)),
    store.perform({ op: 'account.read', account }),
  ]);
  const messages = page.messages.map(({ sequence, at, xml, aside }) => {
    const { from, to = '', id, type = 'normal' } = parse(xml).attrs;
    const name = { type: type as MessageType, id, from, to: preparedBareOf(to) === account ? to : account };
    return { ...name, sequence, at, isAside: aside !== undefined };
  });
  return {
    messages,
    hasMore: page.more,
    ifPresent: isDisabledMark(mark) ? 'account-disabled' : 'waits',
    ifAbsent: !exists ? 'account-removed' : archiveOnly.includes(account) ? 'only-archived' : 'left-store',
  };
}

/** A recorder clips ids and addresses, so only their beginnings are compared. */
const keyOf = ({ from = '', id = '' }: Omit<Recorded, 'at'>): string => `${clipped(from, 150)}\n${clipped(id, 150)}`;

/** @param recorded the account's messages that were recorded as stored before the store was read, the oldest first
 *  @returns their states in the same order, and the messages that only the store has */
export function compare({ messages, hasMore, ifPresent, ifAbsent }: StoredAccount, recorded: readonly Recorded[]) {
  const alike = Map.groupBy(messages, keyOf);
  const readUntil = hasMore ? (messages.at(-1)?.at ?? 0) : Infinity;
  // Of messages that look alike, the recorder has the newest, and the oldest leave the store first.
  const states = recorded
    .toReversed()
    .map((each) => (alike.get(keyOf(each))?.pop() !== undefined || each.at >= readUntil ? ifPresent : ifAbsent))
    .reverse();
  return { states, unrecorded: [...alike.values()].flat().sort((a, b) => a.sequence - b.sequence) };
}
