/** Nodes that refuse a new item when they are full: those with `max_items` of `max`, whose owners have never asked for
 *  old items to go. Spec: XEP-0060 §7.1.3. Not here: nodes with a number, which drop their oldest (publish.ts).
 *  @module */
import type { StanzaError } from '../../stanzas/error.ts';
import type { Collection, Node } from '../../state/nodes.ts';
import { unbounded } from '../../store/server-list.ts';
import { ask, type Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { pubsubError } from './access.ts';
import { mostItems } from './options.ts';

/** How many items the store keeps at a publication. A full node of read positions drops its least recent item: no
 *  client retracts one, so a refusal would stop the synchronization of every new conversation. */
export const keptAt = ({ name, options }: Node, { limits }: Collection): number =>
  Math.min(mostItems(options), name === NS.displayed ? limits.items : unbounded);

/** Whether a publication has to count the node's items first. */
export const mayBeFull = (node: Node, collection: Collection): boolean =>
  keptAt(node, collection) === unbounded && (node.countBound ?? Infinity) >= collection.limits.items;

/** The error for a publication at a node that has no room for it. */
export const nodeFull = (most: number): StanzaError =>
  pubsubError('conflict', 'node-full', `The node keeps no more than ${most} items.`);

/** The error for a new item at a full node. If the node may be full, the caller must have exclusive use (turns.ts). */
export function* listRefusal(collection: Collection, node: Node, id: string): Task<StanzaError | undefined> {
  if (!mayBeFull(node, collection)) return undefined;
  const { owner, limits } = collection;
  const query = { op: 'item.read', owner, node: node.name, isLast: false, limit: 1, maxLength: 0 } as const;
  const page = yield* ask({ ...query, ids: [id] });
  node.countBound = page?.count ?? 0;
  return node.countBound >= limits.items && page?.items.length === 0 ? nodeFull(limits.items) : undefined;
}

/** Notes an item that is being written, and may be a new one. */
export function noteWritten(node: Node): void {
  if (node.countBound !== undefined) node.countBound += 1;
}
