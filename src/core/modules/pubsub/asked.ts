/** A request to the nodes of an owner. Spec: XEP-0060 §5 to §8. Not here: what is done with it (requests.ts).
 *  @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { StanzaError } from '../../stanzas/error.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { affiliationOf, pubsubError, readingRefusal } from './access.ts';
import type { Collection, Node, Relation } from '../../state/nodes.ts';
import type { RemovalTimes } from '../../accounts/predecessors.ts';
import type { Task } from '../../store/task.ts';

/** A request to a collection. */
export interface Asked {
  readonly collection: Collection;
  readonly from: Jid;
  readonly relation: Relation;
  /** The time, in milliseconds since the epoch. */
  readonly at: number;
  /** `<pubsub/>`. */
  readonly payload: Element;
  /** The first child of `<pubsub/>`, which names the operation. */
  readonly element: Element;
  /** Why these users can't get an affiliation now; undefined if they can. */
  grantRefusal(users: readonly BareJid[]): StanzaError | undefined;
  /** When earlier accounts of the requester's name were removed. */
  removals(): Task<RemovalTimes>;
  /** Sends an event to those who are interested in a node.
   *  @param only the one address to tell
   *  @param since when it happened, for an event that is not new (XEP-0203) */
  tell(node: Node, event: Element, only?: string, since?: number): void;
  /** Passes the content of a message to a node's owner through the filters, as if the requester had sent it
   *  (../../routing/gate.ts).
   *  @returns the content to send, if any */
  gate(content: Element, to: string): Task<Element | undefined>;
  /** Told of each item that is published, with its payload, or retracted. */
  readonly changed?: (node: Node, id: string, xml?: string) => void;
  /** Sends a message to an address, whether or not it may read the node; for the approval of subscriptions
   *  (approval.ts). */
  readonly send?: (to: string, content: Element) => void;
}

/** The node that an owner's request names, or the error if the requester doesn't own it. */
export function ownNode({ collection, element, relation, from }: Asked): Node | StanzaError {
  const { node: name } = element.attrs;
  if (name === undefined || name === '') return pubsubError('bad-request', 'nodeid-required');
  const node = collection.nodes.get(name);
  if (node !== undefined && affiliationOf(node, relation, from) === 'owner') return node;
  return readingRefusal(node, relation, from) ?? new StanzaError('forbidden');
}
