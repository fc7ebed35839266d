/** One user's calls of the store: her writes one at a time and in their order, and beside them her reads. A call that
 *  fails holds up no other, and its owner makes it again after a pause. Only this queue follows a call beyond its
 *  timeout. @module */
import type { HubClock } from '../hub/platform.ts';
import type { CallLimit } from './call-limit.ts';

const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 5_000;
/** With an infinite `storeTimeout`, a call is only reported after this time. */
const OVERDUE_MS = 30_000;

export interface StoreCall<Result = unknown> {
  readonly method: 'loadLedger' | 'readTexts' | 'saveLedger' | 'save';
  /** It waits for no write, since a client may wait for it. */
  readonly isRead?: true;
  begin(): Result | PromiseLike<Result>;
  /** If it throws, the result was malformed, and the call has failed. */
  done(result: Result): void;
  /** @param isOpen it has only timed out, so the store may still carry it out, even behind later ones */
  failed(error: unknown, isOpen: boolean): void;
  /** Such a call has ended. Only one that does no harm when it is late may lack this. */
  endedLate?(): void;
}

export interface Surroundings {
  readonly clock: Pick<HubClock, 'setTimeout' | 'clearTimeout'>;
  readonly isClosed: boolean;
  readonly storeTimeout: number;
  readonly calls: CallLimit;
  report(error: unknown): void;
}

export const isPromise = (value: unknown): value is PromiseLike<unknown> =>
  typeof (value as PromiseLike<unknown> | undefined)?.then === 'function';

interface Lane {
  readonly calls: StoreCall[];
  isBusy: boolean;
}

interface Owner {
  /** The user has a client, whose reads need not wait for the calls of other users. */
  hasClient(): boolean;
  onEmpty(): void;
}

export class StoreQueue {
  /** Somebody waits for the queue to run empty, which it never might beside retries. `retryNow` makes up for them. */
  holdsRetries = false;
  readonly #reads: Lane = { calls: [], isBusy: false };
  readonly #writes: Lane = { calls: [], isBusy: false };
  readonly #surroundings: Surroundings;
  readonly #owner: Owner;
  #isRetrying = false;
  #awaitsLimit = false;
  /** How many calls with `endedLate` have timed out, and not ended. A list would retain those that never do. */
  #overdue = 0;
  #pauseMs = FIRST_PAUSE_MS;
  #pause: { readonly timer: unknown; readonly owners: Set<{ retry(): void }> } | undefined;

  constructor(surroundings: Surroundings, owner: Owner) {
    this.#surroundings = surroundings;
    this.#owner = owner;
  }

  get isEmpty(): boolean {
    return this.#reads.calls.length + this.#writes.calls.length === 0;
  }

  /** Whether a call will be made again after a pause, or may have to be corrected when it ends. */
  get hasRetries(): boolean {
    return this.#pause !== undefined || this.hasOverdue;
  }

  get hasOverdue(): boolean {
    return this.#overdue > 0;
  }

  add<Result>(call: StoreCall<Result>): void {
    this.#laneOf(call).calls.push(call);
  }

  #laneOf({ isRead }: StoreCall): Lane {
    return isRead === true ? this.#reads : this.#writes;
  }

  /** Has the owner of a failed call try again after a pause, which doubles while failures go on. */
  retryLater(owner: { retry(): void }): void {
    if (this.#pause === undefined) {
      const expire = () => this.holdsRetries || this.retryNow();
      const timer = this.#surroundings.clock.setTimeout(expire, this.#pauseMs);
      this.#pause = { timer, owners: new Set() };
      this.#pauseMs = Math.min(2 * this.#pauseMs, LONGEST_PAUSE_MS);
    }
    this.#pause.owners.add(owner);
  }

  retryNow(): void {
    const pause = this.#pause;
    const wasRetrying = this.#isRetrying;
    this.#pause = undefined;
    if (pause !== undefined) this.#surroundings.clock.clearTimeout(pause.timer);
    // The queue must not seem to have run empty before each owner has added its calls.
    this.#isRetrying = true;
    for (const owner of pause?.owners ?? []) owner.retry();
    this.#isRetrying = wasRetrying;
    this.proceed();
  }

  /** Makes the calls that wait. With a store that answers at once, all are done when it returns. */
  proceed(): void {
    if (this.#isRetrying) return;
    this.#proceedIn(this.#reads);
    this.#proceedIn(this.#writes);
    if (!this.isEmpty) return;
    if (this.#pause === undefined) this.#pauseMs = FIRST_PAUSE_MS;
    this.#owner.onEmpty();
  }

  #proceedIn(lane: Lane): void {
    for (let call = lane.calls[0]; call !== undefined && !lane.isBusy; call = lane.calls[0]) {
      if (this.#surroundings.calls.isReached && !(call.isRead && this.#owner.hasClient())) return this.#awaitLimit();
      lane.isBusy = true;
      try {
        const result = call.begin();
        if (isPromise(result)) return this.#await(call, result);
        this.#succeed(call, result);
      } catch (error) {
        this.#fail(call, error);
      }
      lane.isBusy = false;
    }
  }

  #awaitLimit(): void {
    if (this.#awaitsLimit) return;
    this.#awaitsLimit = true;
    this.#surroundings.calls.wait(() => {
      this.#awaitsLimit = false;
      this.proceed();
    });
  }

  #await(call: StoreCall, answer: PromiseLike<unknown>): void {
    const { clock, calls, storeTimeout } = this.#surroundings;
    let isOpen = true;
    const end = (conclude: () => void): void => {
      if (!isOpen) return this.#endLate(call);
      isOpen = false;
      clock.clearTimeout(timer);
      conclude();
      calls.end();
      this.#laneOf(call).isBusy = false;
      this.proceed();
    };
    const delayMs = storeTimeout === Infinity ? OVERDUE_MS : storeTimeout;
    const timer = clock.setTimeout(() => {
      const error = new Error(`The store's \`${call.method}\` has not answered within ${delayMs} ms.`);
      if (storeTimeout === Infinity) return this.#surroundings.report(error);
      if (call.endedLate !== undefined) this.#overdue += 1;
      end(() => this.#fail(call, error, true));
    }, delayMs);
    calls.begin();
    Promise.resolve(answer).then(
      (result) => end(() => this.#succeed(call, result)),
      (error: unknown) => end(() => this.#fail(call, error)),
    );
  }

  #endLate(call: StoreCall): void {
    if (call.endedLate === undefined || this.#surroundings.isClosed) return;
    this.#overdue -= 1;
    call.endedLate();
    this.proceed();
  }

  #succeed(call: StoreCall, result: unknown): void {
    try {
      call.done(result);
      this.#laneOf(call).calls.shift();
    } catch (error) {
      this.#fail(call, error);
    }
  }

  #fail(call: StoreCall, error: unknown, isOpen = false): void {
    this.#surroundings.report(error);
    if (this.#surroundings.isClosed) return void this.#laneOf(call).calls.splice(0);
    this.#laneOf(call).calls.shift();
    call.failed(error, isOpen);
  }
}
