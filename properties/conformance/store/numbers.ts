/** The numbers that a store chooses: those of archived messages, the sequences of stored ones, and the versions of
 *  rosters. They are above 0, grow for each owner, and never come again, also when an account is made anew. @module */

/** Archive numbers are also unique among all owners. */
export type Kind = 'archive' | 'sequence' | 'version';

/** 0 is the model, and 1 the checked store. */
export type Side = 0 | 1;

interface Pair {
  readonly kind: Kind;
  readonly owner: string;
  readonly numbers: readonly [model: number, store: number];
}

/** Pairs the numbers of the model with those of the store. */
export class Numbers {
  readonly #pairs: Pair[] = [];

  /** One side's number for the nth of an owner that a reply has shown, from 1; the last if there are fewer; else 0.
   *  @param owner undefined for any */
  nth(side: Side, kind: Kind, owner: string | undefined, n: number): number {
    const own = this.#pairs.filter((pair) => pair.kind === kind && pair.owner === (owner ?? pair.owner));
    own.sort((one, other) => one.numbers[0] - other.numbers[0]);
    return own.slice(0, n).at(-1)?.numbers[side] ?? 0;
  }

  has(kind: Kind, owner: string, ofModel: number): boolean {
    return this.#pairs.some((pair) => pair.kind === kind && pair.owner === owner && pair.numbers[0] === ofModel);
  }

  /** The model's number if the store's may stand for it, and otherwise NaN. 0 and null stand only for themselves. */
  fit<N extends number | null | undefined>(
    kind: Kind,
    owner: string,
    ofModel: number | null | undefined,
    ofStore: N,
  ): N {
    if (!ofModel || !ofStore) return ofStore;
    const fits = ({ kind: other, owner: of, numbers: [model, store] }: Pair): boolean =>
      other !== kind
      || (of === owner
        ? Math.sign(ofModel - model) === Math.sign(ofStore - store)
        : kind !== 'archive' || ofStore !== store);
    if (!Number.isSafeInteger(ofStore) || ofStore < 0 || !this.#pairs.every(fits)) return NaN as N;
    if (!this.has(kind, owner, ofModel)) this.#pairs.push({ kind, owner, numbers: [ofModel, ofStore] });
    return ofModel as N;
  }
}
