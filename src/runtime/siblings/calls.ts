/** Carries a call from one domain's core to another's. Not here: what the calls mean
 *  (src/core/application/sibling-call.ts). @module */
import type { SiblingCall } from '../../core/application/sibling-call.ts';

type Answerer = (call: SiblingCall) => Promise<unknown>;

/** Homes of two domains that move at once could otherwise wait for each other. A call may be repeated, and goes on
 *  where the last one has ended. */
const DEADLINE_MS = 30_000;

export class SiblingCalls {
  readonly #answerers = new Map<string, { readonly answer: Answerer; readonly pending: Set<() => void> }>();

  /** Lets a domain answer from now on.
   *  @returns ends that, and fails the calls that have no answer yet, so that no caller's stop waits for them */
  answer(domain: string, answer: Answerer): () => void {
    const pending = new Set<() => void>();
    this.#answerers.set(domain, { answer, pending });
    return () => {
      this.#answerers.delete(domain);
      for (const fail of pending) fail();
    };
  }

  /** @throws (rejects) when the domain has failed, is late, or is not running */
  async make(call: SiblingCall): Promise<unknown> {
    const answerer = this.#answerers.get(call.address);
    if (answerer === undefined) throw new Error(`${call.address} is not running.`);
    const { promise: failed, reject } = Promise.withResolvers<never>();
    const fail = (): void => reject(new Error(`${call.address} has not answered.`));
    const deadline = setTimeout(fail, DEADLINE_MS);
    answerer.pending.add(fail);
    try {
      // The caller is in a step of its core, which the other's work must not join.
      return await Promise.race([Promise.resolve(call).then(answerer.answer), failed]);
    } finally {
      clearTimeout(deadline);
      answerer.pending.delete(fail);
    }
  }
}
