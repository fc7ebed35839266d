/** The messages that have no fate yet, read from the places where they wait. Nothing is recorded for this, so it costs
 *  nothing until somebody asks, and can't be out of date. Not here: stored messages, which have their fate. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { admits } from '../../../machines/inbox/choice.ts';
import { isUnsent } from '../../../machines/inbox/copies.ts';
import type { Entry, Inbox } from '../../../machines/inbox/state.ts';
import { MessageEntry, ParcelEntry, sessionOf } from '../messages/log/entry.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { MessageName } from '../kernel/observer.ts';
import type { ShardRequest } from '../kernel/shard-request.ts';
import type { Wait, WaitingMessage } from '../kernel/wait.ts';
import { traitsOf } from '../messages/content.ts';
import { isArchivedError } from '../messages/reach.ts';
import { mayBeReturn } from '../messages/returned.ts';
import { messageNameOf } from '../messages/report.ts';
import type { Parcel } from '../state/parcel.ts';
import type { Account, Resource } from '../state/resources.ts';
import type { StoreRequest } from '../store/store.ts';
import { unpack } from '../xml/packed.ts';
import { sharingIn } from '../store/shared-operations.ts';

/** A request to the store, or to the node of a home. */
type Request = StoreRequest | { readonly op: 'home.ask'; readonly errand: ShardRequest };

/** All waiting messages of a core. Those come first that may wait for long, since a caller may stop early.
 *  @param federated those to and from other servers and components */
export function* waitingMessagesIn(kernel: Kernel, federated: Iterable<WaitingMessage>): Generator<WaitingMessage> {
  for (const resource of kernel.detached) yield* queuedFor(kernel, resource);
  yield* federated;
  for (const account of kernel.accounts.values()) if (account.log !== undefined) yield* unsentIn(account, account.log);
  for (const service of kernel.services.values()) yield* service.waitingMessages?.() ?? [];
  for (const request of kernel.pendingRequests()) yield* carriedBy(request);
  for (const { queue, resource } of kernel.streams.values()) {
    for (const input of queue) {
      if (resource === undefined || input.type !== 'stream.element' || input.element.name !== 'message') continue;
      const name = messageNameOf(input.element, resource.account.jid);
      yield { ...name, from: resource.jid, since: undefined, wait: { code: 'sender-queue' } };
    }
  }
  for (const { resources } of kernel.accounts.values()) {
    for (const resource of resources.values()) if (!kernel.detached.has(resource)) yield* queuedFor(kernel, resource);
  }
}

/** What is in the outbox of a session, or deferred for it. */
function* queuedFor(kernel: Kernel, resource: Resource): Generator<WaitingMessage> {
  const { jid: session, outbox, deferred, push, isDetached } = resource;
  if (outbox === undefined && deferred === undefined) return;
  const expiresAt = isDetached ? Math.min(outbox?.expiresAt ?? 0, push?.endsAt ?? Infinity) : 0;
  const waitOf = (parcel: Parcel, { type }: MessageName, code: 'acknowledgement' | 'inactive-client'): Wait => {
    if (outbox === undefined || !isDetached) return { code, session };
    const read = (): Element => parse(parcel.entry?.xml ?? parcel.xml);
    const to = type === 'error' ? entryOf(parcel)?.to : undefined;
    const isKept = to !== undefined && (isArchivedError(read(), to) || mayBeReturn(kernel, read(), to));
    const entry = entryOf(parcel);
    const isForUser = entry !== undefined && entry.address === undefined;
    const hasOthers = isForUser && resource.account.resources.size > 1;
    const isDropped = !isKept && !hasOthers && (entry?.traits ?? traitsOf(read())).isForTheMoment;
    const otherwise = isDropped ? 'dropped' : 'decided-again';
    return { code: 'resumption', session, detachedAt: outbox.detachedAt, expiresAt, otherwise, hasPush: !!push };
  };
  const queues = [
    [outbox?.written, 'acknowledgement'],
    [outbox?.waiting, 'acknowledgement'],
    [deferred?.values(), 'inactive-client'],
  ] as const;
  for (const [parcels = [], code] of queues) {
    for (const parcel of parcels) {
      const name = owedIn(parcel, resource);
      if (name) yield { ...name, since: entryOf(parcel)?.at, wait: waitOf(parcel, name, code) };
    }
  }
}

const entryOf = ({ entry }: Parcel) => entry as MessageEntry | undefined;

/** The message whose fate depends on a stanza for a session; undefined where there is none. */
function owedIn(parcel: Parcel, { account }: Resource): MessageName | undefined {
  const { xml, kind, receipt } = parcel;
  if (receipt === undefined || kind.name !== 'message') return undefined;
  const message = entryOf(parcel);
  if (message?.fate !== undefined) return undefined;
  if (message?.about !== undefined) {
    const { type, id, from } = message.about;
    return { type, id, from, to: message.to.full ?? message.to.bare };
  }
  // One of many copies has a receipt and no entry.
  return kind.isBroadcast ? messageNameOf(xml, account.jid) : undefined;
}

/** What is in an account's log, and in no queue of a session. One that the archive takes is listed there. */
function* unsentIn({ jid }: Account, log: Inbox): Generator<WaitingMessage> {
  for (const entry of log.entries.values()) {
    if (entry.text === 'archiving' || !entry.copies.every(isUnsent)) continue;
    if (entry instanceof MessageEntry && entry.fate === undefined)
      yield { ...messageNameOf(entry.xml, jid), since: entry.at, wait: waitIn(log, entry) };
    const [session] = entry.copies.map(sessionOf);
    const name = entry instanceof ParcelEntry && session !== undefined ? owedIn(entry.parcel, session) : undefined;
    if (name) yield { ...name, since: undefined, wait: waitIn(log, entry) };
  }
}

/** An entry waits for the sessions that have its copies, or else for one that may take it later. */
function waitIn({ chosen, eligible }: Inbox, entry: Entry): Wait {
  if (entry.isBlocked) return { code: 'earlier-message' };
  const readers = [...entry.copies.map((copy) => copy.reader), ...chosen, ...eligible];
  const reader = readers.find((each) => admits(each, entry));
  if (reader === undefined) return { code: 'store' };
  const { jid: session, account, isHeldBack, isCongested, isWaiting, login } = reader.session as Resource;
  if (login.hasTag('holdsBack')) return { code: 'first-presence', session, isLoggingIn: true };
  const coming = account.resources.values().find(({ awaited }) => awaited !== undefined);
  if (coming !== undefined) return { code: 'first-presence', session: coming.jid };
  if (isHeldBack) return { code: isCongested ? 'slow-reader' : 'stored-first', session };
  return isWaiting ? { code: 'offline-wait', session } : { code: 'store' };
}

/** The message that a pending request writes, or hands to another home. */
function* carriedBy(request: Request): Generator<WaitingMessage> {
  if (request.op === 'home.ask') {
    const { errand } = request;
    if (errand.type !== 'stanza.route' || errand.stanza[0] !== 'message') return;
    yield { ...messageNameOf(unpack(errand.stanza), errand.to), since: undefined, wait: { code: 'other-home' } };
  } else if (request.op === 'archive.append') {
    const entry = request.entries.at(-1);
    if (entry) yield { ...messageNameOf(entry.xml, entry.owner), since: entry.at, wait: { code: 'store' } };
  } else if (request.op === 'offline.append' && request.xml !== '') {
    yield { ...messageNameOf(request.xml, request.account), since: request.at, wait: { code: 'store' } };
  }
  const sharing = sharingIn(request);
  if (sharing === undefined) return;
  const name = messageNameOf(sharing.xml, '');
  for (const to of sharing.accounts) yield { ...name, to, since: sharing.at, wait: { code: 'store' } };
}
