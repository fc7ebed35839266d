/** Where the machines stand and what waits, for whoever begins to watch later than they began. Not here: what happens
 *  from then on (observers.ts). @module */
import { copiesOf, isUnsent } from '../../../machines/inbox/copies.ts';
import { RangeSet } from '../../../machines/inbox/range-set.ts';
import type { Ranges } from '../../../machines/inbox/ranges.ts';
import type { Copy, Inbox } from '../../../machines/inbox/state.ts';
import { owingRooms } from '../../../machines/resource/record.ts';
import type { FullJid } from '../../../machines/vocabulary.ts';
import type { StreamId } from '../input.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Place } from '../kernel/observer.ts';
import { MessageEntry, sessionOf } from '../messages/log/entry.ts';
import type { Account, Resource, Stream } from '../state/resources.ts';

/** One client's stream as it stands. */
export interface Standing {
  readonly stream: StreamId;
  /** Once a resource is bound. */
  readonly jid: FullJid | undefined;
  /** The states of its machines, by the machines' names. */
  readonly states: Readonly<Record<string, unknown>>;
  /** When the stream was opened, in milliseconds since the epoch, where that is known. */
  readonly openedAt?: number;
  /** The priority of the session's presence, or the negative one by which it has opted out; left out if it is 0. */
  readonly priority?: number;
}

/** A message that an account is owed. */
export interface InboxMessage {
  readonly position: number;
  /** When it was accepted, in milliseconds since the epoch. */
  readonly at: number;
  readonly from: string;
  readonly id: string | undefined;
  /** Those neither received nor lost. `isWritten`: it is in the socket of a client that doesn't acknowledge. */
  readonly copies: readonly { readonly session: FullJid; readonly isDetached: boolean; readonly isWritten: boolean }[];
}

/** Where the ledger of an account stands, and what it says. */
export interface LedgerPlace extends Place {
  /** How many messages are in memory, without those that were read from the store. */
  readonly size: number;
  /** How many of these no client has, not even in its socket. */
  readonly undelivered: number;
  /** The positions of the other messages that no client has received. */
  readonly stored: Ranges;
  /** How many messages only clients without presence have received. */
  readonly aside: number;
}

/** Where the machine of one message in memory stands. Its steps are not reported, since a ledger advances ranges. */
export interface MessagePlace extends Place {
  readonly account: string;
  readonly message: InboxMessage;
}

export const isLedgerPlace = (place: Place): place is LedgerPlace => place.machine === 'ledger' && 'stored' in place;
export const isMessagePlace = (place: Place): place is MessagePlace =>
  place.machine === 'message' && 'message' in place;

/** Whether a machine is one of an account's inbox. */
export const isOfInbox = (machine: string): boolean =>
  machine === 'ledger' || machine === 'texts' || machine === 'message';

/** A core lists its inboxes first, so the other machines, which are many, are not read. */
export function* inboxPlacesOf(places: Iterable<Place>): Generator<Place> {
  for (const place of places) {
    if (!isOfInbox(place.machine)) return;
    yield place;
  }
}

/** So many machines of one account, session or room are told of: whoever watches shows no more of one of them. */
const most = 32;

/** The priority that is in force for a session: that of its presence, or the negative one by which it has opted out
 *  (RFC 6121 §4.7.2.3). It is 0 otherwise. */
export const priorityOf = ({ isAvailable, hasOptedOut, priority }: Resource): number =>
  isAvailable || hasOptedOut ? priority : 0;

/** Where one stream stands. */
export function standingOf({ id, state, resource, openedAt }: Stream): Standing {
  const { jid, session, presence, roster, route, delivery, outbox, socket, reader, login } = resource ?? {};
  const ofResource = {
    session: session?.value, presence: presence?.value, roster: roster?.value, route: route?.value,
    delivery: delivery?.value, ...(outbox !== undefined && { acknowledged: outbox.state.value }),
    ...(reader !== undefined && { reader: reader.state.value }),
    ...(login !== undefined && !login.hasTag('complete') && { login: login.value }),
    ...(socket !== undefined && !socket.stall.hasTag('reading') && { stall: socket.stall.value }),
  };
  const states = { stream: state.value, ...(resource !== undefined && ofResource) };
  const priority = resource === undefined ? 0 : priorityOf(resource);
  return { stream: id, jid, states, ...(openedAt !== undefined && { openedAt }), ...(priority !== 0 && { priority }) };
}

/** Where the machines stand of which a session, an account or a room has one for each peer, and those of other servers.
 *  The inboxes that are not at rest come first, so that a caller who wants only them can stop early. */
export function* placesOf(kernel: Kernel, links: () => Iterable<Place>): Generator<Place> {
  for (const { jid, log } of kernel.accounts.values()) if (log && !isAtRest(log)) yield* placesOfInbox(jid, log);
  yield* links();
  for (const service of kernel.services.values()) yield* service.places?.(most) ?? [];
  for (const resource of awaitingRooms(kernel)) {
    const { jid, visits } = resource;
    for (const room of firstOf(owingRooms(resource)))
      yield { machine: 'visit', of: `${jid} ${room}`, state: visits?.get(room)?.state.value, waiting: 0 };
  }
  for (const account of kernel.accounts.values()) yield* placesOfAccount(account);
}

/** The sessions, closed ones included, to whose full JID a room owes a goodbye. */
export function* awaitingRooms({ accounts, former }: Kernel): Generator<Resource> {
  for (const { resources } of [...accounts.values(), { resources: former }])
    for (const resource of resources.values()) if (owingRooms(resource).length > 0) yield resource;
}

const isAtRest = ({ entries, needs, ledger, texts }: Inbox): boolean =>
  entries.size + needs.open.size + needs.aside.size === 0 && ledger.hasTag('saved') && texts.hasTag('idle');

function* placesOfInbox(account: string, log: Inbox): Generator<Place | LedgerPlace | MessagePlace> {
  const { needs, ledger, texts } = log;
  const entries = [...log.entries.values()].filter((each) => each instanceof MessageEntry).filter(isLive);
  const stored = new RangeSet(needs.open.ranges);
  for (const { position, isStorable } of entries) if (isStorable) stored.delete(position);
  const sizes = { size: entries.length, undelivered: entries.filter(({ fate }) => fate === undefined).length };
  const sets = { stored: stored.ranges, aside: needs.aside.size };
  yield { machine: 'ledger', of: account, state: ledger.value, waiting: 0, ...sizes, ...sets };
  yield { machine: 'texts', of: account, state: texts.value, waiting: 0 };
  for (const { position, at, about, senders, copies: given, isReceived } of firstOf(entries)) {
    const copies = given.filter(({ stage }) => stage !== 'confirmed').map((copy) => {
      const { jid, isDetached, acknowledges } = sessionOf(copy);
      return { session: jid, isDetached, isWritten: copy.stage === 'sent' && !acknowledges };
    });
    const message = { position, at, from: about?.from ?? senders[0] ?? '', id: about?.id, copies };
    const state = needs.isAside(position) ? 'aside' : isReceived && !needs.isOpen(position) ? 'received' : 'open';
    yield { machine: 'message', of: `${account} ${position}`, state, waiting: 0, account, message };
  }
}

const isLive = ({ fate }: MessageEntry): boolean => fate !== 'stored';

function* placesOfAccount({ jid, roster, resources }: Account): Generator<Place> {
  for (const { jid: full, directed } of resources.values()) {
    for (const [peer, { value }] of firstOf(directed ?? [])) yield { machine: 'directed-presence', of: `${full} ${peer}`, state: value, waiting: 0 };
  }
  for (const [contact, { subscription }] of firstOf(roster?.records ?? [])) yield { machine: 'subscription', of: `${jid} ${contact}`, state: subscription, waiting: 0 };
}

function* firstOf<T>(items: Iterable<T>): Generator<T> {
  let left = most;
  for (const item of items) {
    if (left === 0) return;
    left -= 1;
    yield item;
  }
}

/** Those for whom something waits: stanzas behind one that waits for the store, for a link that is not up, for a room to
 *  be written down, for what is stored to go out first, or for a client to acknowledge them, to come back or to be looked at. */
export function* waitingIn(kernel: Kernel, links: () => Iterable<Place>): Generator<Place> {
  for (const { id, state, queue, resource } of kernel.streams.values()) {
    const waiting = queue.length + (resource === undefined ? 0 : heldFor(resource));
    if (waiting > 0) yield { machine: 'stream', of: id, state: state.value, waiting };
  }
  for (const { resources } of kernel.accounts.values()) {
    for (const { jid, outbox, deferred } of resources.values()) {
      const waiting = (outbox === undefined ? 0 : outbox.written.length + outbox.waiting.length) + (deferred?.size ?? 0);
      if (waiting > 0) yield { machine: 'acknowledged', of: jid, state: outbox?.state.value ?? 'off', waiting };
    }
  }
  for (const place of links()) if (place.waiting > 0) yield place;
  for (const service of kernel.services.values()) for (const place of service.places?.(0) ?? []) if (place.waiting > 0) yield place;
}

/** How many stanzas wait for a resource in its log, or for its first presence. What its list hides is not due, and
 *  what the archive is taking counts as a request. */
export function heldFor({ reader, awaited }: Resource): number {
  const isDue = (copy: Copy): boolean =>
    isUnsent(copy) && (copy.stage === 'queued' || (copy.entry.isBlocked && copy.entry.text !== 'archiving'));
  const unsent = reader === undefined || reader.unsentSize === 0 ? 0 : copiesOf(reader).filter(isDue).length;
  return (awaited?.presence.length ?? 0) + unsent;
}
