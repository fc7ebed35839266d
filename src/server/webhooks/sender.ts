/** Moves the store's events into batches, and those to the endpoint. A batch is stored before its first attempt and
 *  removed after its last, so a successor repeats it under the same id. A sender lasts as long as its process is the
 *  one that sends. Not here: when a batch is tried (backlog.ts), which process sends (start.ts). @module */
import type { WebhookSettings } from '../../config/settings.ts';
import { eventsOf } from '../../core/store/event-operations.ts';
import type { EventBatch, EventPage, StoredEvent } from '../../core/store/event-operations.ts';
import type { Store } from '../../core/store/store.ts';
import type { Log } from '../../runtime/log.ts';
import type { Archives } from '../conversations/archived.ts';
import { checkedEvents } from '../conversations/events.ts';
import { Backlog, type Waiting } from './backlog.ts';
import { batchMaker, firstRowToLeave, groupsOf, halvesOf, pageLength } from './batches.ts';
import type { DisabledMark } from './disabled.ts';
import type { Endpoint, Failure } from './endpoint.ts';
import { EventEraser } from './erasure.ts';
import type { ErasedMessage } from '../engine/engine.ts';
import type { WebhookStatus } from '../engine/webhook-status.ts';
import { howToEnable } from './status.ts';

export interface SenderParts {
  readonly settings: WebhookSettings;
  readonly store: Store & Archives['store'];
  readonly endpoint: Endpoint;
  readonly disabledMark: DisabledMark;
  /** The core's secret. */
  readonly secret: string;
  readonly log: Log;
  /** Whether this process is the one that sends. */
  readonly isLeader: () => boolean;
  /** The time by which batches expire, in milliseconds since the epoch. */
  readonly expiryTime: () => number;
  /** That of the process unless given. */
  readonly time?: Time;
}

/** A monotonic clock and the time of day, both in milliseconds, and the jitter of retries, from 0 up to 1. */
interface Time {
  elapsed(): number;
  now(): number;
  random(): number;
}

const realTime: Time = { elapsed: () => performance.now(), now: () => Date.now(), random: () => Math.random() };

/** After so many failures one of a batch's events may be the cause, and the batch is halved. */
const splitAfter: Readonly<Record<Failure['kind'], number>> = {
  refused: 3,
  unavailable: 6,
  unreachable: Infinity,
  gone: Infinity,
};
/** A batch that has grown old while the server was stopped still gets so many attempts. */
const leastAttempts = 10;
/** How often the store's batches are listed: during a handover the former sender may have added one. */
const listMs = 60_000;
/** The least time between two equal warnings. */
const warningMs = 60_000;
const disabledWarning = `the endpoint has answered 410 and gets no webhooks; their events wait. ${howToEnable}`;
const dayMs = 86_400_000;

export class Sender {
  readonly #parts: SenderParts;
  readonly #time: Time;
  readonly #backlog: Backlog;
  readonly #makeBatch: (group: readonly StoredEvent[]) => EventBatch;
  readonly #batchSize: number;
  readonly #eraser: EventEraser;
  readonly #attempts = new Set<Promise<void>>();
  /** Batches that have left the backlog, and that the next step removes from the store. */
  readonly #finished = new Set<string>();
  readonly #counts = { delivered: 0, dropped: 0, failedRequests: 0 };
  readonly #warnedAt = new Map<string, number>();
  /** The events that the last step has left for a fuller batch. */
  #unbatched: readonly StoredEvent[] = [];
  #lastFailure: string | undefined;
  /** When the endpoint was disabled; null while it is enabled, and undefined until the store has told. */
  #disabledAt: number | null | undefined;
  #isMarkUnsaved = false;
  #listedAt = -Infinity;
  #isClosed = false;
  #lastChange: Promise<unknown> = Promise.resolve();

  constructor(parts: SenderParts) {
    this.#parts = parts;
    this.#time = parts.time ?? realTime;
    this.#backlog = new Backlog(parts.settings, this.#time.random);
    this.#makeBatch = batchMaker(parts.secret);
    this.#batchSize = Math.min(parts.settings.batchSize, parts.settings.backlogLimit);
    this.#eraser = new EventEraser(parts, this.#batchSize);
  }

  get status(): WebhookStatus {
    const { events, oldestAt, hasFailed } = this.#backlog;
    const oldest = Math.min(oldestAt, this.#unbatched[0]?.at ?? Infinity);
    return {
      ...this.#counts,
      backlog: events + this.#unbatched.length,
      limit: this.#parts.settings.backlogLimit,
      oldestSeconds: Math.max(0, Math.floor((this.#time.now() - oldest) / 1000)),
      ...(hasFailed && this.#lastFailure !== undefined && { lastFailure: this.#lastFailure }),
      ...(typeof this.#disabledAt === 'number' && { disabledSince: new Date(this.#disabledAt).toISOString() }),
    };
  }

  /** Batches new events, and begins the attempts that are due. Never rejects; steps must not overlap.
   *  @returns whether the store has more events */
  async step(): Promise<boolean> {
    const hasMore = await this.#inTurn(() => this.#collect()).catch((error: unknown) => void this.#warnOfStore(error));
    const bytes = this.#unbatched.reduce((sum, { json }) => sum + Buffer.byteLength(json), 0);
    for (const batch of this.#backlog.excess({ events: this.#unbatched.length, bytes }))
      this.#drop(batch, 'the backlog of webhooks is full; its oldest events are dropped');
    this.#beginAttempts();
    return hasMore === true;
  }

  /** Lets the next step send to an endpoint that has answered 410.
   *  @returns whether it was disabled
   *  @throws (rejects) when the store fails */
  async enable(): Promise<boolean> {
    await this.#syncMark();
    if (this.#disabledAt === null) return false;
    await this.#parts.disabledMark.remove();
    this.#disabledAt = null;
    this.#backlog.clearDelays();
    return true;
  }

  /** Removes the content of messages from the events that wait. A request that is under way keeps it.
   *  @returns false if another process may have sent meanwhile
   *  @throws (rejects) when the store fails */
  erase(messages: readonly ErasedMessage[]): Promise<boolean> {
    return this.#inTurn(async () => {
      this.#backlog.forgetBodies();
      // The eraser makes batches too.
      this.#listedAt = -Infinity;
      if (this.#isActive) await this.#eraser.erase(messages);
      return this.#isActive;
    });
  }

  /** Settles when no attempt is under way. */
  async idle(): Promise<void> {
    while (this.#attempts.size > 0) await Promise.all(this.#attempts);
  }

  /** Begins nothing more, and removes what is finished from the store. Never rejects. */
  async close(): Promise<void> {
    this.#isClosed = true;
    // A failure only means that a successor repeats these batches.
    await this.#replace([], []).catch(() => {});
  }

  get #isActive(): boolean {
    return !this.#isClosed && this.#parts.isLeader();
  }

  /** Whatever reads events and stores them again takes turns, or it could bring erased content back. */
  #inTurn<T>(change: () => Promise<T>): Promise<T> {
    return (this.#lastChange = this.#lastChange.then(change, change));
  }

  /** Reads the mark before the first attempt, and repeats a write of it that has failed. */
  async #syncMark(): Promise<void> {
    const { disabledMark, log } = this.#parts;
    if (this.#disabledAt === undefined) {
      const stored = await disabledMark.read();
      if (this.#disabledAt !== undefined) return;
      this.#disabledAt = stored;
      if (stored !== null) log.warn({}, disabledWarning);
    } else if (this.#isMarkUnsaved && this.#disabledAt !== null) {
      await disabledMark.write(this.#disabledAt);
      this.#isMarkUnsaved = false;
    }
  }

  async #collect(): Promise<boolean> {
    const { store } = this.#parts;
    await this.#syncMark();
    if (this.#time.elapsed() - this.#listedAt >= listMs) {
      // Otherwise a batch may be missing from the list because a former sender has delivered it, or it is a new half.
      const isAtRest = this.#disabledAt !== null && this.#attempts.size === 0;
      const stored = await store.perform({ op: 'batch.list' });
      for (const batch of stored) if (!this.#finished.has(batch.id)) this.#backlog.add(batch);
      for (const batch of isAtRest ? this.#backlog.missingFrom(stored) : [])
        this.#drop(batch, 'events for the disabled endpoint have reached archive.days, and are dropped');
      this.#listedAt = this.#time.elapsed();
    }
    const read = await store.perform({ op: 'event.read', maxLength: pageLength });
    const { numbers, batches, rest } = await this.#cut(read);
    if (!this.#isActive) return false;
    await this.#replace(numbers, batches);
    for (const batch of batches) this.#backlog.add(batch);
    this.#unbatched = rest;
    return read.more;
  }

  /** While the endpoint is busy the last group goes on filling, so a slower endpoint gets larger batches. */
  async #cut(read: EventPage): Promise<{ numbers: number[]; batches: EventBatch[]; rest: StoredEvent[] }> {
    const size = this.#batchSize;
    const events = eventsOf(read.rows);
    const isBusy = !read.more && (this.#disabledAt !== null || !this.#backlog.isReady(this.#time.elapsed()));
    const firstLeft = isBusy ? firstRowToLeave(events, size) : Infinity;
    const isTaken = ({ number }: { readonly number: number }): boolean => number < firstLeft;
    return {
      numbers: read.rows.filter(isTaken).map(({ number }) => number),
      batches: groupsOf(await checkedEvents(this.#parts, events.filter(isTaken)), size).map(this.#makeBatch),
      rest: events.filter((event) => !isTaken(event)),
    };
  }

  /** Stores new batches in the place of their events. The removal of finished batches shares that commit. */
  async #replace(events: readonly number[], by: readonly EventBatch[]): Promise<void> {
    const batches = [...this.#finished];
    if (batches.length + by.length === 0) return;
    await this.#parts.store.perform({ op: 'batch.replace', events, batches, by });
    for (const id of batches) this.#finished.delete(id);
  }

  #beginAttempts(): void {
    while (this.#isActive && this.#disabledAt === null) {
      const batch = this.#backlog.take(this.#time.elapsed());
      if (batch === undefined) return;
      const attempt = this.#attempt(batch)
        .catch((error: unknown) => {
          this.#warnOfStore(error);
          this.#backlog.noteFailed(batch, {}, this.#time.elapsed());
        })
        .finally(() => {
          this.#attempts.delete(attempt);
          this.#beginAttempts();
        });
      this.#attempts.add(attempt);
    }
  }

  /** @throws (rejects) when the store fails; then the batch is still under way */
  async #attempt(batch: Waiting): Promise<void> {
    const { store, endpoint } = this.#parts;
    const body = batch.body ?? (await store.perform({ op: 'batch.read', id: batch.id }));
    if (body === null) return this.#backlog.remove(batch);
    if (this.#isClosed) return;
    if (this.#disabledAt !== null) return this.#backlog.noteFailed(batch, {}, this.#time.elapsed());
    const failure = await endpoint.post(batch.id, body);
    if (failure !== undefined) return this.#isClosed ? undefined : this.#fail(batch, failure);
    this.#counts.delivered += batch.events;
    this.#backlog.noteAccepted(batch);
    this.#finished.add(batch.id);
  }

  async #fail(batch: Waiting, failure: Failure): Promise<void> {
    const { settings } = this.#parts;
    const { id, at, events, failures } = batch;
    this.#counts.failedRequests += 1;
    this.#lastFailure = failure.reason;
    if (failure.kind === 'gone') return this.#disable(batch);
    this.#warn({ reason: failure.reason, webhookId: id, events }, 'the endpoint has not accepted a webhook');
    const isSplit = events > 1 && failures + 1 >= splitAfter[failure.kind];
    const halves = isSplit ? await this.#inTurn(() => this.#split(id)) : undefined;
    this.#backlog.noteFailed(batch, failure, this.#time.elapsed());
    if (halves !== undefined) {
      this.#backlog.remove(batch);
      for (const half of halves) this.#backlog.add(half, failures);
    } else if (batch.failures >= leastAttempts && this.#parts.expiryTime() - at > settings.retryDays * dayMs)
      this.#drop(batch, 'a webhook was not accepted within webhooks.retryDays; its events are dropped');
  }

  /** Reads the batch again, since a message may have been erased during its request. */
  async #split(id: string): Promise<readonly EventBatch[] | undefined> {
    const { store } = this.#parts;
    const body = await store.perform({ op: 'batch.read', id });
    if (body === null || !this.#isActive) return undefined;
    const halves = halvesOf(body);
    await store.perform({ op: 'batch.replace', events: [], batches: [id], by: halves });
    return halves;
  }

  async #disable(batch: Waiting): Promise<void> {
    if (this.#disabledAt === null) {
      this.#disabledAt = this.#time.now();
      this.#isMarkUnsaved = true;
      this.#parts.log.error({ webhookId: batch.id }, disabledWarning);
      await this.#syncMark();
    }
    this.#backlog.noteFailed(batch, {}, this.#time.elapsed());
  }

  #drop(batch: Waiting, warning: string): void {
    this.#backlog.remove(batch);
    this.#finished.add(batch.id);
    this.#counts.dropped += batch.events;
    this.#warn({ webhookId: batch.id, droppedSoFar: this.#counts.dropped }, warning);
  }

  #warnOfStore(error: unknown): void {
    if (this.#isActive) this.#warn({ err: error }, 'webhooks wait, because the store has failed');
  }

  #warn(facts: Readonly<Record<string, unknown>>, sentence: string): void {
    if (this.#time.elapsed() - (this.#warnedAt.get(sentence) ?? -Infinity) < warningMs) return;
    this.#warnedAt.set(sentence, this.#time.elapsed());
    this.#parts.log.warn(facts, sentence);
  }
}
