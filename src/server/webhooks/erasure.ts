/** Removes the content of erased messages from the events that wait in the store. A batch keeps its id, by which the
 *  endpoint knows a repetition. Not here: that nobody else changes batches meanwhile (sender.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { defaults } from '../../config/config-schema.ts';
import type { ChatEvent } from '../../core/application/chat-event.ts';
import { withoutText } from '../../core/kernel/events.ts';
import { eventsOf, type BatchSummary } from '../../core/store/event-operations.ts';
import type { Store } from '../../core/store/store.ts';
import { AccountQueue } from '../../runtime/account-queue.ts';
import type { Archives } from '../conversations/archived.ts';
import { checkedEvents } from '../conversations/events.ts';
import { unarchivedName, type Engine, type EngineParts, type ErasedMessage } from '../engine/engine.ts';
import { batchMaker, groupsOf, pageLength } from './batches.ts';

/** An archive may move the time of an entry by a few seconds from that of its event (store/archive-operations.ts). */
const toleranceMs = 60_000;

/** The times of the first and the last event of a batch. */
type Span = readonly [first: number, last: number];

type Outbox = Archives & { readonly store: Store };

export class EventEraser {
  readonly #outbox: Outbox;
  readonly #batchSize: number;
  /** By the id of a batch, so that only the first erasure reads a whole backlog. */
  #spans = new Map<string, Span>();

  constructor(outbox: Outbox, batchSize: number) {
    this.#outbox = outbox;
    this.#batchSize = batchSize;
  }

  /** @throws (rejects) when the store fails */
  async erase(messages: readonly ErasedMessage[]): Promise<void> {
    await this.#batchRows();
    const ids = new Set(messages.map(({ archiveId }) => archiveId));
    const mayHave = ([first, last]: Span): boolean =>
      messages.some(({ at }) => at >= first - toleranceMs && at <= last + toleranceMs);
    const spans = new Map<string, Span>();
    for (const batch of await this.#outbox.store.perform({ op: 'batch.list' })) {
      const known = this.#spans.get(batch.id);
      const span = known === undefined || mayHave(known) ? await this.#eraseIn(batch, ids) : known;
      if (span !== undefined) spans.set(batch.id, span);
    }
    this.#spans = spans;
  }

  /** A store can't rewrite a row of events, but it can a batch. */
  async #batchRows(): Promise<void> {
    const { store, secret } = this.#outbox;
    for (;;) {
      const { rows, more } = await store.perform({ op: 'event.read', maxLength: pageLength });
      if (rows.length === 0) return;
      const by = groupsOf(await checkedEvents(this.#outbox, eventsOf(rows)), this.#batchSize).map(batchMaker(secret));
      await store.perform({ op: 'batch.replace', events: rows.map(({ number }) => number), batches: [], by });
      if (!more) return;
    }
  }

  /** @returns undefined if the batch has just expired */
  async #eraseIn(batch: BatchSummary, ids: ReadonlySet<string>): Promise<Span | undefined> {
    const { store } = this.#outbox;
    const stored = await store.perform({ op: 'batch.read', id: batch.id });
    if (stored === null) return undefined;
    const parsed = JSON.parse(stored) as { data: { events: ChatEvent[] } };
    const { events } = parsed.data;
    const erased = events.filter(
      ({ type, data }) => type === 'message.sent' && ids.has(data.archiveId ?? unarchivedName(data)) && hasText(data),
    );
    if (erased.length > 0) {
      for (const { data } of erased) Object.assign(data, withoutText, { isErased: true });
      const body = JSON.stringify(parsed);
      const by = [{ ...batch, body, bytes: Buffer.byteLength(body) }];
      await store.perform({ op: 'batch.replace', events: [], batches: [batch.id], by });
    }
    const times = events.map(({ timestamp }) => Date.parse(timestamp));
    return [Math.min(...times), Math.max(...times)];
  }
}

const hasText = (data: object): boolean => Object.keys(withoutText).some((name) => name in data);

/** Lets a server without webhooks erase from the events that an earlier configuration has left. No process sends, so
 *  they take turns under the lock of the domain. */
export function withEventEraser(engine: Engine, store: Store, { coreConfig: { secret, domain } }: EngineParts): Engine {
  if (secret === undefined) return engine;
  const [eraser, queue] = [new EventEraser({ store, secret }, defaults.webhooks.batchSize), new AccountQueue(store)];
  return {
    ...engine,
    eraseEvents: (messages) => queue.run(domain as BareJid, () => eraser.erase(messages)).then(() => true),
  };
}
