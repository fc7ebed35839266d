/** What service discovery says of nodes. Spec: XEP-0060 §5.2 to §5.5. Not here: of the service or account that has
 *  them. @module */
import { Element } from 'ltx';
import type { IqAnswer } from '../../kernel/feature.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { formElement } from '../../stanzas/forms.ts';
import { infoElement } from '../../stanzas/info.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { pageAskedIn, paged, payloadOf, withEntries } from '../../stanzas/pages.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { readingRefusal } from './access.ts';
import { isExpired } from './expiry.ts';
import type { Collection, Relation } from '../../state/nodes.ts';
import { optionOf } from './options.ts';
import { MOST_LENGTH } from './read.ts';

/** The nodes that a reader may read (§5.2); an empty list where the owner doesn't exist. */
export function listNodes(
  collection: Collection | undefined,
  relation: Relation,
  reader: Jid,
  request: Element,
): IqAnswer {
  const query = new Element('query', { xmlns: NS.discoItems });
  // Open nodes are readable by anybody who knows their names, but listed only to presence subscribers, or strangers
  // would learn that the account exists.
  for (const node of collection !== undefined && relation.isSubscriber ? collection.nodes.values() : []) {
    const title = optionOf(node.options, 'title');
    if (readingRefusal(node, relation, reader) === undefined)
      query.c('item', { jid: collection?.owner, node: node.name, ...(title !== '' && { name: title }) });
  }
  return paged(request, query, 'node');
}

/** The disco#info of a node (§5.3, §5.4). A stranger who may not read the node gets the same error as for any account
 *  (XEP-0030 §8). */
export function aboutNode(collection: Collection | undefined, name: string, relation: Relation, reader: Jid): IqAnswer {
  const node = collection?.nodes.get(name);
  const refusal = readingRefusal(node, relation, reader);
  if (refusal !== undefined && !relation.isSubscriber) return new StanzaError('service-unavailable');
  if (refusal !== undefined || node === undefined) return refusal ?? new StanzaError('item-not-found');
  const query = infoElement([{ category: 'pubsub', type: 'leaf' }], [NS.pubsub], name);
  const known = ['title', 'description', 'type', 'access_model', 'publish_model', 'max_items'].map((option) => ({
    var: `pubsub#${option}`,
    type: 'text-single',
    values: node.options[option] ?? [],
  }));
  query.cnode(formElement('result', NS.pubsubMetaData, known));
  return query;
}

/** The disco#items of a node (§5.5). A stranger who may not read the node gets an empty list. */
export function* itemsOfNode(
  collection: Collection | undefined,
  name: string,
  relation: Relation,
  reader: Jid,
  now: number,
  request: Element,
): Task<IqAnswer> {
  const query = new Element('query', { xmlns: NS.discoItems, node: name });
  const refusal = readingRefusal(collection?.nodes.get(name), relation, reader);
  if (refusal !== undefined && !relation.isSubscriber) return query;
  if (refusal !== undefined || collection === undefined) return refusal ?? new StanzaError('item-not-found');
  const wanted = pageAskedIn(request);
  if (wanted instanceof StanzaError) return wanted;
  const page = yield* ask({
    op: 'item.read',
    owner: collection.owner,
    node: name,
    isLast: wanted.isLast,
    limit: Math.min(collection.limits.items, wanted.max ?? Infinity),
    maxLength: MOST_LENGTH,
    ...wanted.bounds,
  });
  // The reader may have lost access while the store was read.
  const since = readingRefusal(collection.nodes.get(name), collection.relationOf(reader), reader);
  if (since !== undefined) return collection.relationOf(reader).isSubscriber ? since : query;
  const options = collection.nodes.get(name)?.options ?? {};
  if (page === null) return wanted.isPaged ? new StanzaError('item-not-found') : query;
  const entries = page.items.map((item) => ({
    id: item.id,
    element: isExpired(options, item, now) ? undefined : new Element('item', { jid: collection.owner, name: item.id }),
  }));
  const isPaged = wanted.isPaged || page.more;
  return payloadOf({ ...page, entries, isLast: wanted.isLast, isPaged }, (items) => withEntries(query, items));
}
