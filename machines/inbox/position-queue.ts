/** A queue sorted by inbox position. It may hold a flood of messages, so adding and removing at either end take
 *  constant time, and a search takes logarithmic time. @module */

export class PositionQueue<T extends { readonly position: number }> {
  /** Slots before `#start` are empty: `shift` would copy a long array each time. */
  #items: (T | undefined)[] = [];
  #start = 0;

  get first(): T | undefined {
    return this.#items[this.#start];
  }

  /** Inserts an item in order, after any others with the same position. */
  add(item: T): void {
    const items = this.#items;
    if (items.length === 0) this.#items = [item];
    else if ((items.at(-1)?.position ?? 0) <= item.position) items.push(item);
    else if (this.#start > 0 && item.position < (this.first?.position ?? 0)) items[(this.#start -= 1)] = item;
    else items.splice(this.#indexFrom(item.position, true), 0, item);
  }

  /** Takes an item out, if it is there. */
  delete(item: T): void {
    const index = this.first === item ? this.#start : this.#indexOf(item);
    if (index === this.#start) this.#items[this.#start++] = undefined;
    else if (index >= 0) this.#items.splice(index, 1);
    if (2 * this.#start <= this.#items.length) return;
    this.#items = this.#items.slice(this.#start);
    this.#start = 0;
  }

  #indexOf(item: T): number {
    for (let index = this.#indexFrom(item.position); this.#items[index]?.position === item.position; index += 1)
      if (this.#items[index] === item) return index;
    return -1;
  }

  /** The index of the first item that is not before a position; with `isBehind`, of the first that is behind it. */
  #indexFrom(position: number, isBehind = false): number {
    let low = this.#start;
    let high = this.#items.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const found = this.#items[middle]?.position ?? 0;
      if (found < position || (isBehind && found === position)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
