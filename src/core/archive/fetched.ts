/** What a client has read of an archive in one piece: it is not sent that again as stored messages. Spec: XEP-0313 §6.3. @module */

/** The numbers between two, as far as they were read without a gap. */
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

  /** As `add` takes it; undefined while nothing was read. */
  get range(): readonly [after: number, upTo: number] | undefined {
    return this.#after > this.#upTo ? undefined : [this.#after, this.#upTo];
  }

  has(number: number | undefined): boolean {
    return number !== undefined && number > this.#after && number <= this.#upTo;
  }
}
