/** Where a session is served, and that this changes, makes no difference to anybody. Not here: how the two runs are
 *  compared (twins.ts). @module */
import type { World } from '../../simulator/world.ts';
import { JULIET, ROMEO, ROOM } from '../cast.ts';
import type { Model } from '../model.ts';
import { SingleNode } from './single-node.ts';
import { compareTwins } from './twins.ts';
import type { Interruption } from './twins.ts';

const restart: Interruption = {
  words: 'the server restarts',
  concerns: () => true,
  happen: ({ sites: [site] }) => site?.restart('SIGTERM', () => {}),
};

export const restartChangesNothing: Model = {
  number: 'T15',
  name: 'a restart that saves sessions is no more than a lost connection',
  statement:
    'With `resumption.acrossRestarts`, clients and push services read after a restart what they would read if only '
    + 'the connections had been lost, whatever state the sessions were in.',
  spec: ['XEP-0198 §5'],
  histories: 16,
  play: (run) => compareTwins(run, { interruptionOf: () => restart }),
};

export const homesLookLikeOneCore: Model = {
  number: 'T11',
  name: 'homes that move look like one core',
  statement:
    'Clients read the same from accounts and rooms that are spread over homes as from one core. When a home moves, or '
    + 'the node with the sockets stops, its clients only lose their connections, and nobody else notices.',
  spec: ['XEP-0198 §5', 'RFC 6121 §4'],
  histories: 16,
  play(run) {
    const node = new SingleNode(run.random.pick([2, 3, 3, 6]));
    const eviction: Interruption = {
      words: 'the node with the sockets stops',
      concerns: () => true,
      isAtomic: true,
      happen: ({ sites: [site] }) => site?.server.driver.feed({ type: 'server.stopping' }),
    };
    const moveOf = (owner: string): Interruption => ({
      words: `the home of ${owner} moves`,
      concerns: (account) => node.shardOf(account) === node.shardOf(owner),
      happen: (world: World) => node.move(world, node.shardOf(owner)),
    });
    const moves = [JULIET, JULIET, ROMEO, ROOM].map(moveOf);
    return compareTwins(run, { node, interruptionOf: (random) => random.pick([...moves, eviction]) });
  },
};
