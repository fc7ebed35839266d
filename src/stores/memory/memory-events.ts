/** The outbox for webhooks, in memory. Not here: what it means (src/core/store/event-operations.ts). @module */
import { eventLine, type EventBatch, type EventRow } from '../../core/store/event-operations.ts';
import { eventPageOf, type EventOutbox } from '../events.ts';

/** @internal */
export function memoryOutbox(): EventOutbox {
  const events = new Map<number, EventRow>();
  const batches = new Map<string, EventBatch>();
  let number = 0;
  const append: EventOutbox['append'] = (owner, at, json, archived) => {
    number += 1;
    events.set(number, { number, at, lines: eventLine(owner, archived, json) });
  };
  return {
    append,
    expire(before, limit) {
      const count = removeOlder(events, before, limit);
      return count + removeOlder(batches, before, limit - count);
    },
    operations: {
      'event.append': ({ owner, at, json }) => (append(owner, at, json, 0), null),
      'event.read': ({ maxLength }) => eventPageOf(events.values(), maxLength),
      'batch.replace'(change) {
        for (const each of change.events) events.delete(each);
        for (const id of change.batches) batches.delete(id);
        for (const batch of change.by) if (!batches.has(batch.id)) batches.set(batch.id, batch);
        return null;
      },
      'batch.list': () =>
        [...batches.values()]
          .map(({ id, at, events, bytes }) => ({ id, at, events, bytes }))
          .sort((a, b) => a.at - b.at),
      'batch.read': ({ id }) => batches.get(id)?.body ?? null,
    },
  };
}

function removeOlder<Key>(rows: Map<Key, { readonly at: number }>, before: number, limit: number): number {
  const old = [...rows].filter(([, { at }]) => at < before).slice(0, limit);
  for (const [key] of old) rows.delete(key);
  return old.length;
}
