/** The sets of the ledger, which alone say who needs which message of an account. Spec: DESIGN D10, D33. Not here: how
 *  an event moves a position between them (message.ts), when they are saved (ledger.ts). @module */
import { memoized } from '../engine/memoized-step.ts';
import type { Ranges } from './ranges.ts';
import { stepMessage } from './message.ts';
import type { MessageEvent } from './message.ts';
import { RangeSet } from './range-set.ts';

/** What the store keeps of an account's log, beside the texts. */
export interface LedgerRecord {
  /** The last position that the record knows of. Whatever lies beyond it is unreceived. */
  readonly head: number;
  /** No client has received these. */
  readonly open: Ranges;
  /** Only clients without presence have received these. */
  readonly aside: Ranges;
  /** For each resourcepart, which of `aside` it has received; the oldest name comes first. */
  readonly had: readonly (readonly [resourcepart: string, positions: Ranges])[];
}

/** The ledger as a store gives it: `open` has all that is unreceived and still has a text, and `head` covers that. */
export interface LoadedLedger extends LedgerRecord {
  /** Which of `open` are rooms' events, and which the server's invitations. */
  readonly events: Ranges;
  readonly invitations: Ranges;
}

/** What is never stored lies so far behind the position before it, and so splits no range. */
const TICK = 2 ** -16;

/** Whether a position is that of a message which is stored for an absent user. */
export const isStorable: (position: number) => boolean = Number.isInteger;

const step = memoized(stepMessage);
type State = typeof step.initial;
const OPEN = step.initial;
const ASIDE = step(OPEN, { type: 'copy.seen' }).state;
const RECEIVED = step(OPEN, { type: 'copy.received' }).state;

export class Needs {
  head: number;
  open: RangeSet;
  aside: RangeSet;
  /** In memory this has further receipts, which the next save trims. */
  readonly had: Map<string, RangeSet>;
  /** These have limits of their own while they are open. */
  readonly ofRooms: Record<'event' | 'invitation', RangeSet>;
  /** The open positions that are never stored. */
  readonly #passing = new Set<number>();

  constructor({ head, open, aside, had, events, invitations }: LoadedLedger) {
    this.head = head;
    this.open = new RangeSet(open);
    this.aside = new RangeSet(aside);
    this.had = new Map(had.map(([name, positions]) => [name, new RangeSet(positions)]));
    this.ofRooms = { event: new RangeSet(events), invitation: new RangeSet(invitations) };
  }

  /** Gives out the next position. */
  append(isWhole: boolean, isOpen: boolean): number {
    if (isWhole) this.head = Math.floor(this.head) + 1;
    // A long run of presence steps over a whole position, which stays a hole.
    else this.head += isStorable(this.head + TICK) ? 2 * TICK : TICK;
    if (isOpen) (isWhole ? this.open : this.#passing).add(this.head);
    return this.head;
  }

  /** Opens a position that another host has given out. */
  restore(position: number): void {
    (isStorable(position) ? this.open : this.#passing).add(position);
  }

  isOpen(position: number): boolean {
    return isStorable(position) ? this.open.has(position) : this.#passing.has(position);
  }

  isAside(position: number): boolean {
    return isStorable(position) && this.aside.has(position);
  }

  isNeeded(position: number): boolean {
    return this.isOpen(position) || this.isAside(position);
  }

  hasHad(resourcepart: string, position: number): boolean {
    return isStorable(position) && this.had.get(resourcepart)?.has(position) === true;
  }

  hadBy(resourcepart: string): RangeSet {
    return this.had.get(resourcepart) ?? new RangeSet();
  }

  noteHad(resourcepart: string, position: number): void {
    const had = this.hadBy(resourcepart);
    if (had.size === 0) this.had.set(resourcepart, had);
    had.add(position);
  }

  /** Advances one message.
   *  @returns whether it has another state now */
  advance(position: number, event: MessageEvent): boolean {
    const before = this.isOpen(position) ? OPEN : this.isAside(position) ? ASIDE : RECEIVED;
    const { state, ignored } = step(before, event);
    if (ignored) return false;
    this.#setOf(before, position)?.delete(position);
    this.#setOf(state, position)?.add(position);
    return true;
  }

  #setOf(state: State, position: number): RangeSet | Set<number> | undefined {
    if (state.hasTag('open')) return isStorable(position) ? this.open : this.#passing;
    return state.hasTag('aside') ? this.aside : undefined;
  }

  /** Advances many messages that are stored for an absent user.
   *  @returns those that have another state now */
  advanceAll(positions: RangeSet, event: MessageEvent): RangeSet {
    const parts = [
      [OPEN, positions.intersection(this.open)],
      [ASIDE, positions.intersection(this.aside)],
      [RECEIVED, positions.difference(this.open).difference(this.aside)],
    ] as const;
    let moved = new RangeSet();
    for (const [before, part] of parts) {
      const { state, ignored } = step(before, event);
      if (ignored || part.size === 0) continue;
      this.open = this.open[state.hasTag('open') ? 'union' : 'difference'](part);
      this.aside = this.aside[state.hasTag('aside') ? 'union' : 'difference'](part);
      moved = moved.union(part);
    }
    return moved;
  }

  get record(): LedgerRecord {
    const { head, open, aside } = this;
    const all = [...this.had].map(([name, positions]) => [name, positions.intersection(aside).ranges] as const);
    const had = all.filter(([, ranges]) => ranges.length > 0);
    return { head: Math.floor(head), open: open.ranges, aside: aside.ranges, had };
  }
}
