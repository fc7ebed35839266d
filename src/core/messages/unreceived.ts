/** A message on a route is in the memory of its home until a client has it. A note says from where on that may be so in
 *  the archive of an account, and the next home stores those messages for it. The note lags by up to a second or two,
 *  so some come twice, with the same identifier. Spec: XEP-0198 §4, XEP-0359 §3. @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ArchiveEntry, ArchiveOutcome, ArchivePage } from '../store/archive-operations.ts';
import { pageLengthOf } from '../config.ts';
import type { Home, Unreceived } from '../kernel/home.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Account } from '../state/resources.ts';
import { parseJid } from '../stanzas/jid.ts';
import { ask } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { whenReceived } from '../kernel/write.ts';
import { NO_LIMIT } from './offline.ts';

const TIMER = 'unreceived';
const PAUSE = 500;
const PAGE = 250;

/** To be called before the archive is asked to keep a message that goes on a route afterwards.
 *  @returns to be called with the outcome, in the step in which it does */
export function watchOver(
  kernel: Kernel,
  home: Home,
  { owner, at }: ArchiveEntry,
): (outcome: ArchiveOutcome | undefined) => void {
  const first = { type: 'unreceived', since: at, after: 0 } as const;
  const watch = home.unreceived.get(owner) ?? { pending: 0, asked: 0, last: first, received: first, noted: first };
  if (watch.noted === first) {
    if (home.unreceived.size === 0) lookLater(kernel, home);
    home.unreceived.set(owner, watch);
    home.owe(watch, owner, '', first);
  }
  watch.pending += 1;
  return (outcome) => {
    watch.pending -= 1;
    if (typeof outcome === 'object') watch.last = { ...first, after: outcome.id };
  };
}

/** The sessions of an account have come from another home with all that they have not received: its note holds until
 *  they have.
 *  @returns who owes the note */
export function watchOn(kernel: Kernel, home: Home, owner: BareJid, noted: Unreceived['last']): Unreceived {
  const watch = home.unreceived.get(owner) ?? { pending: 0, asked: 0, last: { ...noted }, received: noted, noted };
  if (home.unreceived.size === 0) lookLater(kernel, home);
  home.unreceived.set(owner, watch);
  return watch;
}

const lookLater = (kernel: Kernel, home: Home): void =>
  kernel.startTimer(TIMER, '', () => noteReceived(kernel, home), PAUSE);

/** Brings the notes up to date. What was found the last time is written this time: by then it has left for a client
 *  that acknowledges nothing, too. */
export function noteReceived(kernel: Kernel, home: Home): void {
  kernel.cancelTimer(TIMER);
  for (const [owner, watch] of home.unreceived) {
    const account = kernel.accounts.get(owner);
    const isOver = watch.pending === 0 && (watch.received === watch.last || account === undefined);
    if (isOver || watch.noted !== watch.received)
      home.owe(watch, owner, '', isOver ? undefined : (watch.noted = watch.received));
    if (isOver) home.unreceived.delete(owner);
    if (isOver || watch.asked > 0 || account === undefined || account.backlog !== undefined) continue;
    askClients(home, account, watch);
  }
  if (home.unreceived.size > 0) lookLater(kernel, home);
}

/** What all clients acknowledge is noted at once: whatever the note lags behind comes again if this home dies. */
function askClients(home: Home, { jid, resources }: Account, watch: Unreceived): void {
  const { last } = watch;
  const isCertain = [...resources.values()].every(({ outbox }) => outbox !== undefined);
  let missing = (watch.asked = resources.size);
  for (const resource of resources.values()) {
    whenReceived(resource, (isReceived) => {
      watch.asked -= 1;
      if (!isReceived || (missing -= 1) > 0) return;
      watch.received = last;
      if (isCertain && home.unreceived.get(jid) === watch) home.owe(watch, jid, '', (watch.noted = last));
    });
  }
}

/** Stores what a former home may not have delivered. */
export function* storeUnreceived(kernel: Kernel, account: BareJid, { since, after }: Unreceived['last']): Task {
  const { config } = kernel;
  const stored = yield* storedFor(kernel, account);
  let last: number | undefined;
  do {
    const page: ArchivePage | null = yield* ask({
      op: 'archive.read',
      owner: account,
      start: since,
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
    yield* kernel.all(requests);
    last = page?.more === true ? page.messages.at(-1)?.id : undefined;
  } while (last !== undefined);
}

/** The numbers in the archive of the messages that are stored already. */
function* storedFor({ config }: Kernel, account: BareJid): Task<ReadonlySet<number | undefined>> {
  const numbers = new Set<number | undefined>();
  for (let after = 0, more = true; more;) {
    const page = yield* ask({ op: 'offline.read', account, after, maxBytes: pageLengthOf(config) });
    for (const { archived } of page.messages) numbers.add(archived);
    [after, more] = [page.messages.at(-1)?.sequence ?? after, page.more];
  }
  return numbers;
}
