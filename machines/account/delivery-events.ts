/** What a host tells an account of its sockets, filters, store and receipts, and the rule that takes each event. An
 *  event is plain data, and goes to one subject: the account, a session, a message or a copy. Spec: DESIGN D18, D21.
 *  Not here: when an event is a step of its own, and the events of a session's client (advance.ts). @module */
import { settleCopy } from '../messages/routing/copies.ts';
import { advanceLogin } from '../messages/sessions/early.ts';
import { advanceEntry } from '../messages/routing/entries.ts';
import type { Parcel } from '../messages/entry.ts';
import { put, schedule, scheduleAllPostponed, takeHeld } from '../messages/order/held.ts';
import type { Account, Copy, Entry, Host, Removal, Session, StoredCopy } from '../messages/host.ts';
import { releasePage } from '../messages/offline/pages.ts';
import { awaitStored, settleStored, takeReceipt } from '../messages/offline/removals.ts';
import { beginFetching, onFilterWidened, reroutePending } from '../messages/sessions/sessions.ts';
import * as socket from '../messages/sessions/socket.ts';
import { advanceDelivery, beginWait, offerStored } from '../messages/stored.ts';
import { nextSlice, runDueWork } from '../messages/order/turns.ts';
import { setAsidePostponed } from '../messages/order/storing.ts';
import type { AccountHost, BoundSession } from './lifecycle.ts';
import { takeLogEvent } from './log.ts';

/** No lifecycle takes these events, so their host needs no table. */
export type DeliveryHost = Omit<AccountHost, 'table'>;

export type SessionDeliveryEvent =
  /** The socket takes no more, or takes more again. */
  | { readonly type: 'socket.congested' | 'socket.drained' }
  /** The window of a client with acknowledgements takes no more. `socket.drained` opens it again. */
  | { readonly type: 'window.filled' }
  /** The client doesn't take the oldest unconfirmed message. */
  | { readonly type: 'socket.blocked' }
  /** The next message is not overdue after all: the client has sent a stanza, or the connection is gone. */
  | { readonly type: 'socket.exempted' }
  /** The messages in the socket have left the process, up to a number. */
  | { readonly type: 'socket.confirmed'; readonly upTo: number }
  /** The rest never will. */
  | { readonly type: 'socket.lost' }
  /** The host has a stanza for the session, which keeps its place behind those that are held. */
  | { readonly type: 'stanza.due'; readonly parcel: Parcel }
  /** The host would ask for an acknowledgement only after a delay. */
  | { readonly type: 'ack.delayed' }
  /** The client fetches the stored messages itself (XEP-0013). */
  | { readonly type: 'fetch.requested' }
  /** The session's filter may deny what is queued for it, or may admit the stored messages that it has withheld. */
  | { readonly type: 'filter.narrowed' | 'filter.widened' }
  /** Messages were stored late, and the session may have read the store already. */
  | { readonly type: 'messages.stored' }
  /** The answers to `writeStored` and `awaitReceipt`. */
  | { readonly type: 'stored.settled'; readonly copy: StoredCopy; readonly isReceived: boolean }
  | { readonly type: 'page.settled'; readonly removal: Removal; readonly isReceived: boolean }
  /** The client has read a page of stored messages, although its count doesn't cover it. */
  | { readonly type: 'page.read' }
  /** The process that had the session is gone, with all that was on its way to the client. */
  | { readonly type: 'session.crashed' };

export function takeSessionEvent(host: DeliveryHost, session: BoundSession, event: SessionDeliveryEvent): void {
  const { reader } = session;
  switch (event.type) {
    case 'socket.confirmed':
      return socket.confirm(host, session, event.upTo);
    case 'socket.congested':
      return socket.congest(host, session);
    case 'window.filled':
      return advanceDelivery(host, session, { type: 'socket.congested' });
    case 'socket.drained':
      return socket.noteDrained(host, session);
    case 'socket.blocked':
      return socket.noteBlocked(host, session);
    case 'socket.exempted':
      return socket.exemptNext(host, session);
    case 'socket.lost':
      return socket.loseUnconfirmed(host, session);
    case 'stanza.due':
      return put(host, session, event.parcel);
    case 'ack.delayed':
      return advanceDelivery(host, session, { type: event.type });
    case 'fetch.requested':
      return reader ? void takeLogEvent(reader.inbox, { type: event.type, reader }) : beginFetching(host, session);
    case 'filter.narrowed': {
      if (reader !== undefined) takeLogEvent(reader.inbox, { type: 'filter.changed', reader });
      const admits = host.ports.screen(session);
      return loseHeld(host, session, (parcel) => !admits(parcel));
    }
    case 'filter.widened':
      return onFilterWidened(host, session);
    case 'messages.stored':
      return offerStored(host, session);
    case 'stored.settled':
      return settleStored(host, session, event.copy, event.isReceived);
    case 'page.settled':
      return takeReceipt(host, session, event.removal, event.isReceived);
    case 'page.read':
      return releasePage(host, session);
    case 'session.crashed':
      host.ports.createPerformer(session, undefined).releaseQueue();
      loseHeld(host, session, () => true);
      return void advanceLogin(host, session, { type: 'session.ended' });
    default:
      return event satisfies never;
  }
}

function loseHeld(host: Host, session: Session, isLost: (parcel: Parcel) => boolean): void {
  for (const { receipt } of takeHeld(host, session, isLost)) receipt?.(false);
  scheduleAllPostponed(host, session.account);
}

export type AccountDeliveryEvent =
  /** Earlier events have left work due. */
  | { readonly type: 'turn.due' }
  /** The answer to `awaitSlice`. */
  | { readonly type: 'slice.due' }
  /** What the backlog has waited for is over, such as the processing of a presence. */
  | { readonly type: 'backlog.unblocked' }
  /** Other sessions may be chosen now for what nobody has received. */
  | { readonly type: 'sessions.changed' }
  /** The host stops or moves, so no message may wait in its memory to be set aside. */
  | { readonly type: 'host.leaving' }
  /** The host has restored all saved sessions and messages, so delivery may go on. */
  | { readonly type: 'recovery.ended' };

export function takeAccountEvent(host: Host, account: Account, event: AccountDeliveryEvent): void {
  switch (event.type) {
    case 'turn.due':
      return runDueWork(host, account);
    case 'slice.due':
      return nextSlice(host, account);
    case 'backlog.unblocked':
      return schedule(host, account);
    case 'sessions.changed':
      return reroutePending(host, account);
    case 'host.leaving':
      return setAsidePostponed(host, account);
    case 'recovery.ended':
      for (const session of account.resources.values()) {
        awaitStored(host, session);
        beginWait(host, session);
      }
      schedule(host, account);
      return runDueWork(host, account);
    default:
      return event satisfies never;
  }
}

/** What the host has done with a message, or what the store has answered. */
export interface MessageEvent {
  readonly type: 'store.asked' | 'store.confirmed' | 'store.refused' | 'message.refused' | 'copy.lost';
}

export const takeMessageEvent = (host: Host, entry: Entry, event: MessageEvent): void =>
  void advanceEntry(host, entry, event);

export type CopyEvent =
  /** The host writes an error straight to the session that has caused it, without a decision. */
  | { readonly type: 'error.written' }
  /** The copy's receipt. For one in a socket it only says that the copy is written. */
  | { readonly type: 'copy.settled'; readonly isReceived: boolean };

export function takeCopyEvent(host: Host, copy: Copy, event: CopyEvent): void {
  if (event.type === 'error.written') return void advanceEntry(host, copy.entry, { type: 'copy.sent' }, copy);
  const { isReceived } = event;
  return copy.sequence === undefined ? settleCopy(host, copy, isReceived) : socket.noteWritten(host, copy);
}
