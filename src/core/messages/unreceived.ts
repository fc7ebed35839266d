/** A message on a route is only in the core's memory until a client has it. A note says from where on that may be so in
 *  the archive of an account, and the next core stores those messages for it. The note lags by up to a second or two,
 *  so some come twice, with the same identifier. Spec: XEP-0198 §4, XEP-0359 §3, THEOREMS T15. @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ArchiveEntry, ArchiveOutcome, ArchivePage } from '../store/archive-operations.ts';
import { pageLengthOf } from '../config.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Notes, Unreceived } from '../kernel/notes.ts';
import type { Receipt } from '../state/outbox.ts';
import type { Account, Resource } from '../state/resources.ts';
import { parseJid } from '../stanzas/jid.ts';
import { ask } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { whenReceived, whenSent } from '../kernel/write.ts';
import { NO_LIMIT, noteKept, offerStored } from './offline.ts';

const TIMER = 'unreceived';
const PAUSE = 500;
const PAGE = 250;

/** To be called before the archive is asked to keep a message that goes on a route afterwards.
 *  @returns to be called with the outcome, in the step in which it does */
export function watchOver(
  kernel: Kernel,
  notes: Notes,
  { owner, at }: ArchiveEntry,
): (outcome: ArchiveOutcome | undefined) => void {
  const first = { type: 'unreceived', since: at, after: 0 } as const;
  const watch = notes.unreceived.get(owner) ?? { pending: 0, asked: 0, last: first, received: first };
  if (watch.last === first) {
    lookLater(kernel, notes);
    notes.unreceived.set(owner, watch);
    notes.owe(watch, owner, '', first);
  }
  watch.pending += 1;
  return (outcome) => {
    watch.pending -= 1;
    if (typeof outcome === 'object') watch.last = { ...first, after: outcome.id };
  };
}

/** The sessions of an account have come from another core with all that they have not received: its note holds until
 *  they have.
 *  @returns who owes the note */
export function watchOn(kernel: Kernel, notes: Notes, owner: BareJid, noted: Unreceived['last']): Unreceived {
  const watch = notes.unreceived.get(owner) ?? { pending: 0, asked: 0, last: { ...noted }, received: noted };
  lookLater(kernel, notes);
  notes.unreceived.set(owner, watch);
  return watch;
}

function lookLater(kernel: Kernel, notes: Notes): void {
  if (!kernel.hasTimer(TIMER)) kernel.startTimer(TIMER, '', () => noteReceived(kernel, notes), PAUSE);
}

/** A client or a socket has answered. No timer runs while one is awaited: a session can be detached for days. */
function noteAnswer(kernel: Kernel, notes: Notes, watch: Unreceived): void {
  if ((watch.asked -= 1) === 0) lookLater(kernel, notes);
}

/** Brings the notes up to date. */
export function noteReceived(kernel: Kernel, notes: Notes): void {
  kernel.cancelTimer(TIMER);
  for (const [owner, watch] of notes.unreceived) {
    if (watch.asked > 0) continue;
    const account = kernel.accounts.get(owner);
    if (watch.pending === 0 && (watch.received === watch.last || account === undefined)) endWatch(notes, owner, watch);
    else if (account === undefined || account.resources.size === 0) lookLater(kernel, notes);
    else askClients(kernel, notes, account, watch);
  }
}

function endWatch(notes: Notes, owner: BareJid, watch: Unreceived): void {
  notes.release(watch);
  notes.unreceived.delete(owner);
}

/** What all clients confirm is noted at once: whatever the note lags behind comes again if this core dies. */
function askClients(kernel: Kernel, notes: Notes, { jid, resources, backlog }: Account, watch: Unreceived): void {
  const { last } = watch;
  let missing = (watch.asked = resources.size);
  for (const resource of resources.values()) {
    whenConfirmed(kernel, resource, (isReceived) => {
      noteAnswer(kernel, notes, watch);
      // What was held back then has not been written, whatever the clients confirm.
      if (!isReceived || (missing -= 1) > 0 || backlog !== undefined) return;
      watch.received = last;
      if (watch.pending > 0 || watch.last !== last) notes.owe(watch, jid, '', last);
      else if (watch.asked === 0) endWatch(notes, jid, watch);
    });
  }
}

/** Of a client that doesn't acknowledge, no more can be known than that its stanzas have left the process. */
function whenConfirmed(kernel: Kernel, resource: Resource, receipt: Receipt): void {
  if (resource.outbox === undefined) whenSent(kernel, resource, receipt);
  else whenReceived(resource, receipt);
}

/** A route closes while its socket may still hold messages: the note stays until they have left, or are taken back. */
export function watchSocket(kernel: Kernel, resource: Resource): void {
  const { notes } = kernel;
  const watch = notes?.unreceived.get(resource.account.jid);
  if (notes === undefined || watch === undefined) return;
  if (resource.outbox !== undefined || !kernel.sockets.has(resource.stream.id)) return;
  watch.asked += 1;
  whenSent(kernel, resource, () => noteAnswer(kernel, notes, watch));
}

/** Stores what a former core may not have delivered.
 *  @param until the time from which on the archive has this core's own messages, where it serves already */
export function* storeUnreceived(kernel: Kernel, account: BareJid, noted: Unreceived['last'], until?: number): Task {
  const { since, after } = noted;
  const { config } = kernel;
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
      maxLength: pageLengthOf(config),
    });
    const owed = (page?.messages ?? []).filter(
      ({ id, xml }) => id > after && !stored.has(id) && parseJid(parse(xml).attrs.to ?? account)?.bare === account,
    );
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

/** The numbers in the archive of the messages that are stored already. One that is set aside doesn't count: it names
 *  the clients that it was written to, though it may never have left the process. */
function* storedFor({ config }: Kernel, account: BareJid): Task<ReadonlySet<number | undefined>> {
  const numbers = new Set<number | undefined>();
  for (let after = 0, more = true; more;) {
    const page = yield* ask({ op: 'offline.read', account, after, maxBytes: pageLengthOf(config) });
    for (const { archived, aside } of page.messages) if (aside === undefined) numbers.add(archived);
    [after, more] = [page.messages.at(-1)?.sequence ?? after, page.more];
  }
  return numbers;
}
