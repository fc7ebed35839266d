/** The part of an inbox that is in memory dies with its core. A note says which archived messages may be in it, and the
 *  next core stores those. The note lags by up to a second, so some come twice, with the same identifier. Spec:
 *  XEP-0198 §4, XEP-0359 §3, THEOREMS T15. @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { pageLengthOf } from '../config.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Notes, Unreceived, UnreceivedNote } from '../kernel/notes.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Entry } from '../state/resources.ts';
import type { ArchivePage } from '../store/archive-operations.ts';
import { ask } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { NO_LIMIT, noteKept, offerStored } from './offline.ts';

const TIMER = 'unreceived';
const PAUSE = 500;
const PAGE = 250;
/** How many messages a note names one by one. From the next on, a crash repeats also those that were received. */
const MOST_LISTED = 1_000;

/** To be called before the archive is asked to keep a message that stays in the inbox afterwards. */
export function watchOver({ at, notes }: Kernel, owner: BareJid): void {
  if (notes === undefined || notes.unreceived.has(owner)) return;
  const watch = { since: at, upTo: 0, isStale: false };
  notes.unreceived.set(owner, watch);
  notes.owe(watch, owner, '', { type: 'unreceived', since: at, after: 0 });
}

/** The inbox of an account has come from another core, and its note with it.
 *  @returns who owes the note */
export function watchOn(kernel: Kernel, notes: Notes, owner: BareJid, noted: UnreceivedNote): Unreceived {
  const watch = notes.unreceived.get(owner) ?? { since: noted.since, upTo: noted.upTo ?? noted.after, isStale: false };
  notes.unreceived.set(owner, watch);
  updateLater(kernel, notes, watch);
  return watch;
}

/** Whether a crash would have the next core store a message. */
export const isNoted = ({ notes }: Kernel, { account, archived }: Entry): boolean =>
  archived !== undefined && notes?.unreceived.has(account.jid) === true;

/** A message has left its inbox. */
export function noteLeft(kernel: Kernel, { account, archived = 0 }: Entry): void {
  const watch = kernel.notes?.unreceived.get(account.jid);
  if (kernel.notes === undefined || watch === undefined) return;
  watch.upTo = Math.max(watch.upTo, archived);
  updateLater(kernel, kernel.notes, watch);
}

function updateLater(kernel: Kernel, notes: Notes, watch: Unreceived): void {
  watch.isStale = true;
  if (!kernel.hasTimer(TIMER)) kernel.startTimer(TIMER, '', () => noteReceived(kernel, notes), PAUSE);
}

/** Brings the notes up to date. */
export function noteReceived(kernel: Kernel, notes: Notes): void {
  kernel.cancelTimer(TIMER);
  for (const owner of notes.unreceived.keys()) updateNote(kernel, owner);
}

/** The same for one account. */
export function updateNote({ notes, accounts }: Kernel, owner: BareJid): void {
  const watch = notes?.unreceived.get(owner);
  if (notes === undefined || watch?.isStale !== true) return;
  watch.isStale = false;
  const entries = accounts.get(owner)?.inbox.entries() ?? [];
  const isOwed = ({ siblings }: Entry): boolean => !siblings.some(({ state }) => state.value === 'received');
  const owed = entries.flatMap((entry) => (isOwed(entry) ? (entry.archived ?? []) : [])).sort((a, b) => a - b);
  if (owed.length > 0 || entries.some(({ state }) => state.value === 'accepted'))
    return notes.owe(watch, owner, '', noteOf(watch, owed));
  notes.release(watch);
  notes.unreceived.delete(owner);
}

function noteOf({ since, upTo: last }: Unreceived, owed: readonly number[]): UnreceivedNote {
  const upTo = Math.min(last, (owed[MOST_LISTED] ?? Infinity) - 1);
  const listed = owed.filter((number) => number <= upTo);
  const [first] = listed;
  return first === undefined
    ? { type: 'unreceived', since, after: upTo }
    : { type: 'unreceived', since, after: first - 1, upTo, owed: listed };
}

/** Stores what a former core may not have delivered.
 *  @param until the time from which on the archive has this core's own messages, where it serves already */
export function* storeUnreceived(kernel: Kernel, account: BareJid, noted: UnreceivedNote, until?: number): Task {
  const { since, upTo = noted.after } = noted;
  const listed = new Set(noted.owed);
  const stored = yield* storedFor(kernel, account);
  let last: number | undefined;
  do {
    const page: ArchivePage | null = yield* ask({
      op: 'archive.read',
      owner: account,
      start: since,
      // A clock that has gone back can't tell whose they are, and a repetition is better than a loss.
      ...(until !== undefined && until >= since && { end: until }),
      ...(last !== undefined && { after: last }),
      isLast: false,
      limit: PAGE,
      maxLength: pageLengthOf(kernel.config),
    });
    const owed = (page?.messages ?? [])
      .filter(({ id }) => (id > upTo || listed.has(id)) && !stored.has(id))
      .filter(({ xml }) => parseJid(parse(xml).attrs.to ?? account)?.bare === account);
    // They were accepted, so there is no limit. All are asked for at once, and the store answers in order.
    const requests = owed.map(({ id, at }) =>
      ask({ op: 'offline.append', account, at, xml: '', archived: id, limit: NO_LIMIT, screened: true }),
    );
    if (requests.length > 0) noteKept(kernel, account);
    try {
      yield* kernel.all(requests);
    } finally {
      offerStored(kernel, account);
    }
    last = page?.more === true ? page.messages.at(-1)?.id : undefined;
  } while (last !== undefined);
}

/** The numbers in the archive of the messages that are stored or set aside already. */
function* storedFor({ config }: Kernel, account: BareJid): Task<ReadonlySet<number | undefined>> {
  const numbers = new Set<number | undefined>();
  for (let after = 0, more = true; more;) {
    const page = yield* ask({ op: 'offline.read', account, after, maxBytes: pageLengthOf(config) });
    for (const { archived } of page.messages) numbers.add(archived);
    [after, more] = [page.messages.at(-1)?.sequence ?? after, page.more];
  }
  return numbers;
}
