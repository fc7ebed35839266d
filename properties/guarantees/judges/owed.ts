/** The obligations of the two guarantees as data, and the sentence with which the story of each one's failure ends.
 *  @module */
import { roomOf } from '../../../src/core/traces/stanza-words.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Ending } from '../../random/story/narrator.ts';

/** What an obligation is about. */
export interface Subject {
  /** To whom it is owed: a client, a user, or one session of a client. */
  readonly to: string | { readonly client: string; readonly nick: string };
  /** Where it is owed to a user, a client that could take it. */
  readonly taker?: string | undefined;
  /** The id of a message. */
  readonly id?: string;
  /** The sender of a presence, and which of its presences is meant, from 1. */
  readonly from?: string;
  readonly number?: number;
}

interface Facts extends Omit<Subject, 'to' | 'taker'> {
  /** The name of whom it is owed, and what the judge has found. */
  readonly who: string;
  readonly actual: unknown;
}

interface Words {
  readonly sentence: (facts: Facts) => string;
  /** What the client should have read. */
  readonly missed?: (facts: Facts) => string;
}

/** A stanza that has not come, at least not in its place. */
const never = (what: (facts: Facts) => string, missed: NonNullable<Words['missed']>): Words => ({
  sentence(facts) {
    // Without a number, what was read is the word before it.
    const end =
      typeof facts.actual === 'string' && facts.number !== undefined
        ? `read “${facts.actual}” in its place`
        : 'it never came';
    return `${facts.who} was owed ${what(facts)}, and ${end}.`;
  },
  missed,
});

const roomIn = ({ from = '' }: Facts): string => roomOf(from);

const words = {
  arrivals: never(
    ({ id }) => `message ${id}`,
    ({ id }) => `Message ${id}`,
  ),
  'each time': {
    sentence: ({ who, id }) => `${who} was owed message ${id} as often as it was sent, and read it only once.`,
  },
  unchanged: { sentence: ({ who, id }) => `${who} was owed only what was sent, and message ${id} is not that.` },
  once: { sentence: ({ who, id, actual }) => `${who} was owed message ${id} once, and read it ${actual} times.` },
  'not again': {
    sentence: ({ who, id }) => `${who} was owed message ${id} once, and read it again at a login without presence.`,
  },
  carbons: never(
    ({ id }) => `a copy of message ${id}`,
    ({ id }) => `A copy of message ${id}`,
  ),
  'said in rooms': {
    sentence: ({ who, id, actual }) => `${who} was owed the room’s message ${id} once, and read it ${actual} times.`,
  },
  subscribed: never(
    ({ id }) => `the subscribed room’s message ${id}`,
    ({ id }) => `The room’s message ${id}`,
  ),
  'at every client': never(
    ({ id }) => `the subscribed room’s message ${id} at this client too`,
    ({ id }) => `The room’s message ${id}`,
  ),
  'in order': { sentence: ({ who, id }) => `${who} was owed messages in order, and read ${id} behind a later one.` },
  independent: {
    sentence: ({ who, id, actual }) =>
      `${who} was owed the same with presence as without, and got message ${id} only `
      + `${(actual as string[]).length > 0 ? 'here, without' : 'in the same history with'} presence.`,
  },
  welcomes: never(
    (facts) => `the welcome of ${roomIn(facts)}`,
    (facts) => `You are in ${roomIn(facts)}`,
  ),
  'goodbyes of rooms': never(
    (facts) => `the goodbye of ${roomIn(facts)}`,
    (facts) => `You have left ${roomIn(facts)}`,
  ),
  echoes: never(
    () => 'the echo of becoming available',
    () => 'You are available',
  ),
  'own goodbyes': never(
    () => 'the echo of becoming unavailable',
    () => 'You are unavailable',
  ),
  'closing tags': never(
    () => 'the server’s closing tag',
    () => 'The stream is closed',
  ),
  'more presence': {
    sentence: ({ who, from, actual }) =>
      `${who} was owed no more presence from ${from}, and read “${(actual as string[]).join('”, “')}”.`,
  },
} satisfies Record<string, Words>;

export type Kind = keyof typeof words;

/** An obligation, with what the judge has found. */
export interface Owed {
  readonly kind: Kind;
  readonly subject: Subject;
  readonly actual: unknown;
}

/** Tells an obligation from all others in one play of a history. */
export const nameOf = (kind: Kind, { to, id, from, number }: Subject): string =>
  [`${kind}:`, id, number, from && `from ${from}`, 'at', typeof to === 'string' ? to : to.nick]
    .filter((word) => word !== undefined)
    .join(' ');

export function endingOf({ kind, subject: { to, taker, ...rest }, actual }: Owed): Ending {
  const about = typeof to === 'string' ? to : to.client;
  const { sentence, missed }: Words = words[kind];
  return {
    sentence: (name) => sentence({ ...rest, who: name(about), actual }),
    about: taker ?? about,
    missed: missed?.({ ...rest, who: bareOf(about), actual }),
    ...(rest.id === undefined ? { isOfPresence: true } : { messages: [rest.id] }),
  };
}
