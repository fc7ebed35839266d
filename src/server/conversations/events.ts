/** Completes events with what only the store knows, for which chat must not wait: whether a correction or a retraction
 *  is its author's, and who has blocked a group. Not here: these checks (originals.ts, blocked.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { ArchiveIds } from '../../core/archive/ids.ts';
import type { ChatEvent } from '../../core/application/chat-event.ts';
import type { StoredEvent } from '../../core/store/event-operations.ts';
import { entryAt, type Archives } from './archived.ts';
import { Blocks } from './blocked.ts';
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

/** Takes the members who have blocked a group out of its events' `absent`, or a backend would notify them. */
function withoutBlockers({ store }: Archives, events: readonly StoredEvent[]): Promise<StoredEvent[]> {
  const lists = new Map<string, Promise<Blocks | undefined>>();
  const blocksOf = (user: string): Promise<Blocks | undefined> => {
    return lists.getOrInsertComputed(user, () => Blocks.read(store, user as BareJid));
  };
  return Promise.all(
    events.map(async (stored) => {
      if (!stored.json.includes('"type":"groupchat"') || !stored.json.includes('"absent":["')) return stored;
      const event = JSON.parse(stored.json) as ChatEvent;
      if (event.type !== 'message.sent' || event.data.type !== 'groupchat') return stored;
      const blocks = await Promise.all(event.data.absent.map(blocksOf));
      const absent = event.data.absent.filter((_, index) => blocks[index]?.denies(event.data.to) !== true);
      return { ...stored, json: JSON.stringify({ ...event, data: { ...event.data, absent } }) };
    }),
  );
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
  return withoutBlockers(
    archives,
    events.map((event) => checked.get(event) ?? event),
  );
}
