/** What the store has of one log in memory, and the changes between the two. The store takes a change only on top of
 *  the revision that it was made for. So a call that is carried out late does no harm, and neither does a second
 *  process. Spec: DESIGN D15, D33. Not here: the calls (log-calls.ts). @module */
import type { AccountLedger } from '../../machines/account/api.ts';
import type { MessageEntry } from '../../machines/account/records.ts';
import { RangeSet } from '../../machines/inbox/range-set.ts';
import type { Ranges } from '../../machines/inbox/ranges.ts';
import type { Inbox } from '../../machines/inbox/state.ts';
import type { LedgerChange, StoredLedger } from './api.ts';
import { Sequences, rangeOf } from './sequences.ts';
import type { Tracked } from './tracked.ts';

export const EMPTY_LEDGER: AccountLedger = { head: 0, open: [], aside: [], had: [] };

export const neededIn = ({ open, aside }: AccountLedger = EMPTY_LEDGER): RangeSet => new RangeSet([...open, ...aside]);

const needsOf = ({ open, aside, had }: AccountLedger = EMPTY_LEDGER): string => JSON.stringify([open, aside, had]);

/** A change that the store is to make. */
export interface Attempt {
  /** Undefined if the store needs none. */
  readonly change: LedgerChange<unknown> | undefined;
  /** The store has made it. */
  confirm(): void;
}

export class StoredLog {
  readonly log: Inbox;
  /** What this log's revisions begin with. */
  readonly #writer: string;
  #ledger: StoredLedger | undefined;
  sequences: Sequences;
  #changes = 0;
  /** A change of `#ledger` was asked for, and may have been made, or may yet be. */
  #isInDoubt = false;

  /** @param writer a text that no other log and no other process has */
  constructor(log: Inbox, ledger: StoredLedger | undefined, writer: string) {
    [this.log, this.#ledger, this.#writer] = [log, ledger, `${writer}.`];
    this.sequences = Sequences.upTo(this.#head);
  }

  get #head(): number {
    return this.#ledger?.head ?? 0;
  }

  /** The change that gives the store the log as it is, with the texts of some entries. The other unsaved ones are left
   *  out of the ledger. */
  attempt(entries: readonly MessageEntry[]): Attempt {
    const [{ needs, lasting }, before] = [this.log, this.#ledger];
    const [sequences, head] = this.sequences.extended(Math.floor(needs.head), this.#head);
    const texts = entries
      .map(({ position, message }) => {
        return { sequence: sequences.sequencesOf([rangeOf(position - 1)]).last, message: (message as Tracked).message };
      })
      .sort((one, other) => one.sequence - other.sequence);
    const stored = neededIn(before).union(new RangeSet(texts.map(({ sequence }) => rangeOf(sequence - 1))));
    const open = sequences.sequencesOf(needs.open.ranges).intersection(stored);
    const aside = sequences.sequencesOf(needs.aside.ranges).intersection(stored).difference(open);
    const had = needs.record.had
      .map(([name, ranges]) => [name, sequences.sequencesOf(ranges).intersection(aside).ranges] as const)
      .filter(([, ranges]) => ranges.length > 0);
    const revision = this.#writer + (this.#changes += 1);
    const ledger = { revision, head, open: open.ranges, aside: aside.ranges, had };
    if (!this.#isInDoubt && texts.length === 0 && needsOf(ledger) === needsOf(before))
      return { change: undefined, confirm() {} };
    this.#isInDoubt = true;
    const removed = stored.difference(open).difference(aside).ranges;
    const fresh = aside.difference(new RangeSet(before?.aside));
    const expiring = fresh.difference(sequences.sequencesOf(lasting.ranges)).ranges;
    return {
      change: { previous: before?.revision, ledger, texts, removed, expiring },
      confirm: () => void ([this.#ledger, this.sequences, this.#isInDoubt] = [ledger, sequences, false]),
    };
  }

  /** Follows the ledger that the store has. The log gets the messages that another process has added, within a step. */
  follow(ledger: StoredLedger | undefined): void {
    if (ledger?.revision === this.#ledger?.revision) return;
    // The user was removed.
    if (ledger === undefined || ledger.head < this.#head) [this.#ledger, this.sequences] = [undefined, new Sequences()];
    if (ledger?.revision.startsWith(this.#writer) === true)
      [this.sequences] = this.sequences.extended(Math.floor(this.log.needs.head), this.#head, ledger.head);
    else if (ledger !== undefined) this.#append(ledger, neededIn(ledger).difference(neededIn(this.#ledger)));
    [this.#ledger, this.#isInDoubt] = [ledger, false];
  }

  #append({ open, aside, had }: AccountLedger, added: RangeSet): void {
    const { needs } = this.log;
    let fresh = new Sequences();
    for (const { after, upTo } of added.ranges) {
      const run = { position: Math.floor(needs.head), sequence: after, length: upTo - after };
      [this.sequences, fresh, needs.head] = [this.sequences.with(run), fresh.with(run), run.position + run.length];
    }
    const join = (own: RangeSet, others: Ranges): RangeSet => own.union(fresh.positionsOf(others));
    [needs.open, needs.aside] = [join(needs.open, open), join(needs.aside, aside)];
    for (const [name, ranges] of had) needs.had.set(name, join(needs.hadBy(name), ranges));
    this.log.isChoiceDue = true;
  }
}
