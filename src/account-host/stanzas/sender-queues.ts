/** Keeps what each sender causes in order while the embedder's callbacks answer late, and bounds what waits for them
 *  or for the store. Spec: RFC 6120 §10.1. @module */
import type { HubClock } from '../../hub/platform.ts';
import { isPromise } from '../store-queue.ts';
import type { StanzaHostLimits } from './api.ts';

/** What a stanza takes beside its text, in characters, so that the limits also bound the number of short ones. */
const OVERHEAD = 512;

export interface Job<Value = unknown> {
  /** Of its stanza. */
  readonly length?: number | undefined;
  /** Calls the embedder when the job's turn has come.
   *  @param isLate its time is over, so a promise that is still open fails at once */
  ask?(isLate: boolean): Value | PromiseLike<Value>;
  /** Jobs that it adds for the same sender come before those that wait.
   *  @param deadline its own, in milliseconds since the epoch */
  use(value: Value, deadline: number): unknown;
  /** Called in place of `use` if `ask` throws, rejects or is too late. */
  fail?(): unknown;
}

interface Entry {
  readonly job: Job;
  readonly deadline: number;
}

interface Queue {
  /** Two stacks, since `shift` takes time for each entry of a long array. */
  newer: Entry[];
  older: Entry[];
  length: number;
  /** The entry whose `use` or `fail` is running, and what that has added. */
  running?: { readonly deadline: number; readonly added: Entry[] } | undefined;
}

/** Begins a lookup at once, and gives the `ask` of its job. The lookups for a burst then don't add up. */
export function askedAhead<Value>(lookUp: () => Value | PromiseLike<Value>): () => Value | PromiseLike<Value> {
  try {
    const answer = lookUp();
    if (!isPromise(answer)) return () => answer;
    const promise = Promise.resolve(answer as PromiseLike<Value>);
    // A failure is reported in the job's turn.
    promise.catch(() => {});
    return () => promise;
  } catch (error) {
    return () => {
      throw error;
    };
  }
}

/** Bounds what waits beyond the senders' queues: for a slow store, or for a slow `route`. */
export class Budget {
  readonly #lengths = new Map<string, number>();
  readonly #limits: StanzaHostLimits;
  #length = 0;

  constructor(limits: StanzaHostLimits) {
    this.#limits = limits;
  }

  /** @returns what to call once the stanza waits no more; undefined if there is no room for it */
  admit(sender: string, length = 0): (() => void) | undefined {
    const { waitingLength, totalWaitingLength } = this.#limits;
    if ((this.#lengths.get(sender) ?? 0) >= waitingLength || this.#length >= totalWaitingLength) return undefined;
    this.#count(sender, length + OVERHEAD);
    return () => this.#count(sender, -length - OVERHEAD);
  }

  #count(sender: string, change: number): void {
    const length = (this.#lengths.get(sender) ?? 0) + change;
    this.#length += change;
    if (length === 0) this.#lengths.delete(sender);
    else this.#lengths.set(sender, length);
  }
}

export class SenderQueues {
  readonly #queues = new Map<string, Queue>();
  readonly #limits: StanzaHostLimits;
  readonly #clock: HubClock;
  readonly #report: (error: unknown) => void;
  #length = 0;

  constructor(limits: StanzaHostLimits, clock: HubClock, report: (error: unknown) => void) {
    [this.#limits, this.#clock, this.#report] = [limits, clock, report];
  }

  /** Whether a new stanza must be refused. A sender of whom nothing waits is served even when the total is reached,
   *  since most stanzas need no callback; `add` then gives that one no time. */
  isFull(sender: string): boolean {
    const queue = this.#queues.get(sender);
    return queue !== undefined && (queue.length >= this.#limits.waitingLength || this.#isTotalReached);
  }

  get #isTotalReached(): boolean {
    return this.#length >= this.#limits.totalWaitingLength;
  }

  /** Runs a job at once, or after those of the same sender. It takes a job beyond the limits, such as a goodbye.
   *  @param until the deadline of a job that has had its turn elsewhere, and so overtakes none */
  add<Value>(sender: string, job: Job<Value>, until?: number): void {
    const known = this.#queues.get(sender);
    const queue = known ?? { newer: [], older: [], length: 0 };
    const deadline =
      until ?? queue.running?.deadline ?? this.#clock.now() + (this.#isTotalReached ? 0 : this.#limits.waitMs);
    ((until === undefined && queue.running?.added) || queue.newer).push({ job, deadline });
    this.#count(queue, job, 1);
    if (known !== undefined) return;
    this.#queues.set(sender, queue);
    this.#proceed(sender, queue);
  }

  /** Calls `done` when all that waits now has ended; at once if nothing does. */
  afterAll(done: () => void): void {
    let open = this.#queues.size;
    if (open === 0) return done();
    for (const sender of [...this.#queues.keys()]) this.add(sender, { use: () => (open -= 1) === 0 && done() });
  }

  /** Calls the embedder outside of any queue. Only the first of `onAnswer` and `onFailure` is called. */
  call(
    ask: () => unknown,
    onAnswer: (value: unknown) => void,
    onFailure: () => void,
    waitMs = this.#limits.waitMs,
  ): void {
    let answer: unknown;
    try {
      answer = ask();
    } catch (error) {
      this.#report(error);
      return onFailure();
    }
    if (!isPromise(answer)) return onAnswer(answer);
    let isOpen = true;
    const end = (run: () => void): void => {
      if (!isOpen) return;
      isOpen = false;
      this.#clock.clearTimeout(timer);
      this.#guarded(run);
    };
    const fail = (error: unknown): void => end(() => (this.#report(error), onFailure()));
    const text = `A stanza has waited ${this.#limits.waitMs} ms for the callbacks of createStanzaHost.`;
    const timer = this.#clock.setTimeout(() => fail(new Error(text)), waitMs);
    Promise.resolve(answer).then((value) => end(() => onAnswer(value)), fail);
  }

  #proceed(sender: string, queue: Queue): void {
    for (let entry = next(queue); entry !== undefined; entry = next(queue)) {
      const { job, deadline } = entry;
      let stage = 'asking' as 'asking' | 'waiting' | 'ended';
      const end = (run: () => unknown): void => {
        const added: Entry[] = [];
        this.#count(queue, job, -1);
        queue.running = { deadline, added };
        this.#guarded(run);
        queue.running = undefined;
        for (const each of added.reverse()) queue.older.push(each);
        if (stage === 'waiting') this.#proceed(sender, queue);
        stage = 'ended';
      };
      // The system's clock may have been set back.
      const leftMs = Math.min(Math.max(0, deadline - this.#clock.now()), this.#limits.waitMs);
      const use = (value: unknown): void => end(() => job.use(value, deadline));
      this.call(
        () => job.ask?.(leftMs === 0),
        use,
        () => end(() => job.fail?.()),
        leftMs,
      );
      if (stage === 'asking') return void (stage = 'waiting');
    }
    this.#queues.delete(sender);
  }

  #count(queue: Queue, { length = 0 }: Job, sign: 1 | -1): void {
    queue.length += sign * (length + OVERHEAD);
    this.#length += sign * (length + OVERHEAD);
  }

  #guarded(run: () => unknown): void {
    try {
      run();
    } catch (error) {
      this.#report(error);
    }
  }
}

function next(queue: Queue): Entry | undefined {
  if (queue.older.length === 0) [queue.older, queue.newer] = [queue.newer.reverse(), []];
  return queue.older.pop();
}
