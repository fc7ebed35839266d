/** The state that all parts of a simulated cluster share: time, randomness, and the record of events. @module */
import { Agenda } from '../world/agenda.ts';
import { Random } from '../world/random.ts';
import type { Event } from './event.ts';
import type { NetworkConditions } from './plan.ts';

type Medium = keyof NetworkConditions['meanDelayMs'];

export class Simulation extends Agenda {
  readonly events: (readonly [ms: number, Event])[] = [];
  /** The number of steps of nodes, clients and the database together. */
  steps = 0;
  onEvent: (event: Event) => void = () => {};
  readonly #conditions: NetworkConditions | undefined;
  readonly #random: Random;

  constructor(conditions: NetworkConditions | undefined) {
    super();
    this.#conditions = conditions;
    this.#random = new Random(conditions?.seed ?? 0);
  }

  tell(event: Event): void {
    this.events.push([this.now, event]);
    this.onEvent(event);
  }

  remark(text: string): void {
    this.tell({ type: 'remarked', text });
  }

  delayOf(medium: Medium): number {
    return this.#conditions === undefined ? 1 : this.#random.around(this.#conditions.meanDelayMs[medium]);
  }

  /** How often a frame arrives. */
  copies(): number {
    const loss = this.#conditions?.loss ?? 0;
    return this.#random.weighted([
      [loss, 0],
      [loss, 2],
      [1 - 2 * loss, 1],
    ]);
  }
}

/** Runs tasks in order, and none while the lane is held. */
export class Lane {
  readonly #simulation: Simulation;
  readonly #held: (() => void)[] = [];
  #holds = 0;
  #lastAt = 0;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  /** Runs a task after the medium's delay. */
  carry(medium: Medium, task: () => void): void {
    const simulation = this.#simulation;
    this.#lastAt = Math.max(this.#lastAt, simulation.now + simulation.delayOf(medium));
    simulation.after(this.#lastAt - simulation.now, () => this.pass(task));
  }

  /** Runs a task as soon as the lane is free. */
  pass(task: () => void): void {
    if (this.#holds + this.#held.length > 0) this.#held.push(task);
    else task();
  }

  hold(ms: number): void {
    this.#holds += 1;
    this.#simulation.after(ms, () => {
      this.#holds -= 1;
      this.#release();
    });
  }

  /** Releases the held tasks one by one, so that something can fail between any two. */
  #release(): void {
    if (this.#holds > 0 || this.#held.length === 0) return;
    this.#held.shift()?.();
    this.#simulation.after(0, () => this.#release());
  }
}
