/** Two systems in lockstep: the same thing happens to both, and whatever can be seen of it is compared.
 *  Not here: which two (run.ts). @module */
import { movesOf } from '../checker/explore.ts';
import type { Move, System } from '../checker/explore.ts';

/** The name of the only thing that can be wrong. */
export const DIFFERS = 'differs';

/** Two systems that are to be the same from outside. A state is the one's and then the other's. */
export class Lockstep implements System {
  readonly initial: Uint8Array;
  readonly #one: System;
  readonly #other: System;
  readonly #next: Uint8Array;

  constructor(one: System, other: System) {
    this.#one = one;
    this.#other = other;
    this.initial = Uint8Array.of(...one.initial, ...other.initial);
    this.#next = this.initial.slice();
  }

  moves(state: Uint8Array, visit: (move: Move) => void): void {
    const [here, there] = this.#parts(state);
    const expected = new Map(movesOf(this.#one, here).map((move) => [move.label, move]));
    this.#other.moves(there, (move) => {
      const { label } = move;
      const match = expected.get(label);
      const isSame = match?.shown === move.shown;
      visit({ label, state: this.#joined(match?.state ?? here, move.state), shown: move.shown, broken: isSame ? [] : [DIFFERS] });
      expected.delete(label);
    });
    for (const [label, move] of expected) visit({ label, state: this.#joined(move.state, there), shown: move.shown, broken: [DIFFERS] });
  }

  atRest(state: Uint8Array): readonly string[] {
    const [here, there] = this.#parts(state);
    return this.#one.atRest(here).toSorted().join() === this.#other.atRest(there).toSorted().join() ? [] : [DIFFERS];
  }

  /** Good until the next call. */
  #joined(here: Uint8Array, there: Uint8Array): Uint8Array {
    this.#next.set(here);
    this.#next.set(there, here.length);
    return this.#next;
  }

  #parts(state: Uint8Array): readonly [here: Uint8Array, there: Uint8Array] {
    const { length } = this.#one.initial;
    return [state.slice(0, length), state.slice(length)];
  }
}
