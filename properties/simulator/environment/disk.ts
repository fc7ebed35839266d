/** The real memory store or the real SQLite operations, behind a simulated delay. The store can stall and fail, and
 *  outlives a crash of its server. Spec: src/core/store/store.ts. @module */
import { DatabaseSync } from 'node:sqlite';
import type { AnyRequest, FullStore } from '../../../src/core/store/operations.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { migrate } from '../../../src/stores/sqlite/schema.ts';
import { batchRunner } from '../../../src/stores/sqlite/sqlite-batch.ts';
import { sqliteOperations } from '../../../src/stores/sqlite/sqlite-operations.ts';
import { accountsOf } from '../../world/contents.ts';
import type { Random } from '../../world/random.ts';
import type { EventLoop } from './event-loop.ts';

/** The error of a request that the history has made fail. */
export class DiskFailure extends Error {}

export interface DiskOptions {
  readonly store: 'memory' | 'sqlite';
  readonly storeLatencyMs: number;
}

/** A request that the disk has refused, and the simulated time of that. */
export interface Refusal {
  readonly at: number;
  readonly request: AnyRequest;
}

type Perform = (request: AnyRequest) => Promise<unknown>;

export class Disk {
  /** The store without delay and faults. */
  readonly direct: FullStore;
  readonly #loop: EventLoop;
  readonly #random: Random;
  readonly #options: DiskOptions;
  /** When the last request is answered: by account for the memory store, which may reorder others as PostgreSQL
   *  does. */
  readonly #busyUntil = new Map<string, number>();
  readonly #failures: Refusal[] = [];
  /** The requests that are not answered yet, of each process. */
  readonly #processes: { readonly isRunning: () => boolean; underWay: number }[] = [];
  #stalledUntil = 0;
  #failingUntil = 0;
  #failureRate = 0;

  /** @param wrap puts a wrong store in place of the real one */
  constructor(loop: EventLoop, random: Random, options: DiskOptions, wrap = (store: FullStore): FullStore => store) {
    this.#loop = loop;
    this.#random = random;
    this.#options = options;
    this.direct = wrap(options.store === 'sqlite' ? sqliteInMemory() : memoryStore());
  }

  /** Each request that was refused because the disk failed, oldest first. */
  get failures(): readonly Refusal[] {
    return this.#failures;
  }

  /** Whether a running process waits for the answer to a request. */
  get isBusy(): boolean {
    return this.#processes.some(({ isRunning, underWay }) => underWay > 0 && isRunning());
  }

  /** The store as one process of the server has it. Once that has ended, nothing is carried out or answered. */
  open(isRunning: () => boolean): FullStore {
    const process = { isRunning, underWay: 0 };
    this.#processes.push(process);
    const perform: Perform = (request) =>
      new Promise((resolve, reject) => {
        process.underWay += 1;
        this.#loop.io(this.#delayOf(request), () => {
          process.underWay -= 1;
          if (!isRunning()) return;
          const isFailing = this.#loop.now < this.#failingUntil && this.#random.chance(this.#failureRate);
          if (isFailing) this.#failures.push({ at: this.#loop.now, request });
          if (isFailing) reject(new DiskFailure('the disk fails'));
          else (this.direct.perform as Perform)(request).then(resolve, reject);
        });
      });
    return { ...this.direct, perform } as FullStore;
  }

  stall(forMs: number): void {
    this.#stalledUntil = this.#loop.now + forMs;
  }

  /** @param rate the share of the requests that fail */
  fail(forMs: number, rate: number): void {
    this.#failingUntil = this.#loop.now + forMs;
    this.#failureRate = rate;
  }

  #delayOf(request: AnyRequest): number {
    const { now } = this.#loop;
    const queues = this.#options.store === 'sqlite' ? [''] : accountsOf(request as Parameters<typeof accountsOf>[0]);
    const earliest = Math.max(now, this.#stalledUntil) + this.#random.below(this.#options.storeLatencyMs + 1);
    const at = Math.max(earliest, ...queues.map((queue) => this.#busyUntil.get(queue) ?? 0));
    for (const queue of queues) this.#busyUntil.set(queue, at);
    return at - now;
  }
}

/** What the thread of the embedded store does, on this thread and without a file. */
function sqliteInMemory(): FullStore {
  const database = new DatabaseSync(':memory:');
  migrate(database);
  const run = batchRunner(database, sqliteOperations(database));
  const perform: Perform = async (request) => {
    const [outcome] = run([request]);
    if (outcome === undefined || 'error' in outcome) throw outcome?.error;
    return outcome.reply;
  };
  return { ...memoryStore(), perform, close: async () => database.close() } as FullStore;
}
