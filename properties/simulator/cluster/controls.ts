/** Negative controls: clusters that leave out one rule, or have a fault that is known of others. Each comes with a plan
 *  in which it breaks its theorem and the real cluster breaks none. @module */
import { play } from './play.ts';
import type { Outcome } from './play.ts';
import type { Happening, Plan } from './plan.ts';
import { both, dies, moves, planOf, writing } from './programmes.ts';
import { clusterTheorems } from './theorems/all.ts';
import type { ClusterTheorem } from './theorems/theorem.ts';
import type { Parts } from './world.ts';
import * as wrong from './wrong-parts.ts';

export interface Control {
  /** The control's name, which completes "a cluster that". */
  readonly name: string;
  readonly refutedBy: ClusterTheorem['name'];
  readonly parts: Parts;
  readonly plan: Plan;
}

const late = (machine: string, to: string, ms: number): Happening => ({ machine, does: 'has late frames to', to, ms });
const waits = (ms: number): Happening => ({ machine: 'b', does: 'waits for the database', ms });
const failover: Happening = { does: 'the database fails over', ms: 100 };
const change: Happening = { who: 'juliet', does: 'changes the roster' };
const toTheDead = planOf(both, [
  [0, dies('b')],
  [10, writing],
]);

const rulesLeftOut: readonly Control[] = [
  {
    name: 'cleans up by JID, not by generation (MongooseIM #4788)',
    refutedBy: 'C7',
    parts: { between: wrong.notesByName },
    plan: planOf(
      both,
      [
        [0, late('c', 'b', 9_000)],
        [0, { who: 'juliet', does: 'starts anew' }],
      ],
      { keepsResource: true },
    ),
  },
  {
    name: 'acknowledges before the commit',
    refutedBy: 'C2',
    parts: { between: wrong.answersAtOnce },
    plan: planOf(
      ['romeo'],
      [
        [0, waits(1_000)],
        [0, writing],
      ],
    ),
  },
  {
    name: 'tells no home of a new password',
    refutedBy: 'C10',
    parts: { between: wrong.keepsOldSessions },
    plan: { ...planOf(both, []), change: { does: 'changes a password', at: 'a', clientsAt: 'b' } },
  },
  {
    name: 'has no fence',
    refutedBy: 'C1',
    parts: { Database: wrong.WithoutFence },
    plan: planOf(both, [
      [0, waits(4_000)],
      [0, change],
    ]),
  },
  {
    name: 'sends nothing again to a new home',
    refutedBy: 'C4',
    parts: { between: wrong.getsNothingAgain },
    plan: toTheDead,
  },
  {
    name: 'lets a message pass one that was sent again after a takeover',
    refutedBy: 'C6',
    parts: { between: wrong.delaysFirstRepetition },
    plan: planOf(both, [
      [0, dies('b')],
      [10, writing],
      [200, writing],
    ]),
  },
  {
    name: 'has no epoch on its frames',
    refutedBy: 'C3',
    parts: { Node: wrong.BlindToEpochs },
    plan: planOf(
      ['romeo'],
      [
        [0, late('c', 'b', 9_000)],
        [0, late('c', 'a', 9_000)],
        [0, writing],
        [100, moves('a')],
        [3_000, moves('b')],
      ],
    ),
  },
  {
    name: "forgets a message's key with its row",
    refutedBy: 'C5',
    parts: { Database: wrong.KeyGoesWithRow },
    plan: planOf(both, [
      [0, late('b', 'c', 20_000)],
      [0, writing],
      [5_000, dies('b')],
    ]),
  },
];

const knownFaults: readonly Control[] = [
  {
    name: 'has two owners of a shard',
    refutedBy: 'C1',
    parts: { Database: wrong.GivesTwice },
    plan: planOf(both, [
      [0, failover],
      [0, change],
    ]),
  },
  {
    name: 'fails over to a standby that lags',
    refutedBy: 'C2',
    parts: { Database: wrong.LaggingStandby },
    plan: planOf(both, [
      [0, writing],
      [3_000, failover],
    ]),
  },
  {
    name: 'picks the winner by the wall clock',
    refutedBy: 'C4',
    parts: { Database: wrong.EpochsByClock },
    plan: planOf(both, [[0, dies('c')]]),
  },
  {
    name: 'takes a node that comes back for the one that died',
    refutedBy: 'C4',
    parts: { Database: wrong.NamesComeAgain },
    plan: planOf(both, [
      [0, dies('b')],
      [100, { machine: 'b', does: 'starts' }],
      [5_000, moves('b')],
      [9_000, writing],
    ]),
  },
  {
    name: 'leaves the sessions of a dead node behind (ejabberd #2712)',
    refutedBy: 'C8',
    parts: { Database: wrong.ListsNoSessions },
    plan: toTheDead,
  },
  {
    name: 'lets each successor say the goodbyes again',
    refutedBy: 'C8',
    parts: { Database: wrong.KeepsSessions },
    plan: planOf(both, [
      [0, { who: 'juliet', does: 'logs out' }],
      [3_000, moves('a')],
    ]),
  },
  {
    name: 'drops what it has sent along a stale route',
    refutedBy: 'C2',
    parts: { between: wrong.dropsForStaleRoutes },
    plan: toTheDead,
  },
  {
    name: 'stays split after a partition',
    refutedBy: 'C4',
    parts: { Node: wrong.TrustsTheNetwork },
    plan: planOf(both, [
      [0, { machine: 'c', does: 'loses its frames to', to: 'b', ms: 100 }],
      [0, writing],
    ]),
  },
];

export const controls: readonly Control[] = [...rulesLeftOut, ...knownFaults];

/** Plays a wrong cluster before the one theorem that is to refute it. */
export const refute = ({ plan, parts, refutedBy }: Control): Promise<Outcome> =>
  play(plan, { parts, theorems: clusterTheorems.filter(({ name }) => name === refutedBy) });
