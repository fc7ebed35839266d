/** The simulated event loop: one thread, on which time passes only between tasks. Promises and `process.nextTick` are
 *  Node's own, and run to their end after each task. @module */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Scheduler } from 'fast-check';
import type { Clock, Timeout } from '../../../src/runtime/clock.ts';
import { Agenda } from '../../random/world/agenda.ts';

/** More tasks than any history needs: whatever causes them never ends. */
const MAX_TASKS = 400_000;
/** Each second of a wait adds so many: servers look at their connections at intervals, also for three days. */
const TASKS_PER_IDLE_SECOND = 10;

/** The processor time that passes between two readings of a clock, so that turns and shares run out. */
const READING_MS = 0.02;

/** Under a scheduler, a timeout of at most so many milliseconds races with I/O. Clients would otherwise always outrun
 *  the store's pause between two commits. */
const RACING_TIMEOUT_MS = 10;

/** The tasks have no end. */
export class Livelock extends Error {}

/** The clock of one process. */
export interface ProcessClock extends Clock {
  /** The process has ended: none of its timeouts fires any more. */
  stop(): void;
  /** The timeouts that have neither fired nor been cleared. */
  readonly timeouts: ReadonlySet<Timeout>;
}

export class EventLoop {
  /** Takes the place of the delays: it chooses the next I/O task, and time passes only while there is none. */
  scheduler: Scheduler | undefined;
  readonly #agenda = new Agenda();
  /** I/O tasks that are scheduled, and those that have run. */
  #pending = 0;
  #done = 0;
  #hasRun = false;
  #maxTasks = MAX_TASKS;
  #threads: Promise<unknown>[] = [];

  /** Milliseconds since the history began. */
  get now(): number {
    return this.#agenda.now;
  }

  /** Schedules I/O. The world is not at rest before it has run.
   *  @param isTimed it takes its time under a scheduler too */
  io(delayMs: number, task: () => void, isTimed = false): void {
    this.#pending += 1;
    const run = (): void => {
      this.#pending -= 1;
      this.#done += 1;
      task();
    };
    if (this.scheduler === undefined || isTimed) this.after(delayMs, run);
    else void this.scheduler.schedule(Promise.resolve()).then(run);
  }

  /** Schedules a task that nobody waits for. */
  after(delayMs: number, task: () => void): void {
    this.#agenda.after(delayMs, () => {
      this.#hasRun = true;
      task();
    });
  }

  /** Makes work in Node's thread pool take one simulated millisecond, however long it really takes. */
  thread<T>(work: Promise<T>): Promise<T> {
    this.#threads.push(work.catch(() => {}));
    return new Promise((resolve) => this.io(1, () => resolve(work)));
  }

  /** @param latenessMs how late the next timeout fires */
  clock(latenessMs: () => number): ProcessClock {
    let processorTime = 0;
    let isStopped = false;
    const timeouts = new Set<Timeout>();
    return {
      timeouts,
      now: () => (processorTime = Math.max(processorTime, this.now) + READING_MS),
      afterReading: (run) => this.io(0, () => void (isStopped || run())),
      setTimeout: (run, delayMs) => {
        const timeout: Timeout = { unref: () => {} };
        timeouts.add(timeout);
        const fire = (): void => {
          if (!timeouts.delete(timeout) || isStopped) return;
          this.#hasRun = true;
          run();
        };
        if (this.scheduler !== undefined && delayMs <= RACING_TIMEOUT_MS) this.io(delayMs, fire);
        else this.#agenda.after(Math.max(1, Math.ceil(delayMs)) + latenessMs(), fire);
        return timeout;
      },
      clearTimeout: (timeout) => void (timeout && timeouts.delete(timeout)),
      stop: () => void (isStopped = true),
    };
  }

  /** Lets time pass.
   *  @param isEnough ends it early; it is asked after each task
   *  @throws (rejects) Livelock */
  async pass(ms: number, isEnough?: () => boolean): Promise<void> {
    this.#maxTasks += (ms / 1_000) * TASKS_PER_IDLE_SECOND;
    await this.#runFor(ms, isEnough);
  }

  async #runFor(ms: number, isEnough?: () => boolean): Promise<void> {
    let isOver = false;
    this.#agenda.after(ms, () => (isOver = true));
    await this.#runUntil(() => isOver || isEnough?.() === true);
  }

  /** Runs until there has been no I/O for so long.
   *  @throws (rejects) Livelock */
  async rest(quietMs: number): Promise<void> {
    for (let before = -1; before !== this.#done || this.#pending > 0;) {
      await this.#runUntil(() => this.#pending === 0);
      before = this.#done;
      await this.#runFor(quietMs);
    }
  }

  async #runUntil(isOver: () => boolean): Promise<void> {
    this.#hasRun = true;
    do {
      if (this.#hasRun) await this.#drain();
      while (this.scheduler !== undefined && this.scheduler.count() > 0) {
        await this.scheduler.waitNext(1);
        await this.#drain();
      }
      if (this.#agenda.ticks > this.#maxTasks) throw new Livelock();
    } while (!isOver() && this.#agenda.tick());
  }

  async #drain(): Promise<void> {
    this.#hasRun = false;
    await nextTurn();
    if (this.#threads.length > 0) await Promise.all(this.#threads.splice(0));
  }
}
