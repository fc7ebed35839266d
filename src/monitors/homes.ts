/** The monitors of all homes of one node. Each home is watched by itself, and what was found outlives it. @module */
import type { Core } from '../core/server.ts';
import { Monitors } from './monitors.ts';
import type { Light, Violation } from './monitors.ts';
import { watchedTheorems } from './theorems.ts';

const MOST_VIOLATIONS = 100;

export class HomeMonitors {
  readonly violations: Violation[] = [];
  readonly #onViolation: (violation: Violation, shard: number) => void;
  /** A home ends without a word, and must leave nothing behind here. */
  readonly #byShard = new Map<number, WeakRef<Monitors>>();
  /** By theorem. */
  readonly #broken = new Map<string, number>();

  constructor(onViolation: (violation: Violation, shard: number) => void) {
    this.#onViolation = onViolation;
  }

  /** @returns the core to drive instead */
  watch(core: Core, shard: number): Core {
    const monitors = new Monitors(core, {
      onViolation: (violation) => {
        this.#broken.set(violation.theorem, (this.#broken.get(violation.theorem) ?? 0) + 1);
        if (this.violations.push({ ...violation, sentence: `shard ${shard}: ${violation.sentence}` }) > MOST_VIOLATIONS)
          this.violations.shift();
        this.#onViolation(violation, shard);
      },
    });
    this.#byShard.set(shard, new WeakRef(monitors));
    return monitors.core;
  }

  /** How each theorem stands; how often it was put to the test is forgotten with a home. */
  lights(): readonly Light[] {
    const all = [...this.#byShard.values()].flatMap((monitors) => monitors.deref()?.lights() ?? []);
    return watchedTheorems.map(({ name, statement, spec }) => ({
      name,
      statement,
      spec,
      premises: all.reduce((sum, light) => sum + (light.name === name ? light.premises : 0), 0),
      violations: this.#broken.get(name) ?? 0,
    }));
  }
}
