/** What the systems of two machines share: a bounded queue in each direction, and the record of a move. Not here: what
 *  they send each other (ends/ends.ts, subscriptions/pair.ts). @module */
import type { Transition } from '../../src/core/kernel/observer.ts';
import type { Move, System } from './explore.ts';

export type Side = 0 | 1;
export const SIDES: readonly Side[] = [0, 1];
export const NAMES = ['u', 'v'] as const;
export const otherOf = (side: Side): Side => (side === 0 ? 1 : 0);

/** A state has the system's own bytes, then for each side the length and the items of its outgoing queue. */
export abstract class TwoSided<Witness> implements System {
  readonly initial: Uint8Array;
  /** How often each thing has happened. */
  readonly seen = new Map<Witness, number>();
  /** How much may be on its way from one side. */
  readonly capacity: number;
  /** The state that the current move changes. */
  protected readonly state: Uint8Array;
  /** What the machines do in that move, while {@link did} asks. */
  protected transitions: Transition[] | undefined;
  readonly #ownBytes: number;
  #broken: string[] = [];
  #shown = '';

  constructor(ownBytes: number, capacity: number) {
    this.#ownBytes = ownBytes;
    this.capacity = capacity;
    this.initial = new Uint8Array(ownBytes + 2 * (1 + capacity));
    this.state = this.initial.slice();
  }

  abstract moves(state: Uint8Array, visit: (move: Move) => void): void;

  /** Judges one side after each move. */
  protected abstract judge(side: Side): void;

  did(before: Uint8Array, label: string): readonly Transition[] {
    let did: readonly Transition[] = [];
    this.transitions = [];
    this.moves(before, (move) => {
      if (move.label === label) did = this.transitions ?? [];
      this.transitions = [];
    });
    this.transitions = undefined;
    return did;
  }

  /** A state that nothing leaves was judged with the move that led to it. */
  atRest(): readonly string[] {
    return [];
  }

  protected attempt(before: Uint8Array, visit: (move: Move) => void, label: string, act: () => void): void {
    this.state.set(before);
    this.#broken = [];
    this.#shown = '';
    act();
    for (const side of SIDES) this.judge(side);
    visit({ label, state: this.state, shown: this.#shown, broken: this.#broken });
  }

  protected fail(statement: string): void {
    if (!this.#broken.includes(statement)) this.#broken.push(statement);
  }

  protected show(what: string): void {
    this.#shown += this.#shown === '' ? what : `, ${what}`;
  }

  protected count(witness: Witness): void {
    this.seen.set(witness, (this.seen.get(witness) ?? 0) + 1);
  }

  /** The index of the byte that holds the length of a side's queue. */
  protected queueOf(side: Side): number {
    return this.#ownBytes + side * (1 + this.capacity);
  }

  /** Whether a side has sent such an item, and the other has not taken it. */
  protected isQueued(side: Side, isSuch: (item: number) => boolean): boolean {
    const at = this.queueOf(side);
    for (let place = this.state[at] ?? 0; place > 0; place -= 1) if (isSuch(this.state[at + place] ?? 0)) return true;
    return false;
  }

  /** @param overflow the statement that is broken if the queue is full */
  protected push(side: Side, item: number, overflow: string): void {
    const at = this.queueOf(side);
    const length = this.state[at] ?? 0;
    if (length === this.capacity) return this.fail(overflow);
    this.state[at + 1 + length] = item;
    this.state[at] = length + 1;
  }

  protected shift(side: Side): number {
    const at = this.queueOf(side);
    const length = this.state[at] ?? 0;
    const first = this.state[at + 1] ?? 0;
    for (let place = at + 1; place < at + length; place += 1) this.state[place] = this.state[place + 1] ?? 0;
    this.state[at + length] = 0;
    this.state[at] = length - 1;
    return first;
  }
}
