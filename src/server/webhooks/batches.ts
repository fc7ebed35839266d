/** The bodies of webhook requests. A request costs several times as much as a chat message, so events share one. Not
 *  here: when a batch is made or split (sender.ts). @module */
import { hash } from 'node:crypto';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { ArchiveIds } from '../../core/archive/ids.ts';
import type { ChatEvent } from '../../core/application/chat-event.ts';
import { Recent } from '../../core/support/recent.ts';
import { stampOf } from '../../core/stanzas/time.ts';
import type { EventBatch, StoredEvent } from '../../core/store/event-operations.ts';

/** The characters of events that are read at once, which takes the store a few milliseconds. */
export const pageLength = 1_000_000;
/** The most bytes of events in a batch of several. Express refuses bodies above 100 kB by default. */
const batchBytes = 90_000;
/** The most that `archiveId` and a comma add to an event. */
const addedBytes = 44;

/** Cuts events into the groups for batches. All groups but the last are full. */
export function groupsOf(events: readonly StoredEvent[], batchSize: number): StoredEvent[][] {
  const groups: StoredEvent[][] = [];
  let group: StoredEvent[] = [];
  let bytes = Infinity;
  for (const event of events) {
    const size = Buffer.byteLength(event.json) + addedBytes;
    if (group.length >= batchSize || bytes + size > batchBytes) {
      groups.push((group = []));
      bytes = 0;
    }
    group.push(event);
    bytes += size;
  }
  return groups;
}

/** The number of the row in which the last group begins. Rows are removed whole, so it is Infinity if that would leave
 *  more than a batch. */
export function firstRowToLeave(events: readonly StoredEvent[], batchSize: number): number {
  const first = groupsOf(events, batchSize).at(-1)?.[0]?.number ?? Infinity;
  return events.filter(({ number }) => number >= first).length <= batchSize ? first : Infinity;
}

/** Gives the function that makes a batch of a group.
 *  @param secret the core's, from which the ids of archived messages are made */
export function batchMaker(secret: string): (group: readonly StoredEvent[]) => EventBatch {
  const known = new Recent<ArchiveIds>(10_000);
  const idsOf = (owner: BareJid): ArchiveIds => {
    let ids = known.get(owner);
    if (ids === undefined) known.set(owner, (ids = new ArchiveIds(secret, owner)));
    return ids;
  };
  // The core writes an event before the store numbers its message. `data` is the last member, so no parsing is needed.
  const completed = ({ json, owner, archived }: StoredEvent): string =>
    archived === 0 ? json : `${json.slice(0, -2)},"archiveId":"${idsOf(owner).idOf(archived)}"}}`;
  return (group) => batchOf(group[0]?.at ?? 0, group.map(completed));
}

/** The two halves of a batch with several events. */
export function halvesOf(body: string): readonly EventBatch[] {
  const { events } = (JSON.parse(body) as { data: { events: ChatEvent[] } }).data;
  return [events.splice(0, events.length >> 1), events].map((half) => {
    const texts = half.map((event) => JSON.stringify(event));
    return batchOf(Date.parse(half[0]?.timestamp ?? ''), texts);
  });
}

function batchOf(at: number, events: readonly string[]): EventBatch {
  const body = `{"type":"batch","timestamp":"${stampOf(at)}","data":{"events":[${events.join()}]}}`;
  const id = `msg_${hash('sha256', body).slice(0, 32)}`;
  return { id, at, events: events.length, bytes: Buffer.byteLength(body), body };
}
