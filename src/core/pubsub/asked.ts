/** A request to the nodes of an owner. Spec: XEP-0060 §5 to §8. Not here: what is done with it (requests.ts). @module */
import type { Element } from 'ltx';
import { StanzaError } from '../stanzas/error.ts';
import type { Jid } from '../stanzas/jid.ts';
import { affiliationOf, pubsubError, readingRefusal } from './access.ts';
import type { Collection, Node, Relation } from './nodes.ts';

/** A request to a collection. */
export interface Asked {
  readonly collection: Collection;
  readonly from: Jid;
  readonly relation: Relation;
  /** The time, in milliseconds since the epoch. */
  readonly at: number;
  /** `<pubsub/>`. */
  readonly payload: Element;
  /** What is asked: its first child. */
  readonly element: Element;
  /** Tells those who want to hear of a node that something has happened there.
   *  @param only the one address to tell */
  tell(node: Node, event: Element, only?: string): void;
  /** Writes to somebody, whether he may read a node or not; where owners approve subscriptions (approval.ts). */
  readonly send?: (to: string, content: Element) => void;
}

/** The node that a request of its owner names, or why he can't have that. */
export function ownNode({ collection, element, relation, from }: Asked): Node | StanzaError {
  const { node: name } = element.attrs;
  if (name === undefined || name === '') return pubsubError('bad-request', 'nodeid-required');
  const node = collection.nodes.get(name);
  if (node !== undefined && affiliationOf(node, relation, from) === 'owner') return node;
  return readingRefusal(node, relation, from) ?? new StanzaError('forbidden');
}
