/** The programmes of the exhaustive check. Each has three machines and three shards: juliet's home is on b, romeo's on
 *  c, and their sockets are on a. @module */
import type { Happening, Person, Plan, Script } from './plan.ts';

export interface Programme {
  readonly name: string;
  readonly plan: Plan;
  /** The disturbances in the usual scope; in the full one, each of the `disturbances` does. */
  readonly usual: readonly Happening[];
  /** Pairs of disturbances, only in the full scope. */
  readonly pairs?: Rounds;
}

/** The time in which people log in; what a programme is about happens from then on. */
export const preludeMs = 3_000;

/** The disturbances, each of which can happen after any step. Those of 4 s outlast a lease. */
export const disturbances: readonly Happening[] = [
  ...['a', 'b', 'c'].map((machine) => ({ machine, does: 'dies' }) as const),
  ...['b', 'c'].flatMap(
    (machine) =>
      [
        { machine, does: 'freezes', ms: 4_000 },
        { machine, does: 'is cut off', ms: 4_000 },
      ] as const,
  ),
  { machine: 'b', does: 'waits for the database', ms: 1_500 },
  { machine: 'b', does: 'loses its frames to', to: 'c', ms: 1_500 },
  { machine: 'c', does: 'has late frames to', to: 'b', ms: 6_000 },
  { shard: 1, does: 'moves to', to: 'a' },
  { shard: 2, does: 'moves to', to: 'b' },
  { does: 'the database fails over', ms: 4_000 },
  { who: 'juliet', does: 'loses the connection' },
];

/** The possible first disturbances, and the possible second ones. */
export type Rounds = readonly (readonly Happening[])[];

export const dies = (machine: string): Happening => ({ machine, does: 'dies' });
/** Juliet's home moves. */
export const moves = (to: string): Happening => ({ shard: 1, does: 'moves to', to });

/** @param there who has logged in before
 *  @param script its times count from the end of the prelude */
export function planOf(there: readonly string[], script: Script, traits: Partial<Person> = {}): Plan {
  return {
    clocks: { a: -5_000, b: 0, c: 5_000 },
    shards: 3,
    people: ['romeo', 'juliet'].map((name) => ({ name, at: 'a', ...traits })),
    script: [
      ...there.map((who) => [100, { who, does: 'logs in' }] as const),
      ...script.map(([ms, happening]) => [preludeMs + ms, happening] as const),
    ],
  };
}

export const both = ['romeo', 'juliet'];
export const writing: Happening = { who: 'romeo', does: 'writes to', whom: 'juliet' };

export const programmes: readonly Programme[] = [
  {
    name: 'two messages, and a change of the roster',
    usual: [
      dies('a'),
      dies('b'),
      dies('c'),
      { machine: 'b', does: 'freezes', ms: 4_000 },
      { machine: 'c', does: 'is cut off', ms: 4_000 },
      moves('a'),
    ],
    pairs: [[dies('b'), moves('a')], [dies('c')]],
    plan: planOf(both, [
      [0, writing],
      [1, writing],
      [2, { who: 'juliet', does: 'changes the roster' }],
    ]),
  },
  {
    name: 'a stored message, a log-in, and a live one',
    usual: [dies('b'), moves('a')],
    plan: planOf(
      ['romeo'],
      [
        [0, writing],
        [5, { who: 'juliet', does: 'logs in' }],
        [25, writing],
      ],
    ),
  },
  {
    name: 'a home moves between two messages',
    usual: [dies('a'), dies('b')],
    plan: planOf(both, [
      [0, writing],
      [6, moves('a')],
      [7, writing],
    ]),
  },
  {
    name: 'a session takes the place of another',
    usual: [dies('b')],
    plan: planOf(both, [[0, { who: 'juliet', does: 'starts anew' }]], { keepsResource: true }),
  },
  {
    name: 'an occupant logs out',
    usual: [dies('b'), dies('c')],
    plan: planOf(both, [[0, { who: 'juliet', does: 'logs out' }]], { isInRoom: true }),
  },
  {
    name: 'two strangers subscribe to each other',
    usual: [{ does: 'the database fails over', ms: 4_000 }],
    plan: { ...planOf(['romeo'], [[0, { who: 'juliet', does: 'logs in' }]]), areStrangers: true },
  },
];
