/** What the servers say about messages: their fates, what followed, and what still waits. Not here: whether it is true
 *  (theorems/explanations.ts). @module */
import type { Fate, FollowUp, Refusal } from '../../src/core/kernel/observer.ts';
import type { WaitingMessage } from '../../src/core/kernel/wait.ts';
import type { Core } from '../../src/core/server.ts';

export class Reports {
  /** By the `id` of their message, in their order. */
  readonly byId = new Map<string, (Fate | FollowUp)[]>();
  /** By the `id` of their message: when its first fate was reported, other than the handover to another server. */
  readonly endedAt = new Map<string, number>();
  /** By the `id` of their request. */
  readonly refusals = new Map<string | undefined, Refusal>();
  /** The latest core of each domain. */
  readonly #cores = new Map<string, Core>();

  /** Listens to the core that a server has started with. */
  watch(domain: string, core: Core, now: () => number): Core {
    const note = (report: Fate | FollowUp): void => {
      const { id = '' } = report;
      this.byId.set(id, [...(this.byId.get(id) ?? []), report]);
      if ('fate' in report && report.reason?.code !== 'to-server' && !this.endedAt.has(id)) this.endedAt.set(id, now());
    };
    this.#cores.set(domain, core);
    core.observe({ onFate: note, onFollowUp: note, onRefusal: (each) => this.refusals.set(each.id, each) });
    return core;
  }

  fatesOf(id: string): Fate[] {
    return (this.byId.get(id) ?? []).filter((report) => 'fate' in report);
  }

  get waiting(): WaitingMessage[] {
    return [...this.#cores.values()].flatMap((core) => [...core.waitingMessages()]);
  }
}
