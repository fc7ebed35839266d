/** Sends a message for backend code and waits for its fate. The message takes the way of any other: only the caller
 *  waits here. @module */
import type { Element } from 'ltx';
import type { Kernel } from '../../kernel/kernel.ts';
import type { Fate } from '../../kernel/observer.ts';
import { perCore } from '../../kernel/per-core.ts';
import type { Task } from '../../store/task.ts';

type Waiter = (fate: Fate | null) => void;

const keyOf = (from: string | undefined, id: string | undefined): string => `${from} ${id}`;

/** The callers that wait at one core. It is observed only while there are any, since reports cost time. */
class Waiters {
  readonly #kernel: Kernel;
  /** By sender and `id`, the oldest first. */
  readonly #waiting = new Map<string, readonly Waiter[]>();
  #stopObserving: (() => void) | undefined;
  #lastTimer = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  add(key: string, timeoutMs: number, done: Waiter): void {
    const timer = `fate ${(this.#lastTimer += 1)}`;
    const waiter: Waiter = (fate) => {
      this.#kernel.cancelTimer(timer);
      this.#remove(key, waiter);
      done(fate);
    };
    this.#waiting.set(key, [...(this.#waiting.get(key) ?? []), waiter]);
    this.#kernel.startTimer(timer, 'requestTimeout', () => waiter(null), timeoutMs);
    this.#stopObserving ??= this.#kernel.wiring.observe({
      onFate: (fate) => this.#waiting.get(keyOf(fate.from, fate.id))?.[0]?.(fate),
    });
  }

  #remove(key: string, waiter: Waiter): void {
    const others = this.#waiting.get(key)?.filter((each) => each !== waiter) ?? [];
    if (others.length > 0) this.#waiting.set(key, others);
    else this.#waiting.delete(key);
    if (this.#waiting.size > 0) return;
    this.#stopObserving?.();
    this.#stopObserving = undefined;
  }
}

const waitersOf = perCore((kernel: Kernel) => new Waiters(kernel));

/** @param message with a prepared `from`
 *  @returns null when the message has no fate after the time */
export function* sendAndAwaitFate(kernel: Kernel, message: Element, timeoutMs: number): Task<Fate | null> {
  const waiters = waitersOf(kernel);
  return yield* kernel.until<Fate | null>((done) => {
    waiters.add(keyOf(message.attrs.from, message.attrs.id), timeoutMs, done);
    kernel.submit(message);
  });
}
