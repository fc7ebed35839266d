/** Bookmarks of rooms for older clients, which keep one list of all in private storage or at a node: both are views of
 *  the items that newer clients have, and say the same at any time. Spec: XEP-0402 §5, §6, XEP-0411. Not here: how a
 *  list is compared with the items (pubsub/bookmarks.ts). @module */
import { Element, parse } from 'ltx';
import type { IqAnswer, PrivateDocument } from '../../../kernel/feature.ts';
import type { Asked } from '../../pubsub/asked.ts';
import { changesIn, idsAmong, listOf, othersIn, type Bookmark } from '../../pubsub/bookmarks.ts';
import { itemsEvent } from '../../pubsub/events.ts';
import { noteWritten } from '../../pubsub/lists.ts';
import { add, newNode } from '../../pubsub/nodes.ts';
import type { Node } from '../../../state/nodes.ts';
import type { ItemRecord } from '../../../store/node-operations.ts';
import { isOn, mostItems, optionsForm } from '../../pubsub/options.ts';
import type { Account } from '../../../state/resources.ts';
import { beyond, StanzaError } from '../../../stanzas/error.ts';
import { childElements, ownChildren } from '../../../stanzas/stanza.ts';
import { ask } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import type { AccountNodes, Owned } from './account-nodes.ts';

/** The document of private storage; it keeps what is no room, such as addresses of pages. */
const place = { space: NS.private, key: `${NS.bookmarkStorage} storage` } as const;

/** Whether a node has bookmarks, in whichever form. */
export const hasBookmarks = (node: string | undefined): boolean => node === NS.bookmarks || node === NS.bookmarkStorage;

/** All items, also beyond a limit that has been lowered. */
function* itemsOf({ account: { jid } }: Owned): Task<readonly ItemRecord[]> {
  const page = yield* ask({
    op: 'item.read',
    owner: jid,
    node: NS.bookmarks,
    isLast: false,
    limit: 2 ** 30,
    maxLength: Number.MAX_SAFE_INTEGER,
  });
  return page?.items ?? [];
}

/** Converts the rooms in an older client's private storage to items, before either is read. An existing item is
 *  kept. A room for which the node has no place stays in the document, and in the list. */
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
    const known = new Set(items.map(({ id }) => id));
    const added = changesIn(storage, items).published.filter(({ id }) => !known.has(id));
    const fitting = added.slice(0, Math.max(0, placesOf(owned) - items.length));
    const refusal = yield* publishAll(nodes, owned, fitting, at);
    if (refusal === undefined) yield* keepInDocument(jid, remainderOf(storage, [...items, ...fitting]));
  }
  collection.isMerged = true;
}

/** The children of a stored list that no item stands for. An entry that names no room is of no use to any client. */
function remainderOf(storage: Element, items: readonly Bookmark[]): readonly Element[] {
  const [idOf, known] = [idsAmong(items), new Set<string | undefined>(items.map(({ id }) => id))];
  known.add(undefined);
  return [...ownChildren(storage, 'conference').filter((old) => !known.has(idOf(old))), ...othersIn(storage)];
}

function* keepInDocument(account: Account['jid'], children: readonly Element[]): Task {
  const rest = new Element('storage', { xmlns: NS.bookmarkStorage });
  for (const other of children) rest.cnode(other);
  yield* ask({ op: 'document.write', account, ...place, xml: serialize(rest) });
}

const nodeOf = ({ collection }: Owned): Node => collection.nodes.get(NS.bookmarks) ?? newNode(collection, NS.bookmarks);

/** How many items the node takes. */
const placesOf = (owned: Owned): number =>
  isOn(nodeOf(owned).options, 'persist_items') ? owned.collection.limits.items : 0;

/** @returns why the node can't be created */
function* publishAll(
  nodes: AccountNodes,
  owned: Owned,
  published: readonly Bookmark[],
  at: number,
): Task<StanzaError | undefined> {
  if (published.length === 0) return undefined;
  const { account, collection } = owned;
  const node = nodeOf(owned);
  const refusal = collection.nodes.has(node.name) ? undefined : yield* add(collection, node);
  if (refusal !== undefined) return refusal;
  for (const { id, xml } of published) {
    noteWritten(node);
    yield* ask({
      op: 'item.write',
      owner: account.jid,
      node: node.name,
      item: { id, publisher: account.jid, at, xml },
      most: mostItems(node.options),
    });
    nodes.changed(account, node, id, xml);
    nodes.tell(account, node, itemsEvent(node, { id, xml }));
  }
  return undefined;
}

/** Changes the items to match a list of bookmarks.
 *  @returns why they can't have all of it; then nothing is changed */
function* apply(nodes: AccountNodes, owned: Owned, storage: Element, at: number): Task<StanzaError | undefined> {
  const items = yield* itemsOf(owned);
  const idOf = idsAmong(items);
  if (ownChildren(storage, 'conference').some((old) => idOf(old) === undefined))
    return new StanzaError('jid-malformed', 'A bookmark has no valid address of a room.');
  const { published, retracted } = changesIn(storage, items);
  const count = new Set([...items, ...published].map(({ id }) => id)).size - retracted.length;
  if (published.length > 0 && count > placesOf(owned)) return beyond(placesOf(owned), 'bookmarks');
  const { account } = owned;
  // Removals come first, since they make room.
  if (retracted.length > 0) {
    const node = nodeOf(owned);
    yield* ask({ op: 'item.remove', owner: account.jid, node: node.name, ids: retracted });
    for (const id of retracted) {
      nodes.changed(account, node, id);
      const event = new Element('items', { node: node.name });
      event.c('retract', { id });
      nodes.tell(account, node, event);
    }
  }
  const refusal = yield* publishAll(nodes, owned, published, at);
  if (refusal !== undefined) return refusal;
  yield* keepInDocument(account.jid, othersIn(storage));
  if (published.length + retracted.length > 0) yield* tellList(nodes, owned);
  return undefined;
}

function* listIn(owned: Owned): Task<Element> {
  const kept = yield* ask({ op: 'document.read', account: owned.account.jid, ...place });
  const items = yield* itemsOf(owned);
  return listOf(items, kept === null ? [] : remainderOf(parse(kept), items));
}

/** Sends the whole list to older clients that want notifications. Without such a client the items are not read. */
export function* tellList(nodes: AccountNodes, owned: Owned): Task {
  const node = newNode(owned.collection, NS.bookmarkStorage);
  if (!nodes.isWantedByOwner(owned.account, node)) return;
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
    const [storage, ...more] = ownChildren(element, 'item').flatMap(childElements);
    if (storage?.is('storage', NS.bookmarkStorage) !== true || more.length > 0)
      return new StanzaError('bad-request', undefined, { name: 'invalid-payload', xmlns: NS.pubsubErrors });
    const refusal = yield* apply(nodes, owned, storage, at);
    if (refusal !== undefined) return refusal;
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
): Task<Element | null | StanzaError> {
  yield* mergeBookmarks(nodes, owned, at);
  if (type === 'get') return yield* listIn(owned);
  return (yield* apply(nodes, owned, document, at)) ?? null;
}
