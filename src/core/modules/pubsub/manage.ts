/** The owner's operations on nodes. Spec: XEP-0060 §8. Not here: publishing (publish.ts), what the options say
 *  (options.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { IqAnswer } from '../../kernel/feature.ts';
import { beyond, StanzaError } from '../../stanzas/error.ts';
import { formIn } from '../../stanzas/forms.ts';
import { paged } from '../../stanzas/pages.ts';
import { parseJid } from '../../stanzas/jid.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { ownChildren } from '../../stanzas/stanza.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { detached } from '../../xml/detached.ts';
import { NS } from '../../xml/namespaces.ts';
import { readingRefusal, subscriptionOf } from './access.ts';
import { decide } from './approval.ts';
import { ownNode } from './asked.ts';
import type { Asked } from './asked.ts';
import { add, keep, newNode } from './nodes.ts';
import type { NodeAffiliation } from '../../store/node-operations.ts';
import { fixedIn } from './known-nodes.ts';
import { isOn, optionOf, optionsForm, optionsResult, readOptions, usualOptions } from './options.ts';

const affiliations: ReadonlySet<string> = new Set<NodeAffiliation>([
  'owner',
  'publisher',
  'publish-only',
  'member',
  'outcast',
]);

/** §8.1. */
export function* create({ collection, element, payload, relation, from, at }: Asked): Task<IqAnswer> {
  if (!relation.isOwner && relation.isCreator !== true)
    return readingRefusal(undefined, relation, from) ?? new StanzaError('forbidden');
  const { node: given = '' } = element.attrs;
  const name = given === '' ? `node-${at.toString(36)}-${collection.nodes.size}` : detached(given);
  if (collection.nodes.has(name)) return new StanzaError('conflict');
  const [configure] = ownChildren(payload, 'configure');
  const form = configure === undefined ? undefined : formIn(configure);
  const options = form === undefined ? {} : readOptions(form, NS.pubsubNodeConfig, collection);
  if (options instanceof StanzaError) return options;
  const refusal = yield* add(collection, newNode(collection, name, options), relation.isOwner ? undefined : from.bare);
  if (refusal !== undefined || given !== '') return refusal ?? null;
  const answer = new Element('pubsub', { xmlns: NS.pubsub });
  answer.c('create', { node: name });
  return answer;
}

/** §8.2.1. */
export function configuration(asked: Asked): IqAnswer {
  const node = ownNode(asked);
  if (node instanceof StanzaError) return node;
  const answer = new Element('pubsub', { xmlns: NS.pubsubOwner });
  const { collection } = asked;
  answer.c('configure', { node: node.name }).cnode(optionsForm(node.options, collection.models, collection.groups?.()));
  return answer;
}

/** §8.3. */
export function usualConfiguration({ collection: { usual = usualOptions, models } }: Asked): IqAnswer {
  const answer = new Element('pubsub', { xmlns: NS.pubsubOwner });
  answer.c('default').cnode(optionsForm(usual, models));
  return answer;
}

/** §8.2.4. */
export function* configure(asked: Asked): Task<IqAnswer> {
  const node = ownNode(asked);
  if (node instanceof StanzaError) return node;
  const form = formIn(asked.element);
  if (form === undefined) return new StanzaError('bad-request');
  if (form.attrs.type === 'cancel') return null;
  const changes = readOptions(form, NS.pubsubNodeConfig, asked.collection);
  if (changes instanceof StanzaError) return changes;
  const before = node.options;
  const after = (node.options = fixedIn(node.name, { ...before, ...changes }));
  yield* keep(asked.collection, node, () => {
    if (node.options === after) node.options = before;
  });
  if (isOn(after, 'notify_config')) {
    const event = new Element('configuration', { node: node.name });
    if (isOn(after, 'deliver_payloads')) event.cnode(optionsResult(after));
    asked.tell(node, event);
  }
  return null;
}

/** Deletes a node with its items (§8.4). */
export function* remove(asked: Asked): Task<IqAnswer> {
  const node = ownNode(asked);
  if (node instanceof StanzaError) return node;
  const { nodes, owner } = asked.collection;
  nodes.delete(node.name);
  try {
    yield* ask({ op: 'node.remove', owner, node: node.name });
  } catch (failure) {
    if (!nodes.has(node.name)) nodes.set(node.name, node);
    throw failure;
  }
  if (isOn(node.options, 'notify_delete')) asked.tell(node, new Element('delete', { node: node.name }));
  return null;
}

/** §8.9.1. */
export function listAffiliations(asked: Asked): IqAnswer {
  const node = ownNode(asked);
  if (node instanceof StanzaError) return node;
  const answer = new Element('pubsub', { xmlns: NS.pubsubOwner });
  const list = answer.c('affiliations', { node: node.name });
  const ownerOfAll = asked.relation.isOwner ? [[asked.collection.owner, 'owner'] as const] : [];
  for (const [jid, affiliation] of [...ownerOfAll, ...node.affiliations]) list.c('affiliation', { jid, affiliation });
  return paged(asked.payload, list, 'jid');
}

/** §8.9.2. */
export function* affiliate(asked: Asked): Task<IqAnswer> {
  const node = ownNode(asked);
  if (node instanceof StanzaError) return node;
  const {
    collection: { limits, owner },
    element,
  } = asked;
  const before = new Map(node.affiliations);
  const changes = new Map<BareJid, string>();
  for (const {
    attrs: { jid: text = '', affiliation = '' },
  } of ownChildren(element, 'affiliation')) {
    const jid = parseJid(text);
    if (jid === undefined || (affiliation !== 'none' && !affiliations.has(affiliation)))
      return new StanzaError('bad-request');
    if (jid.bare === owner) return new StanzaError('not-acceptable', 'The owner of all nodes stays what he is.');
    const refusal = affiliation === 'none' || affiliation === 'outcast' ? undefined : asked.grantRefusal([jid.bare]);
    if (refusal !== undefined) return refusal;
    changes.set(jid.bare, affiliation);
  }
  for (const [jid, affiliation] of changes) {
    if (affiliation === 'none') node.affiliations.delete(jid);
    else node.affiliations.set(jid, affiliation as NodeAffiliation);
  }
  const undo = (): void => restore(node.affiliations, before);
  if (node.affiliations.size > limits.people) {
    undo();
    return beyond(limits.people, 'affiliations of a node');
  }
  if (!asked.relation.isOwner && ![...node.affiliations.values()].includes('owner')) {
    undo();
    return new StanzaError('not-acceptable', 'A node has an owner.');
  }
  yield* keep(asked.collection, node, undo);
  return null;
}

function restore<K, V>(map: Map<K, V>, before: ReadonlyMap<K, V>): void {
  map.clear();
  for (const [key, value] of before) map.set(key, value);
}

/** §8.8.1. */
export function listSubscriptions(asked: Asked): IqAnswer {
  const node = ownNode(asked);
  if (node instanceof StanzaError) return node;
  const answer = new Element('pubsub', { xmlns: NS.pubsubOwner });
  const list = answer.c('subscriptions', { node: node.name });
  for (const jid of node.subscriptions) list.c('subscription', { jid, subscription: subscriptionOf(node, jid) });
  return paged(asked.payload, list, 'jid');
}

/** An owner ends subscriptions or approves pending ones (§8.8.2), but can't subscribe anybody. */
export function* subscribePeople(asked: Asked): Task<IqAnswer> {
  const node = ownNode(asked);
  if (node instanceof StanzaError) return node;
  const ended: Jid[] = [];
  const approved: Jid[] = [];
  for (const {
    attrs: { jid: text = '', subscription },
  } of ownChildren(asked.element, 'subscription')) {
    const jid = parseJid(text);
    if (jid === undefined) return new StanzaError('bad-request');
    if (subscription === 'none') ended.push(jid);
    else if (!node.subscriptions.has(jid.full ?? jid.bare))
      return new StanzaError('not-acceptable', 'Who wants to subscribe does so himself.');
    else if (subscription === 'subscribed' && subscriptionOf(node, jid.bare) === 'pending') approved.push(jid);
  }
  if (optionOf(node.options, 'access_model') === 'authorize') {
    for (const jid of [...ended, ...approved]) {
      const refusal = yield* decide(asked, node, jid, approved.includes(jid));
      if (refusal !== undefined) return refusal;
    }
    return null;
  }
  const before = [...node.subscriptions];
  for (const { full, bare } of ended) node.subscriptions.delete(full ?? bare);
  yield* keep(asked.collection, node, () => before.forEach((address) => node.subscriptions.add(address)));
  return null;
}
