/** A room's message and all its copies as one row of a list, under the id that its author gave it. Spec: XEP-0045 §7.4.
 *  Not here: what the row shows when it is unfolded (recipients.ts). @module */
import type { MessageEntry, Story } from '../record/message-entry.ts';
import { preparedBareOf } from '../record/message-entry.ts';
import type { Roll } from '../record/roll.ts';
import { headOf, messageHas, searchedHeadOf, stopsOf } from './message.ts';
import type { MessageHead, MessageRow, NamedCopy, StorySummary } from './message.ts';
import { answerSteps } from './why.ts';

/** What one recorder has kept of a room's message. */
export interface Gathered {
  readonly story: Story;
  readonly n: number;
  readonly at: number;
  /** The author's own stanza, where it is kept. */
  readonly original: MessageEntry | undefined;
  /** By their addresses; several for one address are repeats, the oldest first. */
  readonly copies: ReadonlyMap<string, readonly MessageEntry[]>;
}

/** Those that an operator looks for come first. */
const fates = ['bounced', 'dropped', 'removed', 'waiting', 'stored', 'unknown', 'routed', 'delivered'];
const MOST_NAMED = 3;

export const byUrgency = (a: Pick<NamedCopy, 'to' | 'fate'>, b: Pick<NamedCopy, 'to' | 'fate'>): number =>
  fates.indexOf(a.fate) - fates.indexOf(b.fate) || Number(a.to > b.to) - Number(a.to < b.to);

const hasArrived = ({ fate }: Pick<MessageHead, 'fate'>): boolean => fate === 'delivered' || fate === 'routed';

/** Of the copies for one address, the one that counts: one that has arrived, or else the last. */
export const decisiveOf = <T extends Pick<MessageHead, 'fate'>>(copies: readonly T[]): T =>
  copies.find(hasArrived) ?? (copies.at(-1) as T);

const isOriginal = (entry: MessageEntry): boolean => 'fate' in entry && entry.fate.reason?.code === 'to-room';
const addressOf = (entry: MessageEntry): string => ('fate' in entry ? entry.fate : entry.name).to;

/** The messages of rooms among some entries, by their keys. */
export function storiesIn(entries: readonly MessageEntry[]): ReadonlyMap<string, Gathered> {
  const all = new Map<string, Gathered>();
  for (const [key, members] of Map.groupBy(entries, ({ story }) => story?.key)) {
    const story = members[0]?.story;
    if (key === undefined || story === undefined) continue;
    const n = members.reduce((least, each) => Math.min(least, each.n), Infinity);
    const copies = members.filter((each) => !isOriginal(each));
    all.set(key, {
      story,
      n,
      at: story.at,
      original: members.find(isOriginal),
      copies: Map.groupBy(copies, addressOf),
    });
  }
  return all;
}

/** The users to whom the room has sent a message; undefined where that was not recorded. */
export function addresseesOf({ sending, node = '' }: Story): ReadonlySet<string> | undefined {
  if (sending === undefined) return undefined;
  const users = new Set(sending.to);
  for (const [user, nodes] of sending.audience.subscribers) if (nodes.includes(node)) users.add(user);
  return users;
}

const copyHeadsOf = ({ copies }: Gathered): MessageHead[] =>
  [...copies.values()].map((repeats) => decisiveOf(repeats.map(searchedHeadOf)));

function ownHeadOf({ story: { id, author, from, room } }: Gathered, fate: string): MessageHead {
  return { type: 'groupchat', id, from: `${author ?? ''} ${from}`, to: room, fate, reason: 'to-room', summary: '' };
}

/** The fates by which a search finds a message; none if it doesn't. Each copy counts as its author's.
 *  @param words in lower case */
export function fatesFound(gathered: Gathered, words: readonly string[]): readonly string[] {
  const copies = copyHeadsOf(gathered);
  const { original, story } = gathered;
  const all = [...copies, ...(original !== undefined && 'error' in original ? [headOf(original)] : [])];
  const own = [...new Set(all.length === 0 ? ['routed'] : all.map(({ fate }) => fate))];
  const found = [...own.map((fate) => ownHeadOf(gathered, fate)), ...copies].filter((head) => messageHas(head, words));
  if (found.length > 0) return [...new Set(found.map(({ fate }) => fate))];
  // The copy of an addressee may be recorded at another home, which doesn't know the author, or nowhere.
  const sought = words.filter((word) => word.startsWith('to:'));
  const others = words.filter((word) => !sought.includes(word));
  if (sought.length === 0 || !messageHas(ownHeadOf(gathered, 'routed'), others)) return [];
  const isSought = (user: string): boolean => sought.every((word) => user.includes(word.slice('to:'.length)));
  return [...(addresseesOf(story) ?? [])].some(isSought) ? own : [];
}

/** The row of what one recorder has.
 *  @param words of the search, whose copies the row names */
export function storyRowOf(gathered: Gathered, roll: Roll, words: readonly string[] = []): StoryRow {
  const { story, n, at, original } = gathered;
  const { key, id, room, from, author = from } = story;
  const copies = copyHeadsOf(gathered);
  // The home of a copy may not know the author, and the words about the author have found the message anyway.
  const own = ownHeadOf(gathered, '');
  const ofCopies = words.filter((word) => !word.startsWith('from:') && !messageHas(own, [word]));
  const sought = ofCopies.length === 0 ? [] : copies.filter((head) => messageHas(head, ofCopies));
  const named = (sought.length > 0 ? sought : copies.filter((head) => !hasArrived(head)))
    .map(({ to, fate, summary }) => ({ to, fate, summary, isSought: sought.length > 0 }))
    .sort(byUrgency);
  const error = original !== undefined && 'error' in original ? original.error : undefined;
  const nick = from === room ? '' : ` as ${from}`;
  const sent = {
    step: 'sent',
    text: `The room has accepted it, and has sent it to all${nick}.`,
    spec: 'XEP-0045 §7.4',
  };
  return withStatus({
    ...{ n, at, type: 'groupchat', id, from: author, to: room, fate: '', reason: 'to-room', summary: '' },
    ...(error?.condition !== undefined && { condition: error.condition }),
    why: [sent, ...(error === undefined ? [] : answerSteps(error))],
    stops: stopsOf(roll.sessionAt(author), [roll.get(`room ${room}`)]),
    story: {
      key,
      isAtRoom: story.node !== undefined,
      fates: Object.fromEntries([...Map.groupBy(copies, ({ fate }) => fate)].map(([fate, all]) => [fate, all.length])),
      users: new Set(copies.map(({ to }) => preparedBareOf(to))).size,
      addressees: addresseesOf(story)?.size,
      named: named.slice(0, MOST_NAMED),
    },
  });
}

export type StoryRow = MessageRow & { readonly story: StorySummary };

export const isStoryRow = (row: MessageRow): row is StoryRow => row.story !== undefined;

/** Adds up the rows that two homes have of one message. */
export function joinedStory(a: StoryRow, b: StoryRow): StoryRow {
  const [main, other] = b.story.isAtRoom ? [b, a] : [a, b];
  const sum = { ...main.story.fates };
  for (const [fate, count] of Object.entries(other.story.fates)) sum[fate] = (sum[fate] ?? 0) + count;
  const all = [...main.story.named, ...other.story.named];
  const named = all.some(({ isSought }) => isSought) ? all.filter(({ isSought }) => isSought) : all;
  const users = main.story.users + other.story.users;
  const story = { ...main.story, fates: sum, users, named: named.sort(byUrgency).slice(0, MOST_NAMED) };
  return withStatus({ ...main, stops: [...main.stops, ...other.stops], story });
}

/** A message stands where its worst copy does, so that it is green only if all have arrived. */
function withStatus(row: StoryRow): StoryRow {
  const { fates: recorded, users, addressees } = row.story;
  const counts: Record<string, number> = { ...recorded, unknown: Math.max(0, (addressees ?? 0) - users) };
  const present = fates.filter((fate) => (counts[fate] ?? 0) > 0);
  const parts = present.map((fate) => `${counts[fate]} ${fate === 'unknown' ? 'not recorded' : fate}`);
  const summary = [...parts, ...(addressees === undefined ? ['any others not recorded'] : [])].join(', ');
  return { ...row, fate: row.condition === undefined ? (present[0] ?? 'routed') : 'bounced', summary };
}
