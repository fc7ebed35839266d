/** The events that were sent to the actors of this program, and that they have not taken yet. XState reports a step
 *  when it is over, which is after the steps that it has caused in other actors. So only the order of sending has each
 *  cause before its effects. @module */

/** How many waiting events of one actor are remembered. */
const MOST_EVENTS = 1_000;

interface Sent<Sender> {
  readonly event: object;
  readonly sender: Sender;
  /** Counts the events of all actors. */
  readonly order: number;
}

export class SentEvents<Sender> {
  /** By actor, because `forwardTo` sends one event object to several. */
  readonly #mailboxes = new WeakMap<object, Sent<Sender>[]>();
  #count = 0;

  add(actor: object, event: object, sender: Sender): void {
    const waiting = this.#mailboxes.getOrInsert(actor, []);
    this.#count += 1;
    if (waiting.push({ event, sender, order: this.#count }) > MOST_EVENTS) waiting.shift();
  }

  /** @returns undefined for an event whose sending XState has not reported */
  take(actor: object, event: object): Sent<Sender> | undefined {
    const waiting = this.#mailboxes.get(actor) ?? [];
    const index = waiting.findIndex((each) => each.event === event);
    return index < 0 ? undefined : waiting.splice(index, 1)[0];
  }
}
