/** What the servers say about messages: their fates, what followed, and what still waits. Not here: whether it is true
 *  (theorems/explanations.ts). @module */
import type { Fate, FollowUp } from '../../src/core/kernel/observer.ts';
import type { WaitingMessage } from '../../src/core/kernel/wait.ts';
import type { Core } from '../../src/core/server.ts';

export class Reports {
  /** By the `id` of their message, in their order. */
  readonly byId = new Map<string, (Fate | FollowUp)[]>();
  /** The latest core of each domain. */
  readonly #cores = new Map<string, Core>();

  /** Listens to the core that a server has started with. */
  watch(domain: string, core: Core): Core {
    const note = (report: Fate | FollowUp): void => {
      const { id = '' } = report;
      this.byId.set(id, [...(this.byId.get(id) ?? []), report]);
    };
    this.#cores.set(domain, core);
    core.observe({ onFate: note, onFollowUp: note });
    return core;
  }

  get waiting(): WaitingMessage[] {
    return [...this.#cores.values()].flatMap((core) => [...(core.waitingMessages?.() ?? [])]);
  }
}
