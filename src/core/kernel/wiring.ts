/** How the modules of the core reach each other without importing each other. Not here: who is wired to whom
 *  (server.ts). @module */
import type { Element } from 'ltx';
import type { PushNote } from './notes.ts';
import type { Observer } from './observer.ts';
import type { StreamEvent } from '../../../machines/streams/stream.ts';
import type { BareJid, StreamErrorCondition } from '../../../machines/vocabulary.ts';
import type { TimerEvent } from '../../../machines/engine/step.ts';
import type { PassedPresence, Question } from './feature.ts';
import type { Account, Resource, Stream } from '../state/resources.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Input, StreamId } from '../input.ts';
import type { Notice, Parcel } from '../state/parcel.ts';
import type { Task } from '../store/task.ts';

/** Whom a change of the filter can concern. */
export interface Concerned {
  /** The only contact; all of them where it is left out. */
  readonly contact?: BareJid | undefined;
  /** Addresses that lists mention: occupants of a room of which the user hears, among others. */
  readonly mentioned?: readonly string[];
}

/** What modules call in those that build on them. It is put together in server.ts, so that no two import each other. */
export interface Wiring {
  /** Adds an observer, and returns the function that removes it. */
  observe(observer: Observer): () => void;
  /** False when the event means nothing in the stream's state.
   *  @param schedule is given what carries out the effects, if they are not due at once */
  stream(stream: Stream, event: StreamEvent | TimerEvent, schedule?: (perform: () => void) => void): boolean;
  /** The stanza at hand is done with: the next one of the stream may be processed. */
  whenIdle(stream: Stream): void;
  /** Changes what the filter depends on, and tells those for whom that makes a difference
   *  (presence/privacy-change.ts). */
  changePrivacy(account: Account, change: () => void, concerned: Concerned): void;
  /** Ends all that there is in memory of an account that is no more (sessions/expel.ts). */
  expel(account: BareJid): void;
  /** Takes a stanza for an address of the accounts' domain. */
  arrive(stanza: Element, to: Jid): Task | undefined;
  /** Takes presence that may be the answer of a room (host/events.ts). */
  hearPresence(to: Jid, presence: Element, deliver: () => void): void;
  /** Forgets the recipients of directed presence that have parted, as far as that is due (presence/directed.ts). */
  forgetParted(resource: Resource): void;
  /** Routes a stanza to any address (destination.ts). */
  deliver(stanza: Element, to: Jid): void;
  /** Asks the limit on strangers about a request to an account; undefined where the limit doesn't apply. */
  admitRequest(iq: Element, from: Jid, to: Jid): Task<boolean> | undefined;
  /** Sends a stanza of the server's own (routing/submit.ts). */
  submit(stanza: Element): void;
  /** Asks somebody in the server's name, or an account's (routing/questions.ts). */
  request(question: Question, answered: (result: Element | undefined, error?: Element) => void): void;
  /** Takes a stanza for an address of a domain that is not of this server. */
  transmit(stanza: Element, from: Jid, to: Jid): Task | undefined;
  /** Ends the links, and the streams of other servers and components. */
  closeLinks(): void;
}

/** Whom a message is for. */
export interface Addressees {
  /** The sessions that are sent it, or a copy of it. */
  readonly routes: readonly Resource[];
  /** It is for the user, and not only for these sessions. */
  readonly isForAll: boolean;
  /** The sessions that get a copy of a message which is stored. */
  readonly copies?: readonly Resource[];
  /** No session takes it, and it is not stored yet. */
  readonly isHeld?: boolean;
}

/** What the core tells push notifications (features/push/notifier.ts). */
export interface Push {
  /** Whether an account may have a registration; false only if it is known to have none. */
  mayHave(account: BareJid): boolean;
  /** Gives a function the names of an account's registered devices; undefined when the store has failed. */
  devicesOf(account: BareJid, use: (devices: readonly string[] | undefined) => void): void;
  /** Wakes devices for a group that they are not in; a crash doesn't lose that. */
  wake(account: BareJid, devices: readonly string[], message: Element): void;
  /** A session has begun. */
  bound(resource: Resource): void;
  /** A detached session with push has come from another home. */
  restored(resource: Resource, isOverflowed: boolean): void;
  /** The former core has ended a device's session, or has not got a notification through to it. */
  recovered(account: BareJid, note: PushNote): void;
  /** A message is about to be sent, or has been stored; absent devices are notified.
   *  @returns what the sessions that get it are to track; undefined when it causes no notification */
  reached(account: BareJid, message: Element, addressees: Addressees): Notice | undefined;
  /** A copy of a message is held back, perhaps for long; no notification waits for that.
   *  @returns to be called when the copy has been decided about */
  held(message: Element, copy: Element, to: Jid): () => void;
  /** A message is about to be decided about again; without its notice it causes no notification. */
  repeated(message: Element, notice: Notice | undefined): void;
  /** Messages for a client that doesn't acknowledge turn out not to have left the process. */
  returned(resource: Resource, parcels: readonly Parcel[]): void;
  /** Forgets the registrations of one device of an account. */
  forgetDevice(account: BareJid, device: string): Task;
  /** Forgets the registrations of an account, but for those that one session has made. */
  revoke(account: BareJid, spared: Resource | undefined): void;
}

/** What the core tells the checks of other domains (federation/beliefs/reconciler.ts). */
export interface Reconciliation {
  /** An account or a room has to do with an address, which may be of another domain. */
  watch(owner: BareJid, other: Jid): void;
  /** The same for all contacts of an account. */
  watchContacts(account: Account): void;
  /** An account or a room has no session any more. */
  unwatch(owner: BareJid): void;
  /** The server of an account's contact is about to say which of its resources are available. */
  expectPresence(account: BareJid, contact: Jid): void;
  /** Presence has arrived for an account.
   *  @returns whether it belongs to a check, and is not for the clients */
  hear(presence: Element, from: Jid, to: Jid): boolean;
  /** Takes a stanza for a room, if it belongs to a check. */
  takeForRoom(stanza: Element, from: Jid, to: Jid): boolean;
  /** Asks a room whether a session is still in it, or whether it exists. */
  checkRoom(resource: Resource, room: BareJid, question: 'ping' | 'lookup'): void;
  /** Takes an iq for a session, if it belongs to a check. */
  takeIq(iq: Element, from: Jid, to: Jid): boolean;
  /** Stanzas to or from a domain may have been lost; without one, those of any. */
  noteLost(domain?: string): void;
  /** The outage of a domain is over. */
  noteBack(domain: string): void;
  /** Stanzas can go to a domain. */
  noteConnected(domain: string): void;
  /** The operator has blocked domains: what users believe about them ends at once. */
  noteBlocked(): void;
  /** The operator has unblocked a domain. */
  noteUnblocked(domain: string): void;
  /** Sessions and rooms have come from a former core. */
  noteRestored(): void;
}

/** What the core tells components with privileges (features/privileges/reports.ts). */
export interface PrivilegeReports {
  /** A component has connected; without a stream, it has left. */
  attach(domain: string, stream: StreamId | undefined): void;
  /** Reports the available sessions of this home to a component. */
  showSessions(domain: string): void;
  notePresence(presence: PassedPresence): void;
  /** An available session has ended with a former core. */
  noteLost(session: string): void;
  /** An item of a roster has changed. */
  noteRoster(account: Account, item: () => Element): void;
  /** Writes a report to the component in its `to`. Only the first home can. */
  write(stanza: Element): void;
}

/** A stream whose other end is no client. */
export interface PeerStream {
  take(input: Extract<Input, { stream: StreamId }>): void;
  /** Asks the other end for a sign of life, where it answers over this very stream. */
  ask(): void;
  /** Ends a stream that the other end has opened, and still takes what is on its way. */
  dismiss?(condition: StreamErrorCondition): void;
}
