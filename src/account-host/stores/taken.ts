/** Which messages of an `append` a store writes: those that it has room for, and has not taken before. @module */
import type { AccountsStore } from '../api.ts';

type Messages<Message> = Parameters<AccountsStore<Message>['append']>[1];

/** A store remembers at least so many ids. A call is repeated within seconds, and a forgotten id costs a duplicate. */
const REMEMBERED = 20_000;

export interface AppendPlan<Message> {
  /** The answer of `append`. */
  readonly taken: readonly boolean[];
  /** The messages to write, and the ids to remember once that is done. */
  readonly rows: Messages<Message>;
  readonly ids: readonly string[];
}

/** The ids of the messages that a store has taken lately. They outlast the messages, since a repeated call may come
 *  after a delivery. */
export class TakenIds {
  #newer = new Set<string>();
  #older = new Set<string>();

  add(user: string, ids: readonly string[]): void {
    if (this.#newer.size >= REMEMBERED) [this.#older, this.#newer] = [this.#newer, new Set()];
    for (const id of ids) this.#newer.add(JSON.stringify([user, id]));
  }

  /** @param room for so many unreceived messages. One that is set aside needs none. */
  plan<Message>(
    user: string,
    messages: Messages<Message>,
    given: readonly string[] | undefined,
    room: number,
  ): AppendPlan<Message> {
    // A wrapper that splits a batch may pass on the ids of the whole, which would then name other messages.
    const ids = given?.length === messages.length ? given : [];
    const known = ids.map((id) => this.#has(JSON.stringify([user, id])));
    let count = 0;
    const taken = messages.map(({ had }, index) => known[index] || had !== undefined || (count += 1) <= room);
    const isNew = (_: unknown, index: number) => taken[index] && !known[index];
    return { taken, rows: messages.filter(isNew), ids: ids.filter(isNew) };
  }

  #has(key: string): boolean {
    return this.#newer.has(key) || this.#older.has(key);
  }
}
