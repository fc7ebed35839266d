/** Reading items, and subscribing to a node. Spec: XEP-0060 §5.6, §5.7, §6. Not here: subscriptions that owners make
 *  (manage.ts). @module */
import { Element, parse } from 'ltx';
import type { IqAnswer } from '../../kernel/feature.ts';
import { beyond, StanzaError } from '../../stanzas/error.ts';
import { parseJid } from '../../stanzas/jid.ts';
import { pageAskedIn, paged, payloadOf, withEntries } from '../../stanzas/pages.ts';
import { ownChildren } from '../../stanzas/stanza.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { affiliationOf, pubsubError, readingRefusal, subscriptionOf } from './access.ts';
import { askOwners } from './approval.ts';
import type { Asked } from './asked.ts';
import { itemElement, itemsEvent } from './events.ts';
import { isExpired } from './expiry.ts';
import { keep } from './nodes.ts';
import type { Node } from '../../state/nodes.ts';
import type { ItemRecord } from '../../store/node-operations.ts';
import { isOn, optionOf } from './options.ts';

/** Characters of one answer: whoever has more asks for the next page (§6.5.4). */
export const MOST_LENGTH = 1_048_576;

/** A node that somebody may read, or why not. */
function readable({ collection, element, relation, from }: Asked): Node | StanzaError {
  const { node: name } = element.attrs;
  if (name === undefined || name === '') return pubsubError('bad-request', 'nodeid-required');
  const node = collection.nodes.get(name);
  return readingRefusal(node, relation, from) ?? node ?? new StanzaError('item-not-found');
}

/** §6.5: all items, the newest, those that are named, or a page of them (XEP-0059). */
export function* items(asked: Asked): Task<IqAnswer> {
  const {
    collection: { owner, limits },
    element,
    payload,
  } = asked;
  const node = readable(asked);
  if (node instanceof StanzaError) return node;
  const ids = ownChildren(element, 'item').flatMap(({ attrs: { id } }) => id ?? []);
  const most = element.attrs.max_items;
  const wanted = pageAskedIn(payload);
  if (wanted instanceof StanzaError) return wanted;
  if (!/^\d*$/.test(most ?? '')) return new StanzaError('bad-request', 'How many items are wanted is a number.');
  const isLast = wanted.isLast || (most !== undefined && !wanted.hasAfter);
  const page = yield* ask({
    op: 'item.read',
    owner,
    node: node.name,
    limit: Math.min(most ? Number(most) : limits.items, wanted.max ?? limits.items),
    maxLength: MOST_LENGTH,
    isLast,
    ...(ids.length > 0 && { ids }),
    ...wanted.bounds,
  });
  // The reader may have lost access while the store was read.
  const refusal = readable({ ...asked, relation: asked.collection.relationOf(asked.from) });
  if (page === null || refusal instanceof StanzaError)
    return refusal instanceof StanzaError ? refusal : new StanzaError('item-not-found');
  const entries = page.items.map((item) => ({ id: item.id, element: entryOf(node, item, asked.at) }));
  return payloadOf({ ...page, entries, isLast, isPaged: wanted.isPaged || page.more }, (elements) => {
    const answer = new Element('pubsub', { xmlns: NS.pubsub });
    answer.cnode(withEntries(new Element('items', { node: node.name }), elements));
    return answer;
  });
}

function entryOf({ options }: Node, item: ItemRecord, now: number): Element | undefined {
  if (isExpired(options, item, now)) return undefined;
  const element = itemElement(options, item);
  if (item.xml !== '') element.cnode(parse(item.xml));
  return element;
}

/** §6.1. A subscription is needed only by who doesn't ask for events by its capabilities. */
export function* subscribe(asked: Asked): Task<IqAnswer> {
  const { collection, element, from } = asked;
  const named = collection.nodes.get(element.attrs.node ?? '');
  const isPending = named !== undefined && subscriptionOf(named, from.bare) === 'pending';
  const node = isPending ? named : readable(asked);
  if (node instanceof StanzaError) return node;
  const address = subscriberIn(asked);
  if (address instanceof StanzaError) return address;
  if (isPending && node.subscriptions.has(address)) return pubsubError('not-authorized', 'pending-subscription');
  if (!node.subscriptions.has(address)) {
    if (node.subscriptions.size >= collection.limits.people)
      return beyond(collection.limits.people, 'subscribers of a node');
    node.subscriptions.add(address);
    yield* keep(collection, node, () => node.subscriptions.delete(address));
    yield* tellOwners(asked, node, address, subscriptionOf(node, address));
  }
  if (isPending) yield* askOwners(asked, node, address);
  else if (optionOf(node.options, 'send_last_published_item') !== 'never' && isOn(node.options, 'persist_items')) {
    const page = yield* ask({
      op: 'item.read',
      owner: collection.owner,
      node: node.name,
      isLast: true,
      limit: 1,
      maxLength: 0,
    });
    const [item] = page?.items ?? [];
    if (item !== undefined && !isExpired(node.options, item, asked.at))
      asked.tell(node, itemsEvent(node, item), from.full ?? from.bare, item.at);
  }
  const answer = new Element('pubsub', { xmlns: NS.pubsub });
  answer.c('subscription', { node: node.name, jid: address, subscription: subscriptionOf(node, address) });
  return answer;
}

/** §6.2. */
export function* unsubscribe(asked: Asked): Task<IqAnswer> {
  const { collection, element, relation, from } = asked;
  const node = collection.nodes.get(element.attrs.node ?? '');
  const jid = parseJid(element.attrs.jid ?? '');
  if (jid === undefined) return pubsubError('bad-request', 'invalid-jid');
  if (jid.bare !== from.bare) return new StanzaError('forbidden'); // §6.2.3.3
  const address = jid.full ?? jid.bare;
  if (node === undefined) return readingRefusal(undefined, relation, from) ?? new StanzaError('item-not-found');
  // To a requester who may not read the node, it looks like one that doesn't exist (THEOREMS T5).
  if (!node.subscriptions.delete(address))
    return readingRefusal(node, relation, from) ?? pubsubError('unexpected-request', 'not-subscribed');
  yield* keep(collection, node, () => node.subscriptions.add(address));
  yield* tellOwners(asked, node, address, 'none');
  return null;
}

/** Tells the owners of a node that a subscriber has come or gone, if they want that (§16.4.4 `notify_sub`). */
function* tellOwners(asked: Asked, node: Node, jid: string, subscription: string): Task {
  if (!isOn(node.options, 'notify_sub')) return;
  const { owner } = asked.collection;
  const owners = [...node.affiliations].flatMap(([each, affiliation]) => (affiliation === 'owner' ? [each] : []));
  // The nodes of a service belong to a domain, which has no clients.
  for (const each of owner.includes('@') ? [owner, ...owners] : owners) {
    const event = new Element('event', { xmlns: NS.pubsubEvent });
    event.c('subscription', { node: node.name, jid, subscription });
    const passed = (yield* asked.gate(event, each))?.getChild('subscription');
    if (passed !== undefined) asked.tell(node, passed, each);
  }
}

/** The address to subscribe, which must be the requester's own (§6.1.3.1). */
function subscriberIn({ element, from }: Asked): string | StanzaError {
  const jid = parseJid(element.attrs.jid ?? '');
  if (jid === undefined || jid.bare !== from.bare || (jid.full !== undefined && jid.full !== from.full))
    return pubsubError('bad-request', 'invalid-jid');
  return jid.full ?? jid.bare;
}

/** §5.6. */
export function ownSubscriptions({ collection: { nodes }, element, payload, from }: Asked): IqAnswer {
  const answer = new Element('pubsub', { xmlns: NS.pubsub });
  const list = answer.c('subscriptions', element.attrs);
  for (const node of nodes.values()) {
    if (element.attrs.node !== undefined && element.attrs.node !== node.name) continue;
    for (const jid of node.subscriptions)
      if (jid === from.bare || jid.startsWith(`${from.bare}/`))
        list.c('subscription', { node: node.name, jid, subscription: subscriptionOf(node, jid) });
  }
  return paged(payload, list, 'jid', 'node');
}

/** §5.7. */
export function ownAffiliations({ collection: { nodes }, element, payload, from, relation }: Asked): IqAnswer {
  const answer = new Element('pubsub', { xmlns: NS.pubsub });
  const list = answer.c('affiliations', element.attrs);
  for (const node of nodes.values()) {
    const affiliation = affiliationOf(node, relation, from);
    if (affiliation !== 'none' && (element.attrs.node === undefined || element.attrs.node === node.name))
      list.c('affiliation', { node: node.name, affiliation });
  }
  return paged(payload, list, 'node');
}
