/** Completes the events of corrections and retractions. The core reports only what a message claims, since chat must
 *  not wait for a search of the archive. Not here: the check (originals.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { ArchiveIds } from '../../core/archive/ids.ts';
import type { ChatEvent } from '../../core/application/chat-event.ts';
import type { StoredEvent } from '../../core/store/event-operations.ts';
import { entryAt, type Archives } from './archived.ts';
import { editOf } from './entries.ts';
import { Originals } from './originals.ts';

/** Whether an event is that of an unchecked edit. */
export const hasClaim = ({ data }: ChatEvent): boolean => 'claimsToReplace' in data || 'claimsToRetract' in data;

/** Gives the function that checks the events of one archive, one at a time. */
function checkerOf(archives: Archives, owner: BareJid): (event: ChatEvent, number: number) => Promise<ChatEvent> {
  const [originals, ids] = [new Originals(archives, owner), new ArchiveIds(archives.secret, owner)];
  return async (event, number) => {
    const entry = await entryAt(archives.store, { owner }, number);
    const edited = entry && (await originals.of(entry));
    const others = Object.entries(event.data).filter(([name]) => !name.startsWith('claimsTo'));
    return {
      ...event,
      data: { ...Object.fromEntries(others), ...(edited && editOf(entry, edited, ids)) },
    } as ChatEvent;
  };
}

/** Checks an event for a listener. That of a message without an `archiveId` stays as it is.
 *  @throws (rejects) when the store fails */
export async function checkedEvent(archives: Archives, event: ChatEvent): Promise<ChatEvent> {
  const { archiveId = '', from, to } = (event as ChatEvent<'message.sent'>).data;
  for (const owner of [to, from] as BareJid[]) {
    const number = new ArchiveIds(archives.secret, owner).numberOf(archiveId);
    if (number !== undefined) return checkerOf(archives, owner)(event, number);
  }
  return event;
}

/** Checks the events for webhooks, and keeps their order.
 *  @throws (rejects) when the store fails */
export async function checkedEvents(archives: Archives, events: readonly StoredEvent[]): Promise<StoredEvent[]> {
  // To parse every event would cost more than all else that the sender does with it.
  const edits = events.filter(({ archived, json }) => archived !== 0 && json.includes('"claimsTo'));
  const checked = new Map<StoredEvent, StoredEvent>();
  const byOwner = [...Map.groupBy(edits, ({ owner }) => owner)];
  await Promise.all(
    byOwner.map(async ([owner, own]) => {
      const check = checkerOf(archives, owner);
      for (const stored of own.toReversed()) {
        const event = JSON.parse(stored.json) as ChatEvent;
        if (hasClaim(event))
          checked.set(stored, { ...stored, json: JSON.stringify(await check(event, stored.archived)) });
      }
    }),
  );
  return events.map((event) => checked.get(event) ?? event);
}
