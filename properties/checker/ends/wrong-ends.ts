/** Ends of a stream that get it wrong, each in one habit: the negative controls of the check. The other end is always
 *  as it should be. What went wrong so for whom is known of several servers and clients. @module */
import type { EndsScope, endsStatements } from './ends.ts';
import type { Habits } from './habits.ts';

/** A wrong end, and what it breaks. */
export interface WrongEnd {
  readonly name: string;
  /** What it does wrong, in a sentence. */
  readonly about: string;
  readonly wrong: Partial<Habits>;
  readonly scope: EndsScope;
  /** Every statement that refutes it, with the steps of the shortest way there. */
  readonly refutes: Readonly<Partial<Record<keyof typeof endsStatements, number>>>;
}

const writing: EndsScope = { modulus: 8, unacknowledged: [2, 0], answersEarly: false };
const reading: EndsScope = { modulus: 8, unacknowledged: [0, 2], answersEarly: false };
const both: EndsScope = { modulus: 8, unacknowledged: [1, 1], answersEarly: false };

/** All of them. */
export const wrongEnds: readonly WrongEnd[] = [
  {
    name: 'linear-count',
    about: 'It compares counts as if they never began anew.',
    wrong: { admits: ({ acked, sent }, h) => acked <= h && h <= sent },
    scope: writing,
    refutes: { 'T9.a honest': 28 },
  },
  {
    name: 'last-unacked-forgotten',
    about: 'It sends all again but the last.',
    wrong: { repeats: (left) => left.slice(0, -1) },
    scope: writing,
    refutes: { 'T9.b prefix': 7, 'no silence': 5 },
  },
  {
    name: 'acked-repeated',
    about: 'It sends again what has just been acknowledged.',
    wrong: { repeats: (left, had) => [...had, ...left] },
    scope: writing,
    refutes: { 'T9.b prefix': 8, 'T9.a acknowledged': 10, 'T9.a honest': 12, 'no silence': 12 },
  },
  {
    name: 'new-before-old',
    about: 'It sends what is new before what is missing.',
    wrong: { repeats: (left) => left.toReversed() },
    scope: writing,
    refutes: { 'T9.b prefix': 6, 'T9.a acknowledged': 10 },
  },
  {
    name: 'count-restarts',
    about: 'It begins to count anew over each stream.',
    wrong: { tells: () => 0 },
    scope: reading,
    refutes: { 'T9.b prefix': 7, 'T9.a honest': 8, 'T9.a acknowledged': 8, 'no silence': 9 },
  },
  {
    name: 'resumed-h-swapped',
    about: 'It comes back with the count of what it has sent.',
    wrong: { tells: ({ sent }) => sent },
    scope: both,
    refutes: { 'T9.b prefix': 7, 'T9.a honest': 3, 'T9.a acknowledged': 3, 'no silence': 6 },
  },
  {
    name: 'counts-nonzas',
    about: 'It counts requests for acknowledgements.',
    wrong: { countsRequests: true },
    scope: reading,
    refutes: { 'T9.b prefix': 11, 'T9.a honest': 6, 'T9.a acknowledged': 7, 'no silence': 6 },
  },
  {
    name: 'old-inbox-counted',
    about: 'It counts what it has read from a lost stream and throws away.',
    wrong: { countsThrownAway: true },
    scope: reading,
    refutes: { 'T9.b prefix': 7, 'T9.a acknowledged': 4 },
  },
  {
    name: 'oldest-dropped',
    about: 'It deals out all but the oldest.',
    wrong: { dealsOut: (left) => left.slice(1) },
    scope: writing,
    refutes: { 'T9.d dealt out': 2 },
  },
  {
    name: 'asks-always',
    about: 'It asks behind every stanza.',
    wrong: { asksAlways: true },
    scope: writing,
    refutes: { 'one question': 2 },
  },
  {
    name: 'no-tail-request',
    about: 'It asks only once a few stanzas have come together.',
    wrong: { hasTimer: false },
    scope: writing,
    refutes: { 'no silence': 1 },
  },
];
