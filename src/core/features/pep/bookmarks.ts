/** Bookmarks of rooms for older clients, which keep one list of all in private storage or at a node: both are views of
 *  the items that newer clients have, and say the same at any time. Spec: XEP-0402 §5, §6, XEP-0411. Not here: how a
 *  list is compared with the items (pubsub/bookmarks.ts). @module */
import { Element, parse } from 'ltx';
import type { IqAnswer, PrivateDocument } from '../../kernel/feature.ts';
import type { Asked } from '../../pubsub/asked.ts';
import { changesIn, listOf, othersIn } from '../../pubsub/bookmarks.ts';
import { itemsEvent } from '../../pubsub/events.ts';
import { add, newNode } from '../../pubsub/nodes.ts';
import type { Node } from '../../state/nodes.ts';
import type { ItemRecord } from '../../store/node-operations.ts';
import { mostItems, optionsForm } from '../../pubsub/options.ts';
import type { Account } from '../../state/resources.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { ownChildren } from '../../stanzas/stanza.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { serialize } from '../../xml/writer.ts';
import type { AccountNodes, Owned } from './account-nodes.ts';

/** The document of private storage; it keeps what is no room, such as addresses of pages. */
const place = { space: NS.private, key: `${NS.bookmarkStorage} storage` } as const;

/** Whether a node has bookmarks, in whichever form. */
export const hasBookmarks = (node: string | undefined): boolean => node === NS.bookmarks || node === NS.bookmarkStorage;

/** The items, once what an older client has left in private storage is among them. */
function* itemsOf({ account: { jid }, collection }: Owned): Task<readonly ItemRecord[]> {
  const page = yield* ask({
    op: 'item.read',
    owner: jid,
    node: NS.bookmarks,
    isLast: false,
    limit: collection.limits.items,
    maxLength: Number.MAX_SAFE_INTEGER,
  });
  return page?.items ?? [];
}

/** Converts the rooms in an older client's private storage to items, before either is read. An existing item is
 *  kept. */
export function* mergeBookmarks(nodes: AccountNodes, owned: Owned, at: number): Task {
  const {
    account: { jid },
    collection,
  } = owned;
  if (collection.isMerged === true) return;
  const kept = yield* ask({ op: 'document.read', account: jid, ...place });
  const storage = kept === null ? undefined : parse(kept);
  if (storage !== undefined && ownChildren(storage, 'conference').length > 0) {
    const items = yield* itemsOf(owned);
    const { published } = changesIn(storage, items);
    yield* publishAll(
      nodes,
      owned,
      published.filter(({ id }) => items.every((item) => item.id !== id)),
      at,
    );
    yield* keepOthers(jid, storage);
  }
  collection.isMerged = true;
}

function* keepOthers(account: Account['jid'], storage: Element): Task {
  const rest = new Element('storage', { xmlns: NS.bookmarkStorage });
  for (const other of othersIn(storage)) rest.cnode(other);
  yield* ask({ op: 'document.write', account, ...place, xml: serialize(rest) });
}

function* nodeOf({ collection }: Owned): Task<Node> {
  const node = collection.nodes.get(NS.bookmarks) ?? newNode(collection, NS.bookmarks);
  if (!collection.nodes.has(NS.bookmarks)) yield* add(collection, node);
  return node;
}

function* publishAll(
  nodes: AccountNodes,
  owned: Owned,
  published: readonly Pick<ItemRecord, 'id' | 'xml'>[],
  at: number,
): Task {
  if (published.length === 0) return;
  const { account, collection } = owned;
  const node = yield* nodeOf(owned);
  for (const { id, xml } of published) {
    yield* ask({
      op: 'item.write',
      owner: account.jid,
      node: node.name,
      item: { id, publisher: account.jid, at, xml },
      most: mostItems(node.options, collection.limits),
    });
    nodes.changed(account, node, id, xml);
    nodes.tell(account, node, itemsEvent(node, { id, xml }));
  }
}

/** Changes the items to match a list of bookmarks. */
function* apply(nodes: AccountNodes, owned: Owned, storage: Element, at: number): Task {
  const { published, retracted } = changesIn(storage, yield* itemsOf(owned));
  yield* publishAll(nodes, owned, published, at);
  const { account } = owned;
  if (retracted.length > 0) {
    const node = yield* nodeOf(owned);
    yield* ask({ op: 'item.remove', owner: account.jid, node: node.name, ids: retracted });
    for (const id of retracted) {
      nodes.changed(account, node, id);
      const event = new Element('items', { node: node.name });
      event.c('retract', { id });
      nodes.tell(account, node, event);
    }
  }
  yield* keepOthers(account.jid, storage);
  if (published.length + retracted.length > 0) yield* tellList(nodes, owned);
}

function* listIn(owned: Owned): Task<Element> {
  const kept = yield* ask({ op: 'document.read', account: owned.account.jid, ...place });
  return listOf(yield* itemsOf(owned), kept === null ? [] : othersIn(parse(kept)));
}

/** Sends the whole list to older clients that want notifications. */
export function* tellList(nodes: AccountNodes, owned: Owned): Task {
  const node = newNode(owned.collection, NS.bookmarkStorage);
  nodes.tell(owned.account, node, itemsEvent(node, { id: 'current', xml: serialize(yield* listIn(owned)) }));
}

/** Answers a request to the legacy node with the list. The node exists once there are bookmarks; a client that finds
 *  none creates it. */
export function* answerAsList(
  nodes: AccountNodes,
  owned: Owned,
  { element, payload, at }: Pick<Asked, 'element' | 'payload' | 'at'>,
): Task<IqAnswer> {
  const { name } = element;
  const node = NS.bookmarkStorage;
  const answer = new Element('pubsub', { xmlns: payload.attrs.xmlns });
  if (name === 'items') {
    const list = yield* listIn(owned);
    if (list.children.length === 0) return new StanzaError('item-not-found');
    answer.c('items', { node }).c('item', { id: 'current' }).cnode(list);
    return answer;
  }
  if (name === 'publish') {
    const storage = ownChildren(element, 'item')[0]?.getChild('storage', NS.bookmarkStorage);
    if (storage === undefined)
      return new StanzaError('bad-request', undefined, { name: 'invalid-payload', xmlns: NS.pubsubErrors });
    yield* apply(nodes, owned, storage, at);
    answer.c('publish', { node }).c('item', { id: 'current' });
    return answer;
  }
  if (name === 'configure' && element.children.length === 0) {
    answer.c('configure', { node }).cnode(optionsForm(newNode(owned.collection, node).options));
    return answer;
  }
  // The node's options are fixed, and deleting it must not remove all bookmarks.
  return name === 'configure' || name === 'create' ? null : new StanzaError('not-allowed');
}

/** The result for an account without bookmarks: an empty node. Dino 0.4 adds no bookmark to a missing node. */
export function emptyNode(): Element {
  const answer = new Element('pubsub', { xmlns: NS.pubsub });
  answer.c('items', { node: NS.bookmarks });
  return answer;
}

/** Answers for the list in private storage (XEP-0049). */
export function* answerDocument(
  nodes: AccountNodes,
  owned: Owned,
  { type, document }: PrivateDocument,
  at: number,
): Task<Element | null> {
  yield* mergeBookmarks(nodes, owned, at);
  if (type === 'get') return yield* listIn(owned);
  yield* apply(nodes, owned, document, at);
  return null;
}
