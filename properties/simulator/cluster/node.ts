/** Puts a real node in the place of a simulated server's core. The checks of a cluster and the models of homes both run
 *  their nodes so. Not here: who gives it orders (machine.ts, ../../models/homes/single-node.ts). @module */
import { Node } from '../../../src/cluster/node/node.ts';
import type { NodeOrder } from '../../../src/cluster/node/node.ts';
import type { Effect } from '../../../src/core/effect.ts';
import type { AnyOrder, Input } from '../../../src/core/input.ts';
import type { Feature } from '../../../src/core/kernel/feature.ts';
import { createCore } from '../../../src/core/server.ts';
import type { Core } from '../../../src/core/server.ts';
import type { HomeConfig } from '../../../src/core/store/shards.ts';
import { tell } from '../../../src/core/traces/recording.ts';
import { featuresOf } from '../../../src/server/engine/start-core.ts';
import type { CoreWrapper, Server } from '../environment/server.ts';

/** Stands between a core and its node. */
export type Between = (
  told: Input | AnyOrder,
  step: (told: Input | AnyOrder) => readonly Effect[],
) => readonly Effect[];

/** @param betweenOf is asked once for each core that the node makes */
export function nodeWrapper(
  shards: number,
  betweenOf: (home: HomeConfig) => Between,
  Kind = Node,
  extensions: readonly Feature[] = [],
): CoreWrapper {
  return (_core, config, settings) => {
    const coreOf = (home: HomeConfig): Core => {
      const core = createCore({ ...config, home }, [...featuresOf(settings), ...extensions]);
      const between = betweenOf(home);
      const step = (told: Input | AnyOrder, at: number): readonly Effect[] =>
        between(told, (passed) => tell(core, passed, at));
      return { ...core, step, order: step };
    };
    return withOwnMethods(new Kind({ shards, coreOf }));
  };
}

/** Other wrappers copy a core by spreading it, which would lose the methods of a class. */
function withOwnMethods(node: Node): Node {
  for (const name of Object.getOwnPropertyNames(Node.prototype)) {
    const member: unknown = Reflect.get(node, name);
    if (typeof member === 'function' && name !== 'constructor') Reflect.set(node, name, member.bind(node));
  }
  return node;
}

/** Gives a node an order of its cluster. A driver passes on whatever it is fed. */
export function tellNode({ driver }: Server, order: NodeOrder): void {
  driver.feed(order as unknown as Input);
}
