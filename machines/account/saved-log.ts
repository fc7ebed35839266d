/** An account's log as JSON, and back. The JSON has only facts: what `settle` derives from them is left out. Not here:
 *  the sessions (saved.ts). @module */
import { addCopy, setStage } from '../inbox/copies.ts';
import { stepLedger } from '../inbox/ledger.ts';
import type { LoadedLedger } from '../inbox/needs.ts';
import { RangeSet } from '../inbox/range-set.ts';
import { stepReader } from '../inbox/reader.ts';
import { Inbox, Reader } from '../inbox/state.ts';
import type { Copy, Entry, Ports } from '../inbox/state.ts';
import { stepTexts } from '../inbox/texts.ts';
import { isAvailable } from '../inbox/choice.ts';
import type { Ranges } from '../inbox/ranges.ts';
import { resolve } from '../resource/saved.ts';
import { unloadedLedger } from './positions.ts';
import { MessageEntry } from './records.ts';
import type { AccountRecord, SessionRecord } from './records.ts';
import type { LogRequests, StoreRequest } from './requests.ts';

type SavedCopy = Pick<Copy, 'stage' | 'reason' | 'repeats' | 'isSpare' | 'isFinal'> & { readonly session: string };

interface SavedEntry extends Pick<
  MessageEntry,
  'message' | 'position' | 'arrival' | 'senders' | 'text' | 'isReceived'
> {
  readonly address?: string;
  readonly isUncounted?: true;
  /** The ledger's ranges don't say this of a message that is never stored. */
  readonly isOpen: boolean;
  readonly copies: readonly SavedCopy[];
}

/** A copy is the position of its entry. */
interface SavedReader extends Pick<Reader, 'horizon' | 'since' | 'place' | 'isListening'> {
  readonly session: string;
  readonly state: unknown;
  readonly recent: Ranges;
  readonly login?: readonly number[];
  readonly uncounted: readonly number[];
  readonly lastPage: readonly number[];
  readonly sent: readonly (readonly [number: number, position: number])[];
}

interface SavedLog {
  readonly needs: LoadedLedger;
  readonly ledger: unknown;
  readonly texts: unknown;
  readonly storedUpTo: number;
  readonly page: Ranges;
  readonly readers: readonly SavedReader[];
  readonly offset?: number;
  readonly reading?: Ranges;
  /** The positions of the texts that are being saved. */
  readonly saving?: readonly number[];
}

export interface SavedInbox {
  readonly log: SavedLog;
  readonly messages: readonly SavedEntry[];
  readonly requests: readonly Pick<StoreRequest, 'request' | 'type'>[];
}

/** The log of an account that has not asked its store anything. */
export const unloadedLog: SavedLog = {
  needs: unloadedLedger,
  ledger: stepLedger.initial.value,
  texts: stepTexts.initial.value,
  storedUpTo: unloadedLedger.head,
  page: [],
  readers: [],
};

const idOf = ({ session }: Reader): string => (session as SessionRecord).id;
const positionOf = ({ position }: Entry | Copy): number => position;

export function saveLog(account: AccountRecord, { asked, offset, reading, saving }: LogRequests): SavedInbox {
  const { needs, ledger, texts, storedUpTo, page, readers, entries } = account.log;
  const { head, open, aside, had, ofRooms } = needs;
  const sets = { open: open.ranges, aside: aside.ranges, events: ofRooms.event.ranges, invitations: [] };
  const inOrder = ([...entries.values()] as MessageEntry[]).sort((one, other) => one.position - other.position);
  return {
    requests: [...asked].map(([request, type]) => ({ request, type })),
    messages: inOrder.map((entry) => saveEntry(entry, needs.isOpen(entry.position))),
    log: {
      needs: { head, ...sets, had: [...had].map(([name, { ranges }]) => [name, ranges]) },
      ledger: ledger.value,
      texts: texts.value,
      storedUpTo,
      page: page.ranges,
      readers: readers.map(saveReader),
      ...(offset !== undefined && { offset }),
      ...(reading && { reading }),
      ...(saving && { saving: saving.entries.map(positionOf).filter((position) => entries.has(position)) }),
    },
  };
}

function saveEntry(entry: MessageEntry, isOpen: boolean): SavedEntry {
  const { message, position, arrival, senders, address, text, isReceived } = entry;
  const copies = entry.copies.map(({ reader, stage, reason, repeats, isSpare, isFinal }) => {
    return { session: idOf(reader), stage, reason, repeats, isSpare, isFinal };
  });
  const optional = { ...(address && { address }), ...(entry.isUncounted && { isUncounted: true as const }) };
  return { message, position, arrival, senders, ...optional, text, isReceived, isOpen, copies };
}

function saveReader(reader: Reader): SavedReader {
  const { state, horizon, since, place, isListening, recent, login, uncounted } = reader;
  const { sent, lastPage } = reader.session as SessionRecord;
  return {
    ...{ session: idOf(reader), state: state.value, horizon, since, place, isListening, recent: recent.ranges },
    ...(login && { login: login.map(positionOf) }),
    uncounted: uncounted.map(positionOf),
    lastPage,
    sent: sent.map(({ number, copy }) => [number, copy.position]),
  };
}

/** Gives an account whose sessions are loaded its log. The next `settle` completes that. */
export function loadLog(state: SavedInbox, account: AccountRecord, ports: Ports, requests: LogRequests): void {
  const { needs, ledger, texts, storedUpTo, page, readers, offset, reading, saving } = state.log;
  const log = (account.log = new Inbox(ports, needs));
  log.ledger = resolve(stepLedger, { value: ledger, context: stepLedger.initial.context });
  log.texts = resolve(stepTexts, { value: texts, context: stepTexts.initial.context });
  Object.assign(log, { storedUpTo, page: new RangeSet(page), isChoiceDue: true });
  const sessionOf = (id: string): SessionRecord => account.sessions.get(id) as SessionRecord;
  log.readers = readers.map(({ session: id }) => {
    const session = sessionOf(id);
    return (session.reader = new Reader(log, session, false));
  });
  for (const saved of state.messages) loadEntry(log, saved, (id) => sessionOf(id).reader as Reader);
  for (const saved of readers) loadReader(sessionOf(saved.session), saved);
  for (const { request, type } of state.requests) requests.asked.set(request, type);
  const entries = saving?.flatMap((position) => log.entries.get(position) ?? []) ?? [];
  Object.assign(requests, { offset, reading, saving: saving && { entries, lasting: [] } });
}

function loadEntry(log: Inbox, saved: SavedEntry, readerOf: (session: string) => Reader): void {
  const { message, position, arrival, senders, address, text, isReceived, isOpen, copies } = saved;
  const entry = Object.assign(new MessageEntry(message, arrival, senders, address), { position, text, isReceived });
  entry.isUncounted = saved.isUncounted === true;
  log.entries.set(position, entry);
  if (text === 'unsaved') log.unsaved.add(entry);
  if (isOpen) log.needs.restore(position);
  for (const { session, stage, reason, ...flags } of copies)
    setStage(Object.assign(addCopy(readerOf(session), entry, reason), flags), stage);
}

function loadReader(session: SessionRecord, saved: SavedReader): void {
  const [reader, { horizon, since, place, isListening }] = [session.reader as Reader, saved];
  const copyAt = (position: number): Copy =>
    reader.inbox.entries.get(position)?.copies.find((copy) => copy.reader === reader) as Copy;
  Object.assign(reader, { horizon, since, place, isListening, recent: new RangeSet(saved.recent) });
  reader.state = resolve(stepReader, { value: saved.state, context: stepReader.initial.context });
  [reader.wasAvailable, reader.hadOptedOut] = [isAvailable(reader.session), session.hasOptedOut];
  [reader.login, reader.uncounted] = [saved.login?.map(copyAt), saved.uncounted.map(copyAt)];
  session.lastPage = saved.lastPage;
  session.sent = saved.sent.map(([number, position]) => ({ number, copy: copyAt(position) }));
}
