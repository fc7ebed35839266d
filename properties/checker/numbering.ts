/** Small numbers for values, so that the state of a system fits into a few bytes. @module */

/** Numbers states from 0, in the order in which they come. States with the same JSON have the same number. */
export class Numbering<State> {
  readonly states: State[] = [];
  readonly #numbers = new Map<string, number>();

  get size(): number {
    return this.states.length;
  }

  /** @throws RangeError when no state has this number */
  state(number: number): State {
    const state = this.states[number];
    if (state === undefined) throw new RangeError(`no state ${number}`);
    return state;
  }

  /** @param key what tells this state from others, where that is not all of it */
  numberOf(state: State, key = JSON.stringify(state)): number {
    const number = this.#numbers.get(key) ?? this.states.push(state) - 1;
    this.#numbers.set(key, number);
    return number;
  }
}
