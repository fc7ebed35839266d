/** Keeps the domains of one process in step while they start and stop. Spec: DESIGN D27. @module */

interface Barrier {
  readonly arrived: Set<string>;
  readonly passed: PromiseWithResolvers<void>;
}

/** Named points, each of which no domain passes before all have reached it. */
export class Barriers {
  readonly #parties: number;
  readonly #barriers = new Map<string, Barrier>();
  #isReleased = false;

  constructor(parties: number) {
    this.#parties = parties;
  }

  /** Settles when all have reached a point. A domain may reach it more than once. */
  reach(name: string, domain: string): Promise<void> {
    const { arrived, passed } = this.#named(name);
    if (arrived.add(domain).size === this.#parties) passed.resolve();
    return passed.promise;
  }

  /** The same for one who only watches. */
  passed(name: string): Promise<void> {
    return this.#named(name).passed.promise;
  }

  /** Lets everybody pass from now on, since a domain will never come. */
  release(): void {
    this.#isReleased = true;
    for (const { passed } of this.#barriers.values()) passed.resolve();
  }

  #named(name: string): Barrier {
    const barrier = this.#barriers.getOrInsertComputed(name, () => ({
      arrived: new Set<string>(),
      passed: Promise.withResolvers<void>(),
    }));
    if (this.#isReleased) barrier.passed.resolve();
    return barrier;
  }
}
