/** Which sequence in the store each position of a log has. The two differ by one offset, until a second process stores
 *  messages for the same user, as during a deployment. @module */
import { STORED_HEAD } from '../../machines/account/positions.ts';
import { RangeSet } from '../../machines/inbox/range-set.ts';
import type { Ranges } from '../../machines/inbox/ranges.ts';

/** The `length` positions behind `position` have the sequences behind `sequence`. */
interface Run {
  readonly position: number;
  readonly sequence: number;
  readonly length: number;
}

export class Sequences {
  readonly #runs: readonly Run[];

  constructor(runs: readonly Run[] = []) {
    this.#runs = runs;
  }

  /** Those of a ledger that has just been loaded. */
  static upTo(head: number): Sequences {
    return new Sequences([{ position: STORED_HEAD - head, sequence: 0, length: head }]);
  }

  sequencesOf(positions: Ranges): RangeSet {
    return this.#translate(positions, 'position', 'sequence');
  }

  positionsOf(sequences: Ranges): RangeSet {
    return this.#translate(sequences, 'sequence', 'position');
  }

  /** Gives the sequences behind a head to the positions that have none, the oldest first.
   *  @param last the head of the log
   *  @param most no sequence is higher
   *  @returns also the last sequence that is given out */
  extended(last: number, head: number, most = Infinity): readonly [Sequences, number] {
    const known = new RangeSet(this.#runs.map(({ position, length }) => rangeOf(position, length)));
    const fresh = new RangeSet([{ after: STORED_HEAD, upTo: last }]).difference(known);
    let [sequences, sequence]: [Sequences, number] = [this, head];
    for (const { after, upTo } of fresh.ranges) {
      const length = Math.min(upTo - after, most - sequence);
      if (length > 0) sequences = sequences.with({ position: after, sequence, length });
      sequence += length;
    }
    return [sequences, sequence];
  }

  with(run: Run): Sequences {
    const last = this.#runs.at(-1);
    if (last === undefined || (['position', 'sequence'] as const).some((key) => last[key] + last.length !== run[key]))
      return new Sequences([...this.#runs, run]);
    return new Sequences(this.#runs.with(-1, { ...last, length: last.length + run.length }));
  }

  #translate(ranges: Ranges, from: 'position' | 'sequence', to: 'position' | 'sequence'): RangeSet {
    const result = new RangeSet();
    for (const run of this.#runs) {
      const [start, shift] = [run[from], run[to] - run[from]];
      for (const { after, upTo } of ranges)
        result.addRange(Math.max(after, start) + shift, Math.min(upTo, start + run.length) + shift);
    }
    return result;
  }
}

export const rangeOf = (after: number, length = 1): Ranges[number] => ({ after, upTo: after + length });
