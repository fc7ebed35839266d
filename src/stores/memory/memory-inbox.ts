/** The logs of the store in memory. Not here: what the requests mean (core/store/inbox-operations.ts), the other
 *  requests for stored messages (memory-offline.ts). @module */
import { includes, intersection, rangesOf, type Ranges } from '../../../machines/inbox/ranges.ts';
import type { ArchiveEntry } from '../../core/store/archive-operations.ts';
import type { LogMessage, UnsavedText } from '../../core/store/inbox-operations.ts';
import { addressed } from '../../core/store/shared-operations.ts';
import { listedIn, loadedLedger, logPage, mostChecked, neededIn, openIn, surplusOf } from '../ledger.ts';
import type { Save } from '../ledger.ts';
import type { OperationsOf } from '../operations.ts';
import { indexAfter, type Kept } from './memory-archive.ts';
import { read, retain, type Queue, type Queues, type Waiting } from './memory-queue.ts';

const positionsOf = (rows: readonly Waiting[]): number[] => rows.map(({ sequence }) => sequence);
const loggedRow = (sequence: number, kept: Kept): Waiting => ({ sequence, at: kept.at, xml: '', kept, isLogged: true });
const isArchived = ({ kept }: Waiting): boolean => kept?.isExpired === false;

/** @internal */
export function inboxOperations(memory: Queues): OperationsOf<'inbox'> {
  return {
    'inbox.load': ({ account: jid }) => {
      const account = memory.accounts.get(jid);
      if (account === undefined) return null;
      const open = account.offline.filter(({ isAside }) => !isAside);
      return loadedLedger(account.ledger, account.offlineSequence, {
        open: positionsOf(open),
        aside: positionsOf(rowsIn(memory, account, account.ledger.aside).take(mostChecked).toArray()),
        events: positionsOf(open.filter(({ shared }) => shared)),
        invitations: positionsOf(open.filter(({ shared, isExempt }) => isExempt && !shared)),
      });
    },
    'inbox.read': ({ account: jid, positions, maxBytes }) => {
      const account = memory.accounts.get(jid);
      return logPage(account ? messagesIn(memory, account, positions) : [], positions, maxBytes);
    },
    'inbox.save': (request) => {
      const account = memory.accounts.get(request.account);
      return account === undefined ? 0 : save(memory, account, request);
    },
  };
}

/** The rows within some ranges, and one for each position that only the archive has. */
function* rowsIn({ archives }: Queues, { jid, offline }: Queue, ranges: Ranges): Generator<Waiting> {
  const logged = archives.logOf(jid);
  for (const { after, upTo } of ranges)
    for (let last = after; ;) {
      const [row, entry] = [offline[indexAfter(offline, last)], logged[indexAfter(logged, last)]];
      const next = entry && entry.sequence < (row?.sequence ?? Infinity) ? loggedRow(entry.sequence, entry.kept) : row;
      if (next === undefined || next.sequence > upTo) break;
      yield next;
      last = next.sequence;
    }
}

/** @internal */
export function* messagesIn(memory: Queues, account: Queue, ranges: Ranges): Generator<LogMessage> {
  for (const row of rowsIn(memory, account, ranges)) {
    const { shared, room, asideAt } = row;
    yield {
      ...read(row),
      ...(shared && { xml: addressed(shared.xml)(account.jid) }),
      ...(asideAt !== undefined && { asideAt }),
      ...(room !== undefined && { room }),
    };
  }
}

/** Puts a row at its position, unless that has one. */
function insert({ offline }: Queue, row: Waiting): boolean {
  const index = indexAfter(offline, row.sequence);
  if (offline[index - 1]?.sequence === row.sequence) return false;
  offline.splice(index, 0, row);
  return true;
}

/** Gives an archived message its position.
 *  @internal */
export function log({ archives }: Queues, account: Queue, kept: Kept, entry: ArchiveEntry): void {
  if (entry.log === undefined) return;
  const { position: sequence, room } = entry.log;
  archives.link(kept, sequence);
  account.offlineSequence = Math.max(account.offlineSequence, sequence);
  if (!includes(openIn(account.ledger), sequence)) return;
  if (room === undefined) insert(account, loggedRow(sequence, kept));
  else if (insert(account, { sequence, at: entry.at, xml: '', kept, room, isExempt: true })) account.exempt += 1;
}

/** Takes the needed ones of some positions out for good.
 *  @internal */
export function forget({ archives }: Queues, account: Queue, ranges: Ranges): void {
  const meant = intersection(ranges, neededIn(account.ledger));
  if (meant.length > 0) archives.unlink(account.jid, meant);
  retain(account, ({ sequence }) => !includes(meant, sequence));
}

function rowOf({ texts, rooms }: Queues, { jid }: Queue, text: UnsavedText): Waiting {
  const { position: sequence, at } = text;
  if (!('shared' in text)) return { sequence, at, xml: text.xml, room: text.room, isExempt: text.isExempt };
  const { room } = text.shared;
  const shared = texts.hold(jid, { ...text.shared, at }, text.hasEnded === true || !rooms.isOpen(room));
  return { sequence, at, xml: '', room, isExempt: true, shared };
}

function save(memory: Queues, account: Queue, request: Save): number {
  const { ledger, lastingAt, aside: bounds } = request;
  const [{ texts, lasting }, needed] = [listedIn(request), neededIn(ledger)];
  account.ledger = ledger;
  account.offlineSequence = Math.max(account.offlineSequence, ledger.head);
  for (const text of texts)
    if (rowsIn(memory, account, rangesOf([text.position])).next().done) insert(account, rowOf(memory, account, text));
  for (const ranges of [openIn(ledger), lasting])
    for (const row of rowsIn(memory, account, ranges)) insert(account, row);
  account.offline = account.offline.map((row) => ({
    ...row,
    isAside: includes(ledger.aside, row.sequence),
    asideAt: includes(lasting, row.sequence) ? lastingAt : row.asideAt,
  }));
  retain(account, (row) => {
    if (includes(needed, row.sequence))
      return !(row.isAside && row.isLogged && row.asideAt === undefined && isArchived(row));
    // A receipt may be taken back, and the text is then looked for in the archive.
    if (row.kept !== undefined) memory.archives.link(row.kept, row.sequence);
    return false;
  });
  const isOver = ({ asideAt, at, shared }: Waiting): boolean =>
    (asideAt ?? at) < bounds.since || shared?.hasEnded === true;
  const aside = account.offline.filter((row) => row.isAside);
  const costly = aside.filter((row) => !isOver(row) && !isArchived(row));
  const kinds = [...Map.groupBy(costly, ({ room }) => room === undefined).values()];
  const surplus = kinds.flatMap((rows) => surplusOf(positionsOf(rows), bounds.limit));
  forget(memory, account, rangesOf([...positionsOf(aside.filter(isOver)), ...surplus]));
  return surplus.length;
}
