/** Negative controls: clusters that leave out one rule, or have a fault that is known of others. Each comes with a plot in which it breaks its theorem and the
 *  real cluster breaks none. @module */
import { play } from './play.ts';
import type { Outcome } from './play.ts';
import type { Happening, Plot } from './plot.ts';
import { both, dies, moves, plotOf, writing } from './programmes.ts';
import { clusterTheorems } from './theorems/all.ts';
import type { ClusterTheorem } from './theorems/theorem.ts';
import type { Parts } from './world.ts';
import * as wrong from './wrong-parts.ts';

export interface Control {
  /** It follows "a cluster that". */
  readonly name: string;
  readonly refutedBy: ClusterTheorem['name'];
  readonly parts: Parts;
  readonly plot: Plot;
}

const late = (machine: string, to: string, ms: number): Happening => ({ machine, does: 'has late frames to', to, ms });
const waits = (ms: number): Happening => ({ machine: 'b', does: 'waits for the database', ms });
const failover: Happening = { does: 'the database fails over', ms: 100 };
const change: Happening = { who: 'juliet', does: 'changes the roster' };
const toTheDead = plotOf(both, [[0, dies('b')], [10, writing]]);

const rulesLeftOut: readonly Control[] = [
  {
    name: 'cleans up by JID, not by generation (MongooseIM #4788)', refutedBy: 'C7', parts: { between: wrong.notesByName },
    plot: plotOf(both, [[0, late('c', 'b', 9_000)], [0, { who: 'juliet', does: 'starts anew' }]], { keepsResource: true }),
  },
  { name: 'acknowledges before the commit', refutedBy: 'C2', parts: { between: wrong.answersAtOnce }, plot: plotOf(['romeo'], [[0, waits(1_000)], [0, writing]]) },
  { name: 'has no fence', refutedBy: 'C1', parts: { Database: wrong.WithoutFence }, plot: plotOf(both, [[0, waits(4_000)], [0, change]]) },
  { name: 'sends nothing again to a new home', refutedBy: 'C4', parts: { between: wrong.getsNothingAgain }, plot: toTheDead },
  {
    name: 'delivers live before stored after a takeover', refutedBy: 'C6', parts: { between: wrong.servesBeforeItSettles },
    plot: plotOf(both, [[0, late('b', 'a', 9_000)], [0, writing], [100, dies('b')], [200, writing]]),
  },
  {
    name: 'has no epoch on its frames', refutedBy: 'C3', parts: { Node: wrong.BlindToEpochs },
    plot: plotOf(['romeo'], [[0, late('c', 'b', 9_000)], [0, late('c', 'a', 9_000)], [0, writing], [100, moves('a')], [3_000, moves('b')]]),
  },
  {
    name: 'forgets a message\'s key with its row', refutedBy: 'C5', parts: { Database: wrong.KeyGoesWithRow },
    plot: plotOf(both, [[0, late('b', 'c', 20_000)], [0, writing], [5_000, dies('b')]]),
  },
];

const knownFaults: readonly Control[] = [
  { name: 'has two owners of a shard', refutedBy: 'C1', parts: { Database: wrong.GivesTwice }, plot: plotOf(both, [[0, failover], [0, change]]) },
  { name: 'fails over to a standby that lags', refutedBy: 'C2', parts: { Database: wrong.LaggingStandby }, plot: plotOf(both, [[0, writing], [3_000, failover]]) },
  { name: 'picks the winner by the wall clock', refutedBy: 'C4', parts: { Database: wrong.EpochsByClock }, plot: plotOf(both, [[0, dies('c')]]) },
  {
    name: 'takes a node that comes back for the one that died', refutedBy: 'C4', parts: { Database: wrong.NamesComeAgain },
    plot: plotOf(both, [[0, dies('b')], [100, { machine: 'b', does: 'starts' }], [5_000, moves('b')], [9_000, writing]]),
  },
  { name: 'leaves the sessions of a dead node behind (ejabberd #2712)', refutedBy: 'C8', parts: { Database: wrong.ListsNoSessions }, plot: toTheDead },
  { name: 'lets each successor say the goodbyes again', refutedBy: 'C8', parts: { Database: wrong.KeepsSessions }, plot: plotOf(both, [[0, { who: 'juliet', does: 'logs out' }], [3_000, moves('a')]]) },
  { name: 'drops what it has sent along a stale route', refutedBy: 'C2', parts: { between: wrong.dropsForStaleRoutes }, plot: toTheDead },
  {
    name: 'stays split after a partition', refutedBy: 'C4', parts: { Node: wrong.TrustsTheCarrier },
    plot: plotOf(both, [[0, { machine: 'c', does: 'loses its frames to', to: 'b', ms: 100 }], [0, writing]]),
  },
];

export const controls: readonly Control[] = [...rulesLeftOut, ...knownFaults];

/** Plays a wrong cluster before the one theorem that is to refute it. */
export const refute = ({ plot, parts, refutedBy }: Control): Outcome => play(plot, { parts, theorems: clusterTheorems.filter(({ name }) => name === refutedBy) });
