/** The nodes of a simulated store, as the model of all stores has them. Spec: src/core/store/node-operations.ts.
 *  Not here: who may have nodes (contents.ts). @module */
import type { NodeOperations } from '../../src/core/store/node-operations.ts';
import { nodesAfter, replyOfNodes } from '../store/node-model.ts';
import type { KeptNode } from '../store/node-model.ts';
import type { Request } from '../store/history.ts';

/** What a store refuses: the promise of a real one rejects. */
export class Refusal extends RangeError {
  override readonly name = 'Refusal';
}

/** All nodes of a store. */
export class Nodes {
  all: readonly KeptNode[] = [];

  /** @throws Refusal for an item of a node that isn't there */
  perform(request: Request<keyof NodeOperations>): NodeOperations[keyof NodeOperations]['reply'] {
    const isThere = (owner: string, name: string): boolean =>
      this.all.some((kept) => kept.owner === owner && kept.node === name);
    if (request.op === 'item.write' && !isThere(request.owner, request.node))
      throw new Refusal(`${request.owner} has no node ${request.node}`);
    const reply = replyOfNodes(this.all, request);
    this.all = nodesAfter(this.all, request);
    return reply;
  }
}
