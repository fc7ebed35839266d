/** The range of its archive that a client has read without a gap. Those messages are not sent to it again from the
 *  offline store. Spec: XEP-0313 §6.3. @module */

/** A range of archive numbers that was read without a gap. */
export class Fetched {
  #after = Infinity;
  #upTo = -Infinity;

  /** A page was read that leaves out nothing between these numbers.
   *  @param after the number behind which it begins
   *  @param upTo its last */
  add(after: number, upTo: number): void {
    const isAdjacent = after <= this.#upTo && upTo >= this.#after;
    this.#after = isAdjacent ? Math.min(this.#after, after) : after;
    this.#upTo = isAdjacent ? Math.max(this.#upTo, upTo) : upTo;
  }

  /** The range, as the arguments of `add`; undefined while nothing was read. */
  get range(): readonly [after: number, upTo: number] | undefined {
    return this.#after > this.#upTo ? undefined : [this.#after, this.#upTo];
  }

  has(number: number | undefined): boolean {
    return number !== undefined && number > this.#after && number <= this.#upTo;
  }
}
