/** Turns the calls of backend code into orders for the core, and their results into promises. Not here: what the core
 *  does with them (src/core/modules/backend). @module */
import type { StanzaErrorCondition } from '../../../machines/vocabulary.ts';
import type { Call, CallResult } from '../../core/application/call.ts';
import type { Driver } from '../../runtime/driver/driver.ts';
import type { ServerOptions } from '../../runtime/server.ts';
import { BackendError } from './backend-error.ts';

const stopped = { condition: 'service-unavailable', text: 'The server has been stopped.' } as const;

/** What calls need of a server: the core that reports their results, and the way into it. */
interface CalledServer {
  readonly engine: { readonly driven: Pick<ServerOptions, 'core'> };
  readonly feed: Driver['feed'];
}

/** The calls of one server. They reach the core in the order in which they are made. */
export class Calls {
  readonly #parts: CalledServer;
  readonly #waiting = new Map<number, (result: CallResult) => void>();
  #lastId = 0;
  #isRefusing = false;

  constructor(parts: CalledServer) {
    this.#parts = parts;
  }

  /** @returns the value that src/core/application/call.ts describes for the call
   *  @throws (rejects) BackendError */
  async make<Value>(call: Call): Promise<Value> {
    this.requireRunning();
    const id = (this.#lastId += 1);
    // Most servers never make a call, and their cores need no observer.
    if (id === 1)
      this.#parts.engine.driven.core.observe({ onCallResult: (done) => this.#waiting.get(done.id)?.(done.result) });
    const result = await new Promise<CallResult>((resolve) => {
      this.#waiting.set(id, resolve);
      this.#parts.feed({ type: 'call.made', id, call });
    });
    this.#waiting.delete(id);
    if ('value' in result) return result.value as Value;
    // A submission has two addresses, and its refusals name the one that they concern.
    const subject = call.type === 'message.submit' ? '' : `${call.address}: `;
    throw new BackendError(result.condition, subject + (result.text ?? result.condition));
  }

  /** @throws BackendError once the server stops */
  requireRunning(): void {
    if (this.#isRefusing) throw new BackendError(stopped.condition, stopped.text);
  }

  /** Refuses new calls. One that comes during a stop could keep the core from saving its sessions. */
  refuse(): void {
    this.#isRefusing = true;
  }

  /** Refuses new calls, and rejects those that have no result when the server has stopped. */
  async during(stop: () => Promise<void>): Promise<void> {
    this.refuse();
    try {
      await stop();
    } finally {
      for (const settle of this.#waiting.values()) settle(stopped);
    }
  }
}

/** Whether a call succeeds; false when it is refused with one of these conditions. */
export function succeeds(call: Promise<unknown>, ...expected: readonly StanzaErrorCondition[]): Promise<boolean> {
  return call.then(
    () => true,
    (error: unknown) => {
      if (error instanceof BackendError && expected.includes(error.condition)) return false;
      throw error;
    },
  );
}
