/** Choices that follow from a seed. @module */
import { hash } from 'node:crypto';

export class Dice {
  readonly #seed: string;
  #throws = 0;

  constructor(seed: string) {
    this.#seed = seed;
  }

  between(least: number, most: number): number {
    return (
      least
      + ((most - least) * hash('sha256', `${this.#seed} ${(this.#throws += 1)}`, 'buffer').readUInt32BE()) / 2 ** 32
    );
  }

  pick<T>(among: readonly T[]): T {
    return among[Math.floor(this.between(0, among.length))] as T;
  }

  shuffle<T>(all: readonly T[]): T[] {
    return all
      .map((each) => ({ each, place: this.between(0, 1) }))
      .sort((a, b) => a.place - b.place)
      .map(({ each }) => each);
  }
}
