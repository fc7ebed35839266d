/** The part of an inbox that is in memory dies with its core. A note says which archived messages may be in it, and the
 *  next core stores those. The note lags by up to a second, so some come twice, with the same identifier. Spec:
 *  XEP-0198 §4, XEP-0359 §3, THEOREMS T15. Not here: that recovery (homes/recovered-inbox.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Notes, Unreceived, UnreceivedNote } from '../kernel/notes.ts';
import type { Entry } from '../state/resources.ts';

const TIMER = 'unreceived';
const PAUSE = 500;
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
