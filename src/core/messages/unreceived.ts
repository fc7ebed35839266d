/** The part of an inbox that is in memory dies with its core. A note says which archived messages may be in it, and the
 *  next core stores those. The note lags by up to a second, so some come twice, with the same identifier. Spec:
 *  XEP-0198 §4, XEP-0359 §3, THEOREMS T15. Not here: that recovery (homes/recovered-inbox.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Notes, Unreceived, UnreceivedNote } from '../kernel/notes.ts';
import type { Entry, Resource } from '../state/resources.ts';

const TIMER = 'unreceived';
const PAUSE = 500;

/** To be called before the archive is asked to keep a message that stays in the inbox afterwards. */
export function watchOver({ at, notes }: Kernel, owner: BareJid): void {
  if (notes === undefined || notes.unreceived.has(owner)) return;
  const watch = { since: at, upTo: 0, sockets: new Set<Resource>(), isStale: false };
  notes.unreceived.set(owner, watch);
  notes.owe(watch, owner, '', { type: 'unreceived', since: at, after: 0 });
}

/** The inbox of an account has come from another core, and its note with it.
 *  @returns who owes the note */
export function watchOn(kernel: Kernel, notes: Notes, owner: BareJid, noted: UnreceivedNote): Unreceived {
  const { since, upTo = noted.after } = noted;
  const watch = notes.unreceived.get(owner) ?? { since, upTo, sockets: new Set<Resource>(), isStale: false };
  notes.unreceived.set(owner, watch);
  updateLater(kernel, owner);
  return watch;
}

/** A message has left the memory of its inbox, or was stored without being there. */
export function noteLeft(kernel: Kernel, owner: BareJid, archived = 0): void {
  const watch = updateLater(kernel, owner);
  if (watch !== undefined) watch.upTo = Math.max(watch.upTo, archived);
}

/** An archived message was written to a socket, which is to be asked about it.
 *  @returns false where no note waits for that */
export const watchSocket = (kernel: Kernel, route: Resource): boolean =>
  updateLater(kernel, route.account.jid)?.sockets.add(route) !== undefined;

/** A socket has answered, and the messages with these numbers have left the process. */
export function noteSent(kernel: Kernel, route: Resource, numbers: readonly number[]): void {
  const watch = kernel.notes?.unreceived.get(route.account.jid);
  if (watch?.sockets.has(route) !== true) return;
  for (const number of numbers) watch.upTo = Math.max(watch.upTo, number);
  if (route.written?.numbers.length === 0 && route.written.copies.length === 0) watch.sockets.delete(route);
  watch.isStale = true;
  updateNote(kernel, route.account.jid);
  if (watch.sockets.size > 0) updateLater(kernel, route.account.jid);
}

function updateLater(kernel: Kernel, owner: BareJid): Unreceived | undefined {
  const watch = kernel.notes?.unreceived.get(owner);
  if (watch === undefined) return undefined;
  watch.isStale = true;
  if (!kernel.hasTimer(TIMER)) kernel.startTimer(TIMER, '', () => askSockets(kernel), PAUSE);
  return watch;
}

/** The answer of a socket updates its note; if that takes long, the next round does. */
function askSockets(kernel: Kernel): void {
  for (const [owner, { isStale, sockets }] of kernel.notes?.unreceived ?? []) {
    if (isStale && [...sockets].filter((route) => kernel.wiring.confirm(route)).length > 0) updateLater(kernel, owner);
    else updateNote(kernel, owner);
  }
}

/** Brings the notes up to date. */
export function noteReceived(kernel: Kernel, notes: Notes): void {
  kernel.cancelTimer(TIMER);
  for (const owner of notes.unreceived.keys()) updateNote(kernel, owner);
}

function updateNote({ notes, accounts, sizes }: Kernel, owner: BareJid): void {
  const watch = notes?.unreceived.get(owner);
  if (notes === undefined || watch?.isStale !== true) return;
  watch.isStale = false;
  const entries = accounts.get(owner)?.inbox.entries() ?? [];
  const isOwed = ({ siblings }: Entry): boolean => !siblings.some(({ state }) => state.value === 'received');
  const owed = entries.flatMap((entry) => (isOwed(entry) ? (entry.archived ?? []) : []));
  for (const { written } of watch.sockets) for (const number of written?.numbers ?? []) owed.push(number);
  owed.sort((a, b) => a - b);
  if (owed.length > 0 || entries.some(({ state }) => state.value === 'accepted'))
    return notes.owe(watch, owner, '', noteOf(watch, owed, sizes.notedMessages));
  notes.release(watch);
  notes.unreceived.delete(owner);
}

function noteOf({ since, upTo: last }: Unreceived, owed: readonly number[], mostListed: number): UnreceivedNote {
  const upTo = Math.min(last, (owed[mostListed] ?? Infinity) - 1);
  const listed = owed.filter((number) => number <= upTo);
  const [first] = listed;
  return first === undefined
    ? { type: 'unreceived', since, after: upTo }
    : { type: 'unreceived', since, after: first - 1, upTo, owed: listed };
}
