/** Joins an account's log to the machines of its sessions, and takes the events that a host has for the log. Spec:
 *  DESIGN D18, D21, D22, D33. Not here: the rules (../inbox/), when an event is a step of its own (advance.ts).
 *  @module */
import { acceptAgain, acceptMessage, acceptStanza, takeArchived } from '../inbox/accept.ts';
import type { RangeSet } from '../inbox/range-set.ts';
import { acknowledgeCopy, confirmCopy, endLogin, noteSignOfLife, removeFetched, trust } from '../inbox/receipts.ts';
import { closeReader, expireReader, loseCopy, loseLine } from '../inbox/sessions.ts';
import { beginFetching, noteSessionChanged, returnCopy } from '../inbox/sessions.ts';
import { settle } from '../inbox/settle.ts';
import type { Copy, Entry, Inbox, InboxTimer, Reader, ReaderTimer, Save, Session } from '../inbox/state.ts';
import { expireInbox, hasten, loseText, takeSaved, takeTexts } from '../inbox/storage.ts';
import { pump } from '../inbox/writer.ts';
import type { Reach } from '../whether.ts';
import type { Session as BoundSession } from './contract.ts';

export type LogEvent =
  /** `acceptMessage` and `acceptAgain` answer whether they have taken the stanza. */
  | { readonly type: 'message.accepted'; readonly entry: Entry; readonly reach: Reach<Session> }
  | { readonly type: 'stanza.repeated'; readonly entry: Entry; readonly reader: Reader; readonly position: number }
  /** Presence, an iq, or another finished stanza for one session. */
  | { readonly type: 'stanza.accepted'; readonly entry: Entry; readonly reader: Reader }
  | { readonly type: 'archive.answered'; readonly entry: Entry; readonly isArchived: boolean }
  /** The receipt of a written copy. `copy.confirmed` is only the kernel's. */
  | { readonly type: 'copy.acknowledged' | 'copy.confirmed' | 'copy.lost' | 'copy.returned'; readonly copy: Copy }
  | { readonly type: 'read.answered'; readonly positions: RangeSet; readonly found: readonly Entry[] | undefined }
  | { readonly type: 'save.answered'; readonly save: Save; readonly isDone: boolean }
  | { readonly type: 'save.wanted' }
  /** These have expired, or were removed. */
  | { readonly type: 'texts.lost'; readonly positions: Iterable<number> }
  | { readonly type: 'timer.expired'; readonly timer: InboxTimer | ReaderTimer; readonly reader?: Reader | undefined }
  /** A sign of life. */
  | { readonly type: 'element.received'; readonly reader: Reader }
  /** `fetch.requested` answers with the positions that the client sees (XEP-0013). */
  | { readonly type: 'fetch.requested'; readonly reader: Reader }
  | { readonly type: 'fetch.removed'; readonly reader: Reader; readonly positions: Iterable<number> }
  /** A session may take more, or its line has ended. */
  | { readonly type: 'log.unblocked' };

export function takeLogEvent(log: Inbox, event: LogEvent): boolean | RangeSet | void {
  switch (event.type) {
    case 'message.accepted':
      return acceptMessage(log, event.entry, event.reach);
    case 'stanza.repeated':
      return acceptAgain(event.reader, event.position, event.entry);
    case 'stanza.accepted':
      return acceptStanza(event.reader, event.entry);
    case 'archive.answered':
      return takeArchived(log, event.entry, event.isArchived);
    case 'copy.acknowledged':
      return acknowledgeCopy(event.copy);
    case 'copy.confirmed':
      return confirmCopy(event.copy);
    case 'copy.lost':
      return loseCopy(event.copy);
    case 'copy.returned':
      return returnCopy(event.copy);
    case 'read.answered':
      return takeTexts(log, event.positions, event.found);
    case 'save.answered':
      return takeSaved(log, event.save, event.isDone);
    case 'save.wanted':
      return hasten(log, { type: event.type });
    case 'texts.lost':
      for (const position of event.positions) loseText(log, position);
      return;
    case 'timer.expired':
      if (event.reader === undefined) return expireInbox(log, event.timer as InboxTimer);
      return expireReader(event.reader, event.timer as ReaderTimer);
    case 'element.received':
      return noteSignOfLife(event.reader);
    case 'fetch.requested':
      return beginFetching(event.reader);
    case 'fetch.removed':
      return removeFetched(event.reader, event.positions);
    case 'log.unblocked':
      return;
  }
}

/** Writes the presence and iq that wait for a session whose route has begun to drain. */
export function flush(reader: Reader): void {
  noteSessionChanged(reader);
  pump(reader);
}

/** Tells a log what has changed in its sessions, and has it write all that is due. Each step ends with this. */
export function settleLog(log: Inbox): void {
  for (const reader of log.readers) {
    const session = reader.session as BoundSession;
    const { presence, route, isStalled, followed } = session;
    if (followed?.presence !== presence || followed.route !== route || followed.isStalled !== isStalled) {
      session.followed = { presence, route, isStalled };
      noteSessionChanged(reader);
    }
    const end = reader.state.hasTag('ended') ? session.lineEnd : undefined;
    if (end === undefined || (!session.isClosed && (end === 'orderly' || session.acknowledges))) continue;
    if (end === 'orderly') trust(reader);
    // A client that has spoken hears its messages, so only a silent end of its line takes them back.
    else if (end === 'reset' && reader.isListening) endLogin(reader);
    // What a dead line has taken is older than what its session gives back, so it is opened before the route closes.
    (session.isClosed ? closeReader : loseLine)(reader, end === 'silence');
  }
  settle(log);
}
