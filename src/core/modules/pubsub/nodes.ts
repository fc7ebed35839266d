/** The nodes of one owner, in memory while somebody needs them; the store has the same. Spec: XEP-0060 §3. Not here:
 *  items, which stay in the store. @module */
import type { Collection, Node } from '../../state/nodes.ts';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { beyond, StanzaError } from '../../stanzas/error.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { fixedIn, usualOf } from './known-nodes.ts';
import { mostItems, usualOptions } from './options.ts';
import type { Options } from './options.ts';
import type { NodeRecord } from '../../store/node-operations.ts';

/** Characters of a node's name. */
const MOST_CHARACTERS = 1_023;

/** Nodes of a service. */
const MOST_NODES = 20_000;

/** Removes the affiliation and subscriptions of a deleted account, so that a new account of that name inherits none.
 *  A ban stays (D32).
 *  @returns whether the node has changed */
export function forgetPerson({ affiliations, subscriptions }: Node, account: BareJid): boolean {
  const left = [...subscriptions].filter((address) => address === account || address.startsWith(`${account}/`));
  for (const address of left) subscriptions.delete(address);
  return (affiliations.get(account) !== 'outcast' && affiliations.delete(account)) || left.length > 0;
}

/** Reads the nodes of an owner. */
export function* readNodes(owner: BareJid): Task<Map<string, Node>> {
  const listed = yield* ask({ op: 'node.list', owner });
  return new Map(listed.map(({ node, record }) => [node, restored(node, record)]));
}

/** Makes a node of its stored record. An option that the record lacks has its default. */
export function restored(name: string, { options, affiliations = [], subscriptions = [] }: NodeRecord): Node {
  return {
    name,
    options: fixedIn(name, { ...usualOptions, ...options }),
    affiliations: new Map(affiliations.map(({ jid, affiliation }) => [jid, affiliation])),
    subscriptions: new Set(subscriptions),
  };
}

/** A node that nobody has written yet. */
export const newNode = ({ usual = usualOptions }: Collection, name: string, options: Options = {}): Node => ({
  name,
  options: fixedIn(name, { ...usual, ...usualOf(name), ...options }),
  affiliations: new Map(),
  subscriptions: new Set(),
});

/** Keeps a node as it stands, and only as many items as it is to have. */
export function* writeNode({ owner }: Collection, { name, options, affiliations, subscriptions }: Node): Task {
  const record: NodeRecord = {
    options,
    ...(affiliations.size > 0 && {
      affiliations: [...affiliations].map(([jid, affiliation]) => ({ jid, affiliation })),
    }),
    ...(subscriptions.size > 0 && { subscriptions: [...subscriptions] }),
  };
  yield* ask({ op: 'node.write', owner, node: name, record, most: mostItems(options) });
}

/** Writes a node; what was changed of it is undone if that fails. */
export function* keep(collection: Collection, node: Node, undo: () => void): Task {
  try {
    yield* writeNode(collection, node);
  } catch (failure) {
    undo();
    throw failure;
  }
}

/** Adds a node, in memory at once and durably before the task goes on.
 *  @param creator who owns it, where all nodes have not one owner
 *  @returns why there is no room for it */
export function* add(collection: Collection, node: Node, creator?: BareJid): Task<StanzaError | undefined> {
  const { nodes, limits } = collection;
  const others =
    creator === undefined
      ? nodes.size
      : [...nodes.values()].filter(({ affiliations }) => affiliations.get(creator) === 'owner').length;
  if (others >= limits.nodes) return beyond(limits.nodes, 'nodes of one owner');
  if (nodes.size >= MOST_NODES) return beyond(MOST_NODES, 'nodes of all together');
  if (creator !== undefined) node.affiliations.set(creator, 'owner');
  if (node.name.length > MOST_CHARACTERS)
    return new StanzaError('not-acceptable', `The name of a node has no more than ${MOST_CHARACTERS} characters.`);
  nodes.set(node.name, node);
  try {
    yield* writeNode(collection, node);
  } catch (failure) {
    if (nodes.get(node.name) === node) nodes.delete(node.name);
    throw failure;
  }
  return undefined;
}
