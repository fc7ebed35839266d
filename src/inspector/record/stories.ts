/** Which message of a room each copy belongs to, and who stood how to the room when it was sent. Spec: XEP-0045 §7.4.
 *  Not here: the copies and their fates (fates.ts), how they are shown together (../views/story.ts). @module */
import type { Audience, Broadcast } from '../../core/kernel/broadcast.ts';
import type { MessageName } from '../../core/kernel/observer.ts';
import { Recent } from '../../core/support/recent.ts';
import { clipped, preparedBareOf } from './message-entry.ts';
import type { FateEntry, Sending, Story } from './message-entry.ts';

/** The names that all kept audiences have together. Beyond that the oldest are forgotten. */
const MOST_NAMES = 100_000;
/** The names that are copied in one stretch of time, so that a busy, large room doesn't slow the server. */
const NAMES_AT_ONCE = 25_000;

const nobody = [] as const;

const sizeOf = ({ to, audience: { sessions, subscribers, affiliations } }: Sending): number =>
  1 + to.length + sessions.size + subscribers.size + affiliations.size;

/** An occupant's copy comes from an occupant JID, and an event from the room's bare JID. */
const copyKeyOf = (type: string, from = '', id = ''): string => `${type}\n${from}\n${id}`;

export class Stories {
  readonly #most: number;
  readonly #idLength: number;
  /** By the name of their copies. Of two messages with the same author and id, the later one counts. */
  readonly #byCopy: Recent<Story>;
  /** What rooms have accepted and not sent yet, by room, author and id. */
  readonly #accepted: Recent<readonly FateEntry[]>;
  /** Those that have their audience, the oldest first, with its size. */
  readonly #sizes = new Map<Story, number>();
  /** What has come while no page was open, and has not been needed yet; the oldest first. */
  #unread: { readonly broadcast: Broadcast; readonly at: number }[] = [];
  #names = 0;
  #stretch = { number: 0, names: 0 };

  /** @param most so many messages can get further copies
   *  @param idLength characters of an author's id */
  constructor(most: number, idLength: number) {
    this.#most = most;
    this.#idLength = idLength;
    this.#byCopy = new Recent(2 * most);
    this.#accepted = new Recent(most);
  }

  /** The message of which a stanza is a copy.
   *  @param name clipped */
  of({ type, from, id }: MessageName): Story | undefined {
    if (type !== 'groupchat' && type !== 'normal') return undefined;
    this.#catchUp();
    return this.#byCopy.get(copyKeyOf(type, from, id));
  }

  /** Takes the entry of an author's message, which its room is about to send. */
  accept(entry: FateEntry): void {
    const { from, to, id = '' } = entry.fate;
    const key = `${to}\n${preparedBareOf(from)}\n${id}`;
    this.#accepted.set(key, [...(this.#accepted.get(key) ?? []), entry].slice(-100));
  }

  /** Takes a message while no page is open. Mostly all its copies arrive, and then this is all that it costs. */
  defer({ room, stanzaId, id = '', from, author, eventId, sent }: Broadcast, at: number): void {
    const node = sent && { to: nobody, node: sent.node };
    const broadcast = { room, stanzaId, id: clipped(id, this.#idLength), from, author, eventId, sent: node };
    if (this.#unread.push({ broadcast, at }) >= 2 * this.#most) this.#unread = this.#unread.slice(this.#most);
  }

  /** Takes a message while a page is open, with its audience unless too many were copied of late.
   *  @param stretch the number of the stretch of time */
  note(broadcast: Broadcast, at: number, stretch: number, read: () => Audience | undefined): void {
    this.#catchUp();
    this.#noteAudience(this.#index(broadcast, at), broadcast, stretch, read);
  }

  #catchUp(): void {
    if (this.#unread.length > 0) for (const { broadcast, at } of this.#unread.splice(0)) this.#index(broadcast, at);
  }

  #index(broadcast: Broadcast, at: number): Story {
    const { room, stanzaId, author, eventId, sent } = broadcast;
    const [from, id] = [clipped(broadcast.from), clipped(broadcast.id ?? '', this.#idLength)];
    const [key, copyKey] = [`${room} ${stanzaId}`, copyKeyOf('groupchat', from, id)];
    let story = this.#byCopy.get(copyKey);
    if (story?.key !== key) this.#byCopy.set(copyKey, (story = { key, room, id, from, at }));
    if (author !== undefined) story.author ??= author;
    if (eventId !== undefined) {
      story.eventId = eventId;
      this.#byCopy.set(copyKeyOf('normal', room, eventId), story);
    }
    if (sent === undefined) return story;
    story.node = sent.node;
    if (this.#accepted.size > 0) this.#adopt(story);
    return story;
  }

  #noteAudience(story: Story, { sent }: Broadcast, stretch: number, read: () => Audience | undefined): void {
    if (stretch !== this.#stretch.number) this.#stretch = { number: stretch, names: 0 };
    const audience = sent !== undefined && this.#stretch.names < NAMES_AT_ONCE ? read() : undefined;
    if (sent === undefined || audience === undefined) return;
    story.sending = { to: sent.to.map(({ bare }) => bare), audience };
    const size = sizeOf(story.sending);
    this.#sizes.set(story, size);
    this.#stretch.names += size;
    this.#names += size;
    for (const [oldest, names] of this.#sizes) {
      if (this.#names <= MOST_NAMES && this.#sizes.size <= this.#most) break;
      oldest.sending = undefined;
      this.#sizes.delete(oldest);
      this.#names -= names;
    }
  }

  /** A room gives an id of its own to a message that has none. */
  #adopt(story: Story): void {
    for (const id of [story.id, '']) {
      const key = `${story.room}\n${story.author}\n${id}`;
      const [entry, ...later] = this.#accepted.take(key) ?? [];
      if (later.length > 0) this.#accepted.set(key, later);
      if (entry === undefined) continue;
      entry.story = story;
      story.author = entry.fate.from;
      return;
    }
  }
}
