/** The batches that wait for the endpoint, and when each is tried. First attempts, retries, and single events that
 *  have failed have a queue each, so that an event which is refused for ever holds up no others. It does no I/O, and
 *  its times are those of a monotonic clock. Not here: the store and the endpoint (sender.ts). @module */
import type { WebhookSettings } from '../../config/settings.ts';
import type { BatchSummary } from '../../core/store/event-operations.ts';
import type { Failure } from './endpoint.ts';

/** A batch that the store has. */
export interface Waiting extends BatchSummary {
  /** Kept only for a first attempt that comes soon. */
  body: string | undefined;
  failures: number;
  dueAt: number;
  queue: Queue;
}

interface Queue {
  readonly waiting: Set<Waiting>;
  readonly active: Set<Waiting>;
  /** Since the endpoint has last accepted anything. */
  failures: number;
  pausedUntil: number;
}

type Backoff = readonly [firstMs: number, longestMs: number];

/** The wait of a batch that has failed. */
const retryDelay: Backoff = [1_000, 300_000];
/** The pause of its queue, which bounds the requests to an endpoint that is down, however many batches wait. */
const queuePause: Backoff = [250, 15_000];
/** So many failures in a row cause no pause: halving a batch takes about as many. */
const freeFailures = 7;
/** The most bodies in memory. */
const mostBodies = 64;

/** Doubles with each failure, less a jitter of up to a fifth. */
const delayOf = ([firstMs, longestMs]: Backoff, failures: number, jitter: number): number =>
  Math.min(firstMs * 2 ** (failures - 1), longestMs) * (1 - jitter / 5);

const emptyQueue = (): Queue => ({ waiting: new Set(), active: new Set(), failures: 0, pausedUntil: 0 });

export class Backlog {
  events = 0;
  bytes = 0;
  readonly #settings: WebhookSettings;
  readonly #random: () => number;
  readonly #all = new Map<string, Waiting>();
  readonly #first = emptyQueue();
  readonly #retries = emptyQueue();
  readonly #singles = emptyQueue();
  readonly #queues = [this.#first, this.#retries, this.#singles];

  constructor(settings: WebhookSettings, random = (): number => Math.random()) {
    this.#random = random;
    this.#settings = settings;
  }

  /** The time of the oldest event, in milliseconds since the epoch; Infinity without any. */
  get oldestAt(): number {
    return [...this.#all.values()].reduce((oldest, { at }) => Math.min(oldest, at), Infinity);
  }

  /** Whether a batch waits that has failed. */
  get hasFailed(): boolean {
    return this.#all.size > this.#first.waiting.size + this.#first.active.size;
  }

  /** Adds a batch that is due at once, unless it is known. */
  add(batch: BatchSummary & { readonly body?: string }, failures = 0): void {
    if (this.#all.has(batch.id)) return;
    const body = failures === 0 && this.#first.waiting.size < mostBodies ? batch.body : undefined;
    const waiting = { ...batch, body, failures, dueAt: 0, queue: failures === 0 ? this.#first : this.#retries };
    this.#all.set(batch.id, waiting);
    waiting.queue.waiting.add(waiting);
    this.events += batch.events;
    this.bytes += batch.bytes;
  }

  remove(batch: Waiting): void {
    if (!this.#all.delete(batch.id)) return;
    const { waiting, active } = batch.queue;
    waiting.delete(batch);
    active.delete(batch);
    this.events -= batch.events;
    this.bytes -= batch.bytes;
  }

  /** Whether a new batch would be sent at once. */
  isReady(now: number): boolean {
    return this.#first.waiting.size === 0 && this.#hasRoom(this.#first, now);
  }

  /** Begins the attempt of the next batch, if one may begin. */
  take(now: number): Waiting | undefined {
    for (const queue of this.#queues.filter((each) => this.#hasRoom(each, now))) {
      const batch = queue === this.#retries ? smallestDue(queue, now) : firstDue(queue, now);
      if (batch === undefined) continue;
      queue.waiting.delete(batch);
      queue.active.add(batch);
      return batch;
    }
    return undefined;
  }

  noteAccepted(batch: Waiting): void {
    this.remove(batch);
    for (const queue of this.#queues) queue.failures = queue.pausedUntil = 0;
  }

  noteFailed(batch: Waiting, { retryAfterMs = 0 }: Pick<Failure, 'retryAfterMs'>, now: number): void {
    const { queue } = batch;
    const askedMs = Math.min(retryAfterMs, retryDelay[1]);
    queue.active.delete(batch);
    queue.failures += 1;
    const pauseMs =
      queue.failures > freeFailures ? delayOf(queuePause, queue.failures - freeFailures, this.#random()) : 0;
    queue.pausedUntil = Math.max(queue.pausedUntil, now + pauseMs, now + askedMs);
    batch.dueAt = now + Math.max(askedMs, delayOf(retryDelay, (batch.failures += 1), this.#random()));
    batch.body = undefined;
    batch.queue = batch.events > 1 ? this.#retries : this.#singles;
    batch.queue.waiting.add(batch);
  }

  /** Has each next attempt read its body from the store. */
  forgetBodies(): void {
    for (const batch of this.#first.waiting) batch.body = undefined;
  }

  /** Makes every batch due at once. */
  clearDelays(): void {
    for (const queue of this.#queues) queue.failures = queue.pausedUntil = 0;
    for (const batch of this.#all.values()) batch.dueAt = 0;
  }

  /** The batches that are not under way, and not among these. */
  missingFrom(stored: readonly BatchSummary[]): readonly Waiting[] {
    const ids = new Set(stored.map(({ id }) => id));
    return this.#queues.flatMap(({ waiting }) => [...waiting]).filter(({ id }) => !ids.has(id));
  }

  /** The oldest batches that are beyond the limits and not under way.
   *  @param more what waits beside the batches */
  excess(more: Pick<BatchSummary, 'events' | 'bytes'>): readonly Waiting[] {
    let events = this.events + more.events - this.#settings.backlogLimit;
    let bytes = this.bytes + more.bytes - this.#settings.backlogBytes;
    const excess: Waiting[] = [];
    if (events <= 0 && bytes <= 0) return excess;
    for (const batch of this.#queues.flatMap(({ waiting }) => [...waiting]).sort((a, b) => a.at - b.at)) {
      if (events <= 0 && bytes <= 0) break;
      excess.push(batch);
      events -= batch.events;
      bytes -= batch.bytes;
    }
    return excess;
  }

  #hasRoom({ active, failures, pausedUntil }: Queue, now: number): boolean {
    return now >= pausedUntil && active.size < (failures > 0 ? 1 : this.#settings.concurrency);
  }
}

function firstDue({ waiting }: Queue, now: number): Waiting | undefined {
  for (const batch of waiting) if (batch.dueAt <= now) return batch;
  return undefined;
}

/** Follows one batch down to its single events before it begins with the next. An endpoint that refuses something in
 *  every batch would otherwise accept nothing for long, and be taken for down. */
function smallestDue({ waiting }: Queue, now: number): Waiting | undefined {
  const isBefore = (one: Waiting, other: Waiting): boolean =>
    one.events === other.events ? one.failures > other.failures : one.events < other.events;
  let next: Waiting | undefined;
  for (const batch of waiting) if (batch.dueAt <= now && (next === undefined || isBefore(batch, next))) next = batch;
  return next;
}
