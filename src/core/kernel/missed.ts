/** What the core tells the machines that know who has missed what, and asks of them. Not here: the answers
 *  (../missed). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { CoreConfig } from '../config.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Position, Unread } from '../state/parcel.ts';
import type { Account, Entry, Resource } from '../state/resources.ts';
import type { Task } from '../store/task.ts';
import type { MissedMessage } from './shard-request.ts';

/** Whether the application has asked to be told who has missed something. */
export const isReported = ({ config }: { readonly config: CoreConfig }): boolean => config.events?.missed === true;

export interface Missed {
  /** The messages of an account's inbox (missed/chats.ts). */
  readonly chats: {
    recover(account: BareJid, messages: readonly Element[]): Task<readonly (string | undefined)[]>;
    retracted(account: BareJid, conversation: string, position: Position): void;
    left(entry: Entry): void;
    unacknowledged(account: BareJid, device: string, messages: readonly Unread[], wake: () => void): void;
    acknowledged(account: BareJid, device: string, unread: Unread): void;
  };
  /** The messages of its groups (missed/group-messages.ts). */
  readonly groups: {
    take(missed: MissedMessage): Task;
    takeRemote(account: BareJid, message: Element): void;
    retracted(account: BareJid, room: BareJid, position: Position): void;
    removed(account: BareJid, room: BareJid): void;
  };
  /** What its user reads, enters and leaves (missed/positions.ts). */
  readonly positions: {
    sent(account: BareJid, message: Element, to: Jid): void;
    published(account: BareJid, node: string, item: string, xml: string | undefined): void;
    entering(session: Resource, room: BareJid): void;
    leaving(session: Resource, room: BareJid): boolean;
    hasAbandoned(session: Resource, room: BareJid): boolean;
  };
  /** What is kept of a message that counts as unread. */
  unreadOf(message: Element, account: BareJid): Unread | undefined;
  /** Whether the next core may have somebody to tell of a message that this one has stored. */
  isToldAfterCrash(account: BareJid): boolean;
  /** A client sends an iq elsewhere, which may ask a room for its messages (missed/followed.ts). */
  requesting(account: BareJid, iq: Element, to: Jid): void;
  /** No client is connected to get a message.
   *  @param entry undefined while the account is not in memory */
  miss(account: BareJid, message: Element, entry: Entry | undefined): void;
  /** A client has received stored messages. */
  receivedStored(account: Account): void;
  /** A session has begun. */
  bound(session: Resource): void;
  /** A session, or its connection, is about to give up the copies that it has. */
  losing(session: Resource): void;
  /** A session has left the routing table; its end is reported to the application. */
  ended(session: Resource): void;
  /** A former core had no receipt for a group's message. */
  recoverGroup(account: BareJid, room: string): Task;
  /** Gives a function the number of an account's unread messages; undefined when the store has failed. */
  withCount(account: BareJid, use: (count: number | undefined) => void): void;
  /** An account has been removed. */
  forget(account: BareJid): void;
}
