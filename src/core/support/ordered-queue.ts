/** In-order processing with a limit, for a client's stream, a peer's stream and the requests for one bare JID. Items
 *  begin in the order in which they came. Spec: RFC 6120 §10.1. Not here: which items may overlap, and what
 *  processing one means (streams/queue.ts, federation/inbox.ts, homes/request-queue.ts). @module */

/** The state of one queue. It is plain fields, so that a stream is its own queue and allocates nothing for it. */
export interface QueueState<Item> {
  /** Items that have not begun, the oldest first. */
  queue: Item[];
  /** Items that have begun and wait for the store. The queue's owner counts them. */
  tasks: number;
  /** All running items are writes whose order the store keeps, so that further writes may join them. */
  isStoring: boolean;
  /** `drain` is running, further up the call stack. */
  isProceeding: boolean;
  /** The backlog has reached the limit, and has not yet fallen below half of it. */
  isPaused: boolean;
}

/** The part of the core that holds the limit. */
export interface Limited {
  readonly config: { readonly backlogLimit: number };
}

/** What differs between the kinds of queue. */
export interface QueueRules<Core, State, Item> {
  /** Whether the oldest item may begin now. */
  mayBegin(core: Core, state: State, item: Item): boolean;
  begin(core: Core, state: State, item: Item): void;
  /** Stops or restarts the source of the items. A source that waits for answers slows down without it. */
  setPaused?(core: Core, state: State, isPaused: boolean): void;
}

/** Whether one more write may join the running ones. */
export function hasRoomForWrite({ config }: Limited, { isStoring, tasks }: QueueState<unknown>): boolean {
  return isStoring && tasks < config.backlogLimit;
}

/** The operations on one kind of queue. No item is ever refused: at the limit the source is paused. */
export class OrderedQueue<Core extends Limited, State extends QueueState<Item>, Item> {
  readonly #rules: QueueRules<Core, State, Item>;

  constructor(rules: QueueRules<Core, State, Item>) {
    this.#rules = rules;
  }

  /** Begins an item now, or keeps it until its turn.
   *  @returns whether the item has to wait */
  add(core: Core, state: State, item: Item): boolean {
    if (state.queue.length === 0 && this.#rules.mayBegin(core, state, item)) {
      this.#rules.begin(core, state, item);
      return false;
    }
    if (state.queue.push(item) >= core.config.backlogLimit) this.#setPaused(core, state, true);
    return true;
  }

  /** Begins every waiting item whose turn has come. The owner calls it whenever `mayBegin` may have become true. */
  drain(core: Core, state: State): void {
    // An item that ends at once calls `drain` again. The outer loop goes on, so the stack does not grow.
    if (state.isProceeding) return;
    state.isProceeding = true;
    try {
      for (let next = state.queue[0]; next !== undefined; next = state.queue[0]) {
        if (!this.#rules.mayBegin(core, state, next)) break;
        state.queue.shift();
        this.#rules.begin(core, state, next);
      }
    } finally {
      state.isProceeding = false;
    }
    if (state.queue.length < core.config.backlogLimit / 2) this.#setPaused(core, state, false);
  }

  #setPaused(core: Core, state: State, isPaused: boolean): void {
    if (state.isPaused === isPaused) return;
    state.isPaused = isPaused;
    this.#rules.setPaused?.(core, state, isPaused);
  }
}
