/** The nodes of an account or a service: data. Spec: XEP-0060 §4. Not here: what happens to them (pubsub/). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { PubsubLimits } from '../config/config.ts';
import type { QueueState } from '../support/ordered-queue.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { NodeAffiliation, NodeRecord } from '../store/node-operations.ts';

/** The relation of an address to the owner of nodes, independent of any node's affiliations. */
export interface Relation {
  /** Whether the address owns all these nodes. */
  readonly isOwner: boolean;
  /** Whether the address may create nodes; the owner of all nodes always may. */
  readonly isCreator?: boolean;
  /** Whether the address is subscribed to the owner's presence. */
  readonly isSubscriber: boolean;
  /** The owner's roster groups that contain the address. */
  readonly groups: readonly string[];
}

/** One node. */
export interface Node {
  readonly name: string;
  options: NodeRecord['options'];
  readonly affiliations: Map<BareJid, NodeAffiliation>;
  /** Addresses that have subscribed by themselves. */
  readonly subscriptions: Set<string>;
  /** The node has no more items than this; undefined until they are counted (pubsub/lists.ts). */
  countBound?: number;
}

/** All nodes of an owner. */
export interface Collection {
  readonly owner: BareJid;
  readonly limits: PubsubLimits;
  readonly nodes: Map<string, Node>;
  /** Whether the bookmarks of older clients have been converted to items (features/pep/bookmarks.ts). */
  isMerged?: boolean;
  /** How many item ids have been generated. */
  named: number;
  /** The access models that there are, where they aren't those of an account. */
  readonly models?: readonly string[];
  /** Options of a new node, where they aren't the usual ones. */
  readonly usual?: NodeRecord['options'];
  /** The requests that wait for a node, by its name (pubsub/turns.ts). */
  turns?: Map<string, QueueState<() => void>>;
  /** The names of the owner's roster groups. */
  groups?(): readonly string[];
  relationOf(somebody: Jid): Relation;
}
