/** Items that expire. Spec: XEP-0060 §16.4.4 `item_expire`. Whoever shows an item asks `isExpired`; the store loses
 *  expired items at the next request to their node. @module */
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import type { Collection, Node } from '../../state/nodes.ts';
import type { ItemRecord } from '../../store/node-operations.ts';
import { optionOf } from './options.ts';
import type { Options } from './options.ts';

/** Items and characters that are read at a time. Most requests find that the oldest item has not expired. */
const PAGE = { limit: 16, maxLength: 65_536 };

/** Whether the items of a node expire. */
export const expires = (options: Options): boolean => /^\d/.test(optionOf(options, 'item_expire'));

/** Whether an item has expired.
 *  @param now milliseconds since the epoch */
export const isExpired = (options: Options, { at }: Pick<ItemRecord, 'at'>, now: number): boolean =>
  expires(options) && now - at >= 1_000 * Number(optionOf(options, 'item_expire'));

/** Removes the expired items from the oldest end of a node. The caller has the node to itself (turns.ts): otherwise
 *  an item that is published anew between the read and the removal would go. */
export function* removeExpired({ owner }: Collection, { name: node, options }: Node, now: number): Task {
  for (let goesOn = expires(options); goesOn;) {
    const page = yield* ask({ op: 'item.read', owner, node, isLast: false, ...PAGE });
    const ids = (page?.items ?? []).filter((item) => isExpired(options, item, now)).map(({ id }) => id);
    if (ids.length > 0) yield* ask({ op: 'item.remove', owner, node, ids });
    goesOn = ids.length > 0 && page?.more === true;
  }
}
