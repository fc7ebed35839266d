/** What the store's thread does with a batch: carries it out, and packs the outcomes. Between batches it clears what
 *  removals have left. Not here: its port and its file (sqlite-worker.ts), the transaction (sqlite-batch.ts).
 *  @module */
import type { DatabaseSync } from 'node:sqlite';
import type { StoreRequest } from '../../core/store/store.ts';
import { packOutcome, unpackRequest } from '../packed.ts';
import type { Outcome, PackedOutcome, PackedRequest } from '../packed.ts';
import { clearingPauseMs } from '../pace.ts';
import { removalBatchSize } from './sqlite-archive.ts';
import type { BatchRunner } from './sqlite-batch.ts';

interface Timers<Timeout> {
  /** Milliseconds since an arbitrary moment; the system's unless given. */
  now?(): number;
  setTimeout(run: () => void, delayMs: number): Timeout;
  clearTimeout(timeout: Timeout | undefined): void;
}

/** Whether a database has messages or items of owners that were removed.
 *  @internal */
export function hasRemains(database: DatabaseSync): boolean {
  const remains = `
    SELECT 1 FROM owner WHERE jid IS NULL UNION ALL SELECT 1 FROM node WHERE owner = ''
    UNION ALL SELECT 1 FROM offline_text WHERE expiry_at < 0`;
  return database.prepare(remains).get() !== undefined;
}

/** The far side of a store thread.
 *  @internal */
export class BatchHandler<Timeout> {
  readonly #run: BatchRunner;
  readonly #timers: Timers<Timeout>;
  readonly #onOutcomes: ((outcomes: Outcome[]) => void) | undefined;
  #clearing: Timeout | undefined;

  /** @param onOutcomes sees the outcomes of each batch before they are answered */
  constructor(run: BatchRunner, timers: Timers<Timeout>, onOutcomes?: (outcomes: Outcome[]) => void) {
    this.#run = run;
    this.#timers = timers;
    this.#onOutcomes = onOutcomes;
  }

  /** @returns the outcomes, in the order of the requests, and durable */
  answer(message: readonly PackedRequest[]): PackedOutcome[] {
    const batch = message.map(unpackRequest);
    const outcomes = this.#run(batch);
    this.#onOutcomes?.(outcomes);
    if (batch.some(({ op }) => op === 'account.remove' || op === 'room.remove')) this.clearSoon();
    return outcomes.map((outcome, index) => packOutcome(batch[index] as StoreRequest, outcome));
  }

  /** A big archive of somebody who is gone, and many items, go little by little, so that nobody waits for long. */
  clearSoon(lastBatchMs = 0): void {
    const now = (): number => this.#timers.now?.() ?? performance.now();
    this.#clearing ??= this.#timers.setTimeout(() => {
      this.#clearing = undefined;
      const begunAt = now();
      const [outcome] = this.#run([{ op: 'archive.expire', before: 0, limit: removalBatchSize }]);
      const hasMore = outcome !== undefined && 'reply' in outcome && outcome.reply === removalBatchSize;
      if (hasMore) this.clearSoon(now() - begunAt);
    }, clearingPauseMs(lastBatchMs));
  }

  stop(): void {
    this.#timers.clearTimeout(this.#clearing);
  }
}
