/** The part of an inbox that is in memory dies with its core. A note says which archived messages may be in it, and the
 *  next core stores those. The note lags by up to a second, so some come twice, with the same identifier. Spec:
 *  XEP-0198 §4, XEP-0359 §3, THEOREMS T15. Not here: that recovery (homes/recovered-inbox.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Notes, Unreceived, UnreceivedNote } from '../kernel/notes.ts';
import { whenSent } from '../kernel/write.ts';
import type { Copy, Entry, Resource } from '../state/resources.ts';

const TIMER = 'unreceived';
const PAUSE = 500;
/** How many messages a note names one by one. From the next on, a crash repeats also those that were received. */
const MOST_LISTED = 1_000;

/** To be called before the archive is asked to keep a message that stays in the inbox afterwards. */
export function watchOver({ at, notes }: Kernel, owner: BareJid): void {
  if (notes === undefined || notes.unreceived.has(owner)) return;
  const watch = { since: at, upTo: 0, sockets: new Map(), isStale: false };
  notes.unreceived.set(owner, watch);
  notes.owe(watch, owner, '', { type: 'unreceived', since: at, after: 0 });
}

/** The inbox of an account has come from another core, and its note with it.
 *  @returns who owes the note */
export function watchOn(kernel: Kernel, notes: Notes, owner: BareJid, noted: UnreceivedNote): Unreceived {
  const { since, upTo = noted.after } = noted;
  const watch = notes.unreceived.get(owner) ?? { since, upTo, sockets: new Map(), isStale: false };
  notes.unreceived.set(owner, watch);
  updateLater(kernel, notes, watch);
  return watch;
}

/** Whether a crash would have the next core store a message. */
export const isNoted = ({ notes }: Kernel, { account, archived }: Entry): boolean =>
  archived !== undefined && notes?.unreceived.has(account.jid) === true;

/** A message has left its inbox.
 *  @param by the copy whose receipt has done that */
export function noteLeft(kernel: Kernel, { account, archived = 0 }: Entry, by: Copy | undefined): void {
  const watch = kernel.notes?.unreceived.get(account.jid);
  if (kernel.notes === undefined || watch === undefined) return;
  updateLater(kernel, kernel.notes, watch);
  const isUnrecorded = archived !== 0 && by?.isWritten === false && by.route.outbox === undefined;
  if (!isUnrecorded) return void (watch.upTo = Math.max(watch.upTo, archived));
  const socket = watch.sockets.get(by.route);
  if (socket === undefined) watch.sockets.set(by.route, { numbers: [archived], isAsked: false });
  else socket.numbers.push(archived);
}

function updateLater(kernel: Kernel, notes: Notes, watch: Unreceived): void {
  watch.isStale = true;
  if (kernel.hasTimer(TIMER)) return;
  const update = (): void => {
    for (const [owner, each] of notes.unreceived) {
      // The answer of a socket updates the note; if it takes long, the next round does.
      const asked = each.isStale ? [...each.sockets.keys()].filter((route) => askSocket(kernel, route)) : [];
      if (asked.length === 0) updateNote(kernel, owner);
      else updateLater(kernel, notes, each);
    }
  };
  kernel.startTimer(TIMER, '', update, PAUSE);
}

/** Asks whether the messages that a note keeps for a socket have left the process.
 *  @returns false where there are none, or the question is open already */
export function askSocket(kernel: Kernel, route: Resource): boolean {
  const socket = kernel.notes?.unreceived.get(route.account.jid)?.sockets.get(route);
  if (socket === undefined || socket.isAsked) return false;
  const count = socket.numbers.length;
  socket.isAsked = true;
  whenSent(kernel, route, (isSent) => {
    socket.isAsked = false;
    noteSent(kernel, route, isSent ? count : 0);
    if (isSent && route.route.value === 'closed') askSocket(kernel, route);
  });
  return true;
}

/** The first messages that a note keeps for a socket have left the process. */
export function noteSent(kernel: Kernel, route: Resource, count = Infinity): void {
  const watch = kernel.notes?.unreceived.get(route.account.jid);
  const numbers = watch?.sockets.get(route)?.numbers;
  if (kernel.notes === undefined || watch === undefined || numbers === undefined) return;
  for (const number of numbers.splice(0, count)) watch.upTo = Math.max(watch.upTo, number);
  if (numbers.length === 0) watch.sockets.delete(route);
  watch.isStale = true;
  updateNote(kernel, route.account.jid);
  if (numbers.length > 0) updateLater(kernel, kernel.notes, watch);
}

/** Brings the notes up to date. */
export function noteReceived(kernel: Kernel, notes: Notes): void {
  kernel.cancelTimer(TIMER);
  for (const owner of notes.unreceived.keys()) updateNote(kernel, owner);
}

function updateNote({ notes, accounts }: Kernel, owner: BareJid): void {
  const watch = notes?.unreceived.get(owner);
  if (notes === undefined || watch?.isStale !== true) return;
  watch.isStale = false;
  const entries = accounts.get(owner)?.inbox.entries() ?? [];
  const isOwed = ({ siblings }: Entry): boolean => !siblings.some(({ state }) => state.value === 'received');
  const owed = entries.flatMap((entry) => (isOwed(entry) ? (entry.archived ?? []) : []));
  for (const { numbers } of watch.sockets.values()) for (const number of numbers) owed.push(number);
  owed.sort((a, b) => a - b);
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
