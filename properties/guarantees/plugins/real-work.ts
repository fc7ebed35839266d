/** Makes simulated time wait for the real I/O of a plugin or an extension. It would otherwise run past each timeout
 *  during the first request to a backend. @module */
import type { Effect } from '../../../src/core/effect.ts';
import { isVerdictRequest } from '../../../src/core/kernel/promised.ts';
import type { Core } from '../../../src/core/server.ts';
import { isDoneWithin } from '../../../src/support/deadline.ts';
import type { EventLoop } from '../../simulator/environment/event-loop.ts';

/** How much simulated time may pass before the work that waits for a call is looked at again. */
const CALL_MS = 1_000;

/** The promises of a plugin's code in one world. Its calls of the server are the exception: only the simulation can
 *  answer those, so time runs while one is open. */
export class RealWork {
  readonly #loopOf: () => EventLoop;
  readonly #calls = new Set<Promise<unknown>>();
  /** Resolves when a call begins or ends. */
  #change = Promise.withResolvers<void>();

  constructor(loopOf: () => EventLoop) {
    this.#loopOf = loopOf;
  }

  /** Keeps the world from coming to rest before some work has settled.
   *  @param limitMs after so much real time the world goes on without it */
  async hold<T>(work: Promise<T>, limitMs = Infinity): Promise<T> {
    const loop = this.#loopOf();
    let isOver = false;
    const over = Promise.allSettled([isDoneWithin(globalThis, limitMs, work)]).then(() => void (isOver = true));
    do {
      const next = Promise.race([over, this.#change.promise]);
      if (this.#calls.size === 0) await loop.thread(next);
      else await Promise.race([next, new Promise<void>((resolve) => loop.io(CALL_MS, resolve, true))]);
    } while (!isOver);
    return work;
  }

  noteCall(call: Promise<unknown>): void {
    this.#calls.add(call);
    this.#noteChange();
    void Promise.allSettled([call]).then(() => this.#calls.delete(call) && this.#noteChange());
  }

  /** A server that has ended answers none of its open calls. */
  forgetCalls(): void {
    this.#calls.clear();
    this.#noteChange();
  }

  /** The same core, for whose asynchronous hooks the world waits. */
  around(core: Core): Core {
    const held = (effect: Effect): Effect => {
      if (effect.type !== 'store') return effect;
      const request: { readonly op: string } = effect.operation;
      if (!isVerdictRequest(request)) return effect;
      const verdict = this.hold(request.verdict, request.timeoutMs);
      // A server that ends meanwhile never looks at the verdict.
      verdict.catch(() => {});
      return { ...effect, operation: { ...request, verdict } as never };
    };
    return {
      ...core,
      step: (input, at) => core.step(input, at).map(held),
      order: (order, at) => core.order(order, at).map(held),
    };
  }

  #noteChange(): void {
    this.#change.resolve();
    this.#change = Promise.withResolvers();
  }
}
