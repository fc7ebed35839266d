/** The part of an account's log that is in memory, on its way to the next home with its detached sessions. The store
 *  has the ledger, and whatever it has appended since. Spec: XEP-0198 §5, DESIGN D33. Not here: the sessions' outboxes
 *  (moved-session.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { addCopy, setStage } from '../../../machines/inbox/copies.ts';
import type { LedgerRecord } from '../../../machines/inbox/needs.ts';
import { RangeSet } from '../../../machines/inbox/range-set.ts';
import { addReader, bindReader } from '../../../machines/inbox/sessions.ts';
import type { Copy, Entry, Inbox, Reader, Traits } from '../../../machines/inbox/state.ts';
import { advanceReader, noteUnsaved } from '../../../machines/inbox/steps.ts';
import { sendersOf } from '../../../machines/inbox/senders.ts';
import type { Ranges } from '../../../machines/inbox/ranges.ts';
import { eventOriginOf } from '../messages/log/arrival.ts';
import { awaitReceipt } from '../messages/log/copies.ts';
import { MessageEntry, ParcelEntry, sessionOf } from '../messages/log/entry.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { packJid, unpackJid } from '../kernel/moved.ts';
import { admitLost } from '../messages/admission.ts';
import { aboutOf } from '../messages/fate.ts';
import { kindOf, kinds } from '../stanzas/kind.ts';
import type { Parcel } from '../state/parcel.ts';
import type { Account, Resource } from '../state/resources.ts';
import { invariant } from '../support/invariant.ts';
import { packEvent, restoreEvent } from './moved-event.ts';
import type { MovedEvent } from './moved-event.ts';
import { packStanza } from './moved-stanzas.ts';
import type { MovedStanza, StanzaUnpacker } from './moved-stanzas.ts';

interface MovedCopy extends Pick<Copy, 'stage' | 'reason' | 'isCopied' | 'isSpare' | 'isFinal'> {
  readonly resourcepart: string;
  /** It was written before `<enabled/>`, so no outbox has it. */
  readonly isUncounted: boolean;
}

interface MovedMessage extends MovedEvent, Pick<MessageEntry, 'xml' | 'at' | 'address' | 'archived' | 'fate'> {
  readonly to: string;
  readonly traits: Traits;
  readonly isOpen: boolean;
  readonly isReceived: boolean;
  readonly isSaved: boolean;
  readonly isStamped: boolean;
}

type MovedEntry = { readonly position: number; readonly copies: readonly MovedCopy[] } & (
  { readonly message: MovedMessage } | { readonly stanza: MovedStanza }
);

interface MovedReader extends Pick<Reader, 'horizon' | 'since' | 'place'> {
  readonly resourcepart: string;
  readonly state: 'waiting' | 'reading' | 'fetching';
  readonly shown: Ranges;
}

export interface MovedLog {
  readonly head: number;
  readonly storedUpTo: number;
  /** The open messages of which clients that have opted out have carbons. The store's ledger lacks these receipts. */
  readonly had: LedgerRecord['had'];
  readonly readers: readonly MovedReader[];
  readonly entries: readonly MovedEntry[];
}

export function packLog(account: Account, log: Inbox): MovedLog {
  const readers = log.readers.filter(({ session }) => account.resources.get(session.resourcepart) === session);
  const packEntry = (entry: Entry): MovedEntry => {
    const copies = entry.copies.filter(({ reader }) => readers.includes(reader)).map(packCopy);
    const text =
      entry instanceof MessageEntry
        ? { message: packMessage(account, log, entry) }
        : { stanza: packStanza((entry as ParcelEntry).parcel) };
    return { position: entry.position, copies, ...text };
  };
  return {
    head: log.needs.head,
    storedUpTo: log.storedUpTo,
    had: [...log.needs.had].map(([name, positions]) => [name, positions.intersection(log.needs.open).ranges]),
    readers: readers.map(({ session: { resourcepart }, state, horizon, since, place, shown }) => {
      const value = state.hasTag('fetching') ? 'fetching' : state.hasTag('waiting') ? 'waiting' : 'reading';
      return { resourcepart, state: value, horizon, since, place, shown: shown.ranges };
    }),
    entries: [...log.entries.values()].sort((a, b) => a.position - b.position).map(packEntry),
  };
}

function packCopy(copy: Copy): MovedCopy {
  const { stage, reason, isCopied, isSpare, isFinal, reader } = copy;
  const isUncounted = reader.uncounted.includes(copy);
  return { resourcepart: reader.session.resourcepart, stage, reason, isCopied, isSpare, isFinal, isUncounted };
}

function packMessage(account: Account, { needs }: Inbox, entry: MessageEntry): MovedMessage {
  const { xml, at, address, archived, fate, traits, isReceived, position } = entry;
  const flags = {
    isOpen: needs.isOpen(position),
    isSaved: entry.text === 'safe',
    isStamped: entry.kind === kinds.stored,
  };
  const to = packJid(entry.to);
  return { xml, at, address, archived, fate, traits, isReceived, to, ...flags, ...packEvent(account, entry) };
}

/** Does all that can throw.
 *  @returns restores the log, once the sessions are the account's */
export function unpackLog(
  kernel: Kernel,
  account: Account,
  moved: MovedLog,
  { resources, stanzas }: { readonly resources: readonly Resource[]; readonly stanzas: StanzaUnpacker },
): () => void {
  const sessionNamed = (name: string): Resource => {
    const session = resources.find(({ resourcepart }) => resourcepart === name);
    invariant(session !== undefined, 'a log moves with its sessions');
    return session;
  };
  const entries = moved.entries.flatMap((each): (readonly [MovedEntry, Entry, readonly Resource[]])[] => {
    const sessions = each.copies.map(({ resourcepart }) => sessionNamed(resourcepart));
    if ('message' in each) return [[each, messageOf(kernel, each.message, resources), sessions] as const];
    return sessions.map((session) => [each, new ParcelEntry(stanzas.unpack(session, each.stanza)), sessions] as const);
  });
  const readers = moved.readers.map((each) => [each, sessionNamed(each.resourcepart)] as const);
  return () => {
    const log = account.log as Inbox;
    // A position that the store has given out meanwhile is not the saved message's any more.
    const isCurrent = log.needs.head === Math.floor(moved.head);
    if (isCurrent) [log.needs.head, log.storedUpTo] = [moved.head, moved.storedUpTo];
    for (const [name, ranges] of isCurrent ? moved.had : [])
      log.needs.had.set(name, log.needs.hadBy(name).union(new RangeSet(ranges)));
    for (const [saved, session] of readers) restoreReader(log, session, saved);
    for (const [saved, entry, sessions] of entries) {
      const message = 'message' in saved ? saved.message : undefined;
      if (message?.isSaved === false && !isCurrent) redeliver(kernel, message);
      else restoreEntry(log, Object.assign(entry, { position: saved.position }), saved, sessions);
    }
    for (const session of resources) awaitReceipts(kernel, session, stanzas);
    log.isChoiceDue = true;
  };
}

function messageOf(kernel: Kernel, moved: MovedMessage, resources: readonly Resource[]): MessageEntry {
  const [stanza, to]: [Element, MessageEntry['to']] = [parse(moved.xml), unpackJid(moved.to)];
  const { address, archived, fate, isReceived } = moved;
  const entry = new MessageEntry(moved.traits, sendersOf(stanza.attrs), to, moved.at, moved.xml);
  Object.assign(entry, { address, archived, fate, isReceived, isArchived: archived !== undefined });
  [entry.kind, entry.about] = [moved.isStamped ? kinds.stored : kindOf(stanza), aboutOf(kernel, stanza, to)];
  entry.event = eventOriginOf(kernel, stanza);
  restoreEvent(entry, moved, resources);
  return entry;
}

function restoreReader(log: Inbox, session: Resource, { state, horizon, since, place, shown }: MovedReader): void {
  const reader = (session.reader = bindReader(addReader(log, session, false)));
  Object.assign(reader, { horizon, since, place, shown: new RangeSet(shown) });
  const event = state === 'fetching' ? 'fetch.requested' : 'message.due';
  if (state !== 'waiting') advanceReader(reader, { type: event });
}

function restoreEntry(log: Inbox, entry: Entry, saved: MovedEntry, sessions: readonly Resource[]): void {
  log.entries.set(entry.position, entry);
  if ('message' in saved && saved.message.isOpen) log.needs.restore(entry.position);
  if ('message' in saved && !saved.message.isSaved) noteUnsaved(log, entry);
  saved.copies.forEach(({ stage, reason, isCopied, isSpare, isFinal, isUncounted }, index) => {
    const copy = addCopy(sessions[index]?.reader as Reader, entry, reason, isCopied);
    setStage(Object.assign(copy, { isSpare, isFinal }), stage);
    if (isUncounted) copy.reader.uncounted.push(copy);
  });
}

/** Joins the stanzas of a restored outbox to their copies. */
function awaitReceipts(kernel: Kernel, session: Resource, stanzas: StanzaUnpacker): void {
  const { outbox, account } = session;
  const joined = (parcel: Parcel): Parcel => {
    const entry = account.log?.entries.get(stanzas.positionInLog(parcel) ?? 0);
    const copy = entry?.copies.find((each) => sessionOf(each) === session && each.stage === 'sent');
    return copy !== undefined && entry instanceof MessageEntry ? awaitReceipt(kernel, copy, parcel) : parcel;
  };
  if (outbox !== undefined) [outbox.written, outbox.waiting] = [outbox.written.map(joined), outbox.waiting.map(joined)];
}

function redeliver(kernel: Kernel, { xml, to, at, hasEnded }: MovedMessage): void {
  const event = { hasEnded: hasEnded === true };
  kernel.steps.defer(() => admitLost(kernel, parse(xml), unpackJid(to), at, event));
}

/** Decides again about the messages that the store lacks, when their sessions are not restored. */
export function abandonLog(kernel: Kernel, { entries }: MovedLog): void {
  for (const entry of entries) {
    const message = 'message' in entry ? entry.message : undefined;
    if (message !== undefined && (!message.isSaved || (message.isOpen && !message.traits.isStorable)))
      redeliver(kernel, message);
  }
}
