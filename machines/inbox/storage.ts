/** A log's dealings with its store: the saves of its ledger with their bounds, and the texts that come and go. The
 *  store must take an account's requests in their order. Spec: DESIGN D10, D15, D33. Not here: when a save or a read
 *  is due (ledger.ts, texts.ts). @module */
import type { TimerEvent } from '../engine/step.ts';
import { isUnsent, removeCopy } from './copies.ts';
import { isStorable } from './needs.ts';
import type { LedgerRecord } from './needs.ts';
import { RangeSet } from './range-set.ts';
import { doubtsOf } from './receipts.ts';
import type { Entry, Inbox, InboxTimer, Save } from './state.ts';
import { advanceLedger, advanceTexts, eventOf, noteChanged } from './steps.ts';

/** A crash can't lose an unarchived message any more. */
export function secure(inbox: Inbox, entry: Entry): void {
  if (entry.text !== 'unsaved') return;
  inbox.unsaved.delete(entry);
  entry.text = 'safe';
  inbox.ports.secured(entry);
}

/** The last set-aside position that must go, so that the ledger has few messages or few gaps; 0 if none must. */
function lastSurplusIn({ aside, had }: LedgerRecord, count: number, limit: number): number {
  if (count <= limit) return 0;
  // A gap goes with the range before it.
  const ends = [aside, ...had.map(([, ranges]) => ranges)].flatMap((ranges) => ranges.slice(0, -1));
  const byGaps = ends.map(({ upTo }) => upTo).sort((a, b) => b - a)[limit] ?? 0;
  let left = count - limit;
  const { upTo = 0 } = aside.find(({ after, upTo: last }) => (left -= last - after) <= 0) ?? {};
  return Math.min(byGaps, upTo + left);
}

/** Bounds the ledger, and forgets the receipts that no longer matter. */
function trim(inbox: Inbox): void {
  const { needs, ports, readers, shared } = inbox;
  const upTo = lastSurplusIn(needs.record, needs.aside.size, ports.limits.waiting);
  if (upTo > 0) {
    ports.gaveUp(inbox, needs.advanceAll(RangeSet.upTo(upTo), { type: 'limit.reached' }));
    inbox.isChoiceDue = true;
  }
  const mayBeOpen = needs.open.union(doubtsOf(readers));
  const unsettled = mayBeOpen.union(needs.aside).union(shared);
  for (const [name, positions] of needs.had) needs.had.set(name, positions.intersection(unsettled));
  for (const [name, positions] of needs.had) if (positions.size === 0) needs.had.delete(name);
  for (const name of needs.had.keys()) {
    if (needs.had.size <= ports.limits.names) break;
    if (readers.some(({ session }) => session.resourcepart === name)) continue;
    needs.had.delete(name);
    ports.forgot?.(inbox, name);
  }
  for (const room of ['event', 'invitation'] as const)
    needs.ofRooms[room] = needs.ofRooms[room].intersection(mayBeOpen);
}

function save(inbox: Inbox): void {
  const { needs, unsaved, lasting, ports } = inbox;
  trim(inbox);
  ports.save(inbox, { ledger: needs.record, entries: [...unsaved], lasting: lasting.ranges });
}

/** The store has answered a save. */
export function takeSaved(inbox: Inbox, { entries, lasting }: Save, isDone: boolean): void {
  const { needs, unsaved, toCollect, readers } = inbox;
  if (advanceLedger(inbox, { type: isDone ? 'save.confirmed' : 'save.failed' }) === undefined) {
    inbox.lasting = inbox.lasting.difference(new RangeSet(lasting));
    for (const entry of entries) secure(inbox, entry);
    for (const entry of entries) toCollect.push(entry);
    return;
  }
  // What can be neither stored nor delivered goes back, while its sender can still read that.
  for (const entry of readers.length === 0 ? [...unsaved].sort((a, b) => a.position - b.position) : []) {
    if (needs.advance(entry.position, { type: 'sessions.gone' })) inbox.ports.returnToSender(entry);
    toCollect.push(entry);
  }
}

/** The store has answered a read.
 *  @param positions those that the answer covers; one without an entry has expired or was erased
 *  @param found undefined if the store has failed */
export function takeTexts(inbox: Inbox, positions: RangeSet, found: readonly Entry[] | undefined): void {
  const { entries, toOffer, toCollect } = inbox;
  advanceTexts(inbox, { type: found === undefined ? 'read.failed' : 'read.answered' });
  for (const position of inbox.page) if (entries.has(position)) toCollect.push(entries.get(position) as Entry);
  inbox.page = positions;
  if (found === undefined) return;
  for (const entry of found) {
    if (entries.has(entry.position)) continue;
    entries.set(entry.position, entry);
    toOffer.push(entry);
    toCollect.push(entry);
  }
  for (const position of positions) if (!entries.has(position)) loseText(inbox, position);
}

/** A stored message has expired or was erased. An erasure calls this for the texts in memory before its request, so
 *  that no save brings one back, and after it, since a read may. */
export function loseText(inbox: Inbox, position: number): void {
  const entry = inbox.entries.get(position);
  if (inbox.needs.advance(position, { type: 'text.lost' })) noteChanged(inbox);
  for (const reader of inbox.readers) {
    if (isStorable(position)) reader.recent.delete(position);
    reader.login &&= reader.login.filter((copy) => copy.position !== position);
  }
  if (entry === undefined) return;
  secure(inbox, entry);
  for (const copy of entry.copies) if (isUnsent(copy) || copy.stage === 'confirmed') removeCopy(copy);
  inbox.toCollect.push(entry);
  if (entry.text === 'archiving') return;
  inbox.entries.delete(position);
  inbox.ports.left(entry);
}

export function expireInbox(inbox: Inbox, timer: InboxTimer): void {
  const isOfLedger = timer === 'saveDelay';
  const event = eventOf(timer, isOfLedger ? inbox.ledger : inbox.texts);
  if (event === undefined) return;
  if (isOfLedger) hasten(inbox, event);
  else advanceTexts(inbox, event);
}

/** Brings the next save forward, if one is due. */
export function hasten(inbox: Inbox, event: { readonly type: 'save.wanted' } | TimerEvent): void {
  if (advanceLedger(inbox, event) === 'save') save(inbox);
}

/** Whether an inbox may leave memory. */
export const isIdle = ({ readers, ledger, texts, blocked }: Inbox): boolean =>
  readers.length === 0 && ledger.hasTag('saved') && !texts.hasTag('asked') && blocked.size === 0;
