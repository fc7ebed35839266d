/** Publishing items, and taking them back. Spec: XEP-0060 §7, §8.5. Not here: who is told (events.ts). @module */
import { Element } from 'ltx';
import type { IqAnswer } from '../../kernel/feature.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { formIn } from '../../stanzas/forms.ts';
import { childElements, ownChildren } from '../../stanzas/stanza.ts';
import type { ItemRecord } from '../../store/node-operations.ts';
import { unbounded } from '../../store/server-list.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { detached } from '../../xml/detached.ts';
import { NS } from '../../xml/namespaces.ts';
import { serialize } from '../../xml/writer.ts';
import { affiliationOf, covers, hasAccess, mayPublish, pubsubError, readingRefusal, rightsOf } from './access.ts';
import { ownNode } from './asked.ts';
import type { Asked } from './asked.ts';
import { itemsEvent } from './events.ts';
import { add, newNode } from './nodes.ts';
import type { Collection, Node } from '../../state/nodes.ts';
import { fixedIn } from './known-nodes.ts';
import { keptAt, listRefusal, nodeFull, noteWritten } from './lists.ts';
import { isOn, optionOf, PRIVATE_OPTION, readOptions, unmetIn } from './options.ts';
import type { Options } from './options.ts';

/** Characters of an item's id. */
const MOST_CHARACTERS = 1_023;

/** §7.1: nobody hears of an item before the store has it. */
export function* publish(asked: Asked): Task<IqAnswer> {
  const { collection, element, from, at } = asked;
  const { node: name } = element.attrs;
  if (name === undefined || name === '') return pubsubError('bad-request', 'nodeid-required');
  const conditions = conditionsOf(asked);
  if (conditions instanceof StanzaError) return conditions;
  const known = collection.nodes.get(name);
  const fault = known === undefined ? creationFault(asked) : publicationFault(asked, known, conditions);
  if (fault !== undefined) return fault;
  const node = known ?? newNode(collection, detached(name), conditions);
  const item = itemOf(asked, node);
  if (item instanceof StanzaError) return item;
  if (known === undefined) {
    const refusal = yield* add(collection, node, asked.relation.isOwner ? undefined : from.bare);
    if (refusal !== undefined) return refusal;
    node.countBound = 0;
  }
  const most = keptAt(node, collection);
  const record = { id: item.id, publisher: from.bare, at, xml: item.xml };
  if (most > 0) {
    const refusal =
      (yield* overwritingFault(asked, node, item.id, most)) ?? (yield* listRefusal(collection, node, item.id));
    if (refusal !== undefined) return refusal;
    noteWritten(node);
    yield* ask({ op: 'item.write', owner: collection.owner, node: node.name, item: record, most });
  }
  asked.changed?.(node, item.id, item.xml);
  if (isOn(node.options, 'deliver_notifications')) asked.tell(node, itemsEvent(node, record));
  const answer = new Element('pubsub', { xmlns: NS.pubsub });
  const published = answer.c('publish', { node: node.name });
  if (item.id !== '') published.c('item', { id: item.id });
  return answer;
}

const oneItem = { op: 'item.read', isLast: false, limit: 1, maxLength: 0 } as const;

function* storedItem({ owner }: Collection, { name }: Node, id: string): Task<ItemRecord | undefined> {
  return (yield* ask({ ...oneItem, owner, node: name, ids: [id] }))?.items[0];
}

/** The error for an item that would take the place of one that its publisher may not remove: of the item with its id,
 *  or of the oldest item of a full node.
 *  @param most how many items the node keeps */
function* overwritingFault(asked: Asked, node: Node, id: string, most: number): Task<StanzaError | undefined> {
  const { collection, relation, from } = asked;
  const { change, displace } = rightsOf(node, relation, from);
  if (change === 'any') return undefined;
  const removals = yield* asked.removals();
  const replaced = yield* storedItem(collection, node, id);
  if (replaced !== undefined && !covers(change, replaced, from, removals)) return notOwn();
  if (displace === 'any' || most === unbounded) return undefined;
  const page = yield* ask({ ...oneItem, owner: collection.owner, node: node.name });
  const [oldest] = page?.items ?? [];
  // The excess can be above 1, since an imported node may have more items than `most`.
  const excess = (page?.count ?? 0) + (replaced === undefined ? 1 : 0) - most;
  const isAllowed = oldest === undefined || excess <= 0 || (excess === 1 && covers(displace, oldest, from, removals));
  return isAllowed ? undefined : nodeFull(most);
}

const notOwn = (): StanzaError => new StanzaError('forbidden', 'You are not the author of this item.');

/** The conditions of a publisher (§7.1.5). */
function conditionsOf({ payload, collection }: Asked): Options | StanzaError {
  const [element] = ownChildren(payload, 'publish-options');
  const form = element === undefined ? undefined : formIn(element);
  return form === undefined ? {} : readOptions(form, NS.pubsubPublishOptions, collection);
}

/** The error for publishing at a missing node; none for a requester who may create nodes, since publishing creates
 *  it. */
const creationFault = ({ relation, from }: Asked): StanzaError | undefined =>
  relation.isOwner || relation.isCreator === true ? undefined : readingRefusal(undefined, relation, from);

function publicationFault(asked: Asked, node: Node, conditions: Options): StanzaError | undefined {
  const { collection, relation, from } = asked;
  if (!mayPublish(node, relation, from)) return readingRefusal(node, relation, from) ?? new StanzaError('forbidden');
  if (PRIVATE_OPTION in conditions && affiliationOf(node, relation, from) !== 'owner')
    return new StanzaError('forbidden', `Only an owner can make ${PRIVATE_OPTION} a condition.`);
  const unmet = unmetIn(node.options, fixedIn(node.name, conditions), collection.limits);
  return unmet === undefined
    ? undefined
    : pubsubError('conflict', 'precondition-not-met', `The node has another ${unmet}.`);
}

interface Item {
  readonly id: string;
  readonly xml: string;
}

/** The one item of a publication (§7.1.3). */
function itemOf({ element, collection, at }: Asked, node: Node): Item | StanzaError {
  const items = ownChildren(element, 'item');
  const [item] = items;
  const isKept = isOn(node.options, 'persist_items');
  if (items.length > 1) return pubsubError('bad-request', 'max-items-exceeded');
  if (item === undefined)
    return isKept || isOn(node.options, 'deliver_payloads')
      ? pubsubError('bad-request', 'item-required')
      : { id: '', xml: '' };
  if (!isKept && !isOn(node.options, 'deliver_payloads')) return pubsubError('bad-request', 'item-forbidden');
  const payloads = childElements(item);
  const [payload] = payloads;
  if (payloads.length > 1) return pubsubError('bad-request', 'invalid-payload');
  if (payload === undefined && isOn(node.options, 'deliver_payloads'))
    return pubsubError('bad-request', 'payload-required');
  const xml = payload === undefined ? '' : detached(serialize(payload));
  const size = optionOf(node.options, 'max_payload_size');
  const most = size === 'max' ? collection.limits.itemCharacters : Number(size);
  if (xml.length > most)
    return pubsubError('not-acceptable', 'payload-too-big', `This node takes no more than ${most} characters.`);
  const { id = '' } = item.attrs;
  if (id.length > MOST_CHARACTERS)
    return new StanzaError('not-acceptable', `The id of an item has no more than ${MOST_CHARACTERS} characters.`);
  return { id: id === '' ? nameFor(collection, at) : detached(id), xml };
}

/** An id for an item that has none (§7.1.2): the time, and how many were named since the nodes were read. */
const nameFor = (collection: Collection, at: number): string => `${at.toString(36)}-${(collection.named += 1)}`;

/** §7.2. */
export function* retract(asked: Asked): Task<IqAnswer> {
  const { collection, element, relation, from } = asked;
  const { node: name, notify } = element.attrs;
  if (name === undefined || name === '') return pubsubError('bad-request', 'nodeid-required');
  const ids = [...new Set(ownChildren(element, 'item').map(({ attrs: { id = '' } }) => id))].filter((id) => id !== '');
  if (ids.length === 0) return pubsubError('bad-request', 'item-required');
  const node = collection.nodes.get(name);
  if (node === undefined) return readingRefusal(undefined, relation, from) ?? new StanzaError('item-not-found');
  if (!hasAccess(node, relation, from)) return readingRefusal(node, relation, from) ?? new StanzaError('forbidden');
  if (!isOn(node.options, 'persist_items')) return pubsubError('feature-not-implemented', 'unsupported');
  const { change } = rightsOf(node, relation, from);
  const removals = change === 'any' ? [] : yield* asked.removals();
  for (const id of change === 'any' ? [] : ids) {
    const item = yield* storedItem(collection, node, id);
    if (item === undefined && mayPublish(node, relation, from)) return new StanzaError('item-not-found');
    if (item === undefined || !covers(change, item, from, removals)) return notOwn();
  }
  const removed = yield* ask({ op: 'item.remove', owner: collection.owner, node: name, ids });
  if (removed === 0) return new StanzaError('item-not-found');
  for (const id of ids) asked.changed?.(node, id);
  if (notify === 'true' || notify === '1' || isOn(node.options, 'notify_retract')) {
    // One retraction per message, because some clients read only the first.
    for (const id of ids) {
      const items = new Element('items', { node: name });
      items.c('retract', { id });
      asked.tell(node, items);
    }
  }
  return null;
}

/** §8.5. */
export function* purge(asked: Asked): Task<IqAnswer> {
  const node = ownNode(asked);
  if (node instanceof StanzaError) return node;
  if (!isOn(node.options, 'persist_items')) return pubsubError('feature-not-implemented', 'unsupported');
  yield* ask({ op: 'item.remove', owner: asked.collection.owner, node: node.name });
  if (isOn(node.options, 'notify_retract')) asked.tell(node, new Element('purge', { node: node.name }));
  return null;
}
