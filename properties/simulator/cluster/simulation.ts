/** The state that all parts of a simulated cluster share: time, randomness, and the record of events. @module */
import { EventLoop } from '../environment/event-loop.ts';
import { Line } from '../environment/line.ts';
import { Random } from '../../random/world/random.ts';
import type { Event } from './event.ts';
import type { NetworkConditions } from './plan.ts';

/** Makes a function that has `run` called at the end of the task, however often it is called in that task. */
export function oncePerTask(run: () => void): () => void {
  let isDue = false;
  return () => {
    if (isDue) return;
    isDue = true;
    queueMicrotask(() => {
      isDue = false;
      run();
    });
  };
}

export class Simulation extends EventLoop {
  readonly events: (readonly [ms: number, Event])[] = [];
  readonly random: Random;
  /** Notes that a node, a client or the database has acted in this task. */
  readonly step = oncePerTask(() => this.onStep());
  onStep: () => void = () => {};
  onEvent: (event: Event) => void = () => {};
  readonly #conditions: NetworkConditions | undefined;

  constructor(conditions: NetworkConditions | undefined) {
    super();
    this.#conditions = conditions;
    this.random = new Random(conditions?.seed ?? 0);
  }

  tell(event: Event): void {
    this.events.push([this.now, event]);
    this.onEvent(event);
  }

  remark(text: string): void {
    this.tell({ type: 'remarked', text });
  }

  /** Makes a connection between a client and a machine. */
  line(): Line {
    const latencyMs = 2 * (this.#conditions?.meanDelayMs.socket ?? 0);
    return new Line(this, this.random, { latencyMs, bufferBytes: Infinity }, true);
  }

  delayOf(medium: 'frame' | 'database'): number {
    return this.#conditions === undefined ? 1 : this.random.around(this.#conditions.meanDelayMs[medium]);
  }

  /** How often a frame arrives. */
  copies(): number {
    const loss = this.#conditions?.loss ?? 0;
    return this.random.weighted([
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

  /** Runs a task after the delay of the way to the database. */
  carry(task: () => void): void {
    const simulation = this.#simulation;
    this.#lastAt = Math.max(this.#lastAt, simulation.now + simulation.delayOf('database'));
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
