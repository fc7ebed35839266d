/** Subscriptions that an owner approves. Who is approved is a member of the node from then on, so a subscription of
 *  anybody else is one that waits, and the store keeps nothing more for it. Spec: XEP-0060 §4.5, §6.1.4, §8.6.
 *  Not here: asking for one (read.ts). @module */
import { Element } from 'ltx';
import { defaultRoomLimits } from '../../config/config.ts';
import { beyond, StanzaError } from '../../stanzas/error.ts';
import { booleanOf, formElement, formIn, readForm } from '../../stanzas/forms.ts';
import type { Jid } from '../../stanzas/jid.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import type { Asked } from './asked.ts';
import { keep } from './nodes.ts';
import type { Node } from '../../state/nodes.ts';

const formType = `${NS.pubsub}#subscribe_authorization`;

/** Asks each owner whether an address may subscribe. */
export function* askOwners(asked: Asked, { name, affiliations }: Node, address: string): Task {
  for (const [owner, affiliation] of [...affiliations]) {
    if (affiliation !== 'owner') continue;
    const fields = [
      { var: 'pubsub#node', type: 'text-single', label: 'Node', values: [name] },
      { var: 'pubsub#subscriber_jid', type: 'jid-single', label: 'Who wants to subscribe', values: [address] },
      { var: 'pubsub#allow', type: 'boolean', label: 'Allow that?', values: ['false'] },
    ];
    const form = formElement('form', formType, fields, { title: 'Somebody wants to subscribe' });
    const passed = yield* asked.gate(form, owner);
    if (passed !== undefined) asked.send?.(owner, passed);
  }
}

/** Converts an owner's approval form to the equivalent request (§8.8.2); null when the owner cancels, undefined for a
 *  message without a form. */
export function decisionIn(message: Element): Element | StanzaError | null | undefined {
  const form = formIn(message);
  if (form === undefined) return undefined;
  if (form.attrs.type === 'cancel') return null;
  const fields = readForm(form, formType, defaultRoomLimits);
  if (fields instanceof StanzaError) return fields;
  const [node, jid, allow] = ['node', 'subscriber_jid', 'allow'].map((name) => fields.get(`pubsub#${name}`)?.[0]);
  const isAllowed = booleanOf(allow);
  if (form.attrs.type !== 'submit' || isAllowed === undefined) return new StanzaError('bad-request');
  const request = new Element('pubsub', { xmlns: NS.pubsubOwner });
  request.c('subscriptions', { node }).c('subscription', { jid, subscription: isAllowed ? 'subscribed' : 'none' });
  return request;
}

/** Approves or ends a subscription, with the right to read the node, and notifies the subscriber.
 *  @returns why there is no room for him */
export function* decide(
  { collection, send }: Asked,
  node: Node,
  { bare, full }: Jid,
  isApproved: boolean,
): Task<StanzaError | undefined> {
  const { affiliations, subscriptions } = node;
  const address = full ?? bare;
  const before = affiliations.get(bare);
  // While an earlier decision was written, the node may have been removed: to write it would bring it back.
  if (!subscriptions.has(address) || collection.nodes.get(node.name) !== node) return undefined;
  if (isApproved && before === undefined) {
    if (affiliations.size >= collection.limits.people)
      return beyond(collection.limits.people, 'affiliations of a node');
    affiliations.set(bare, 'member');
  }
  if (!isApproved) subscriptions.delete(address);
  if (!isApproved && before === 'member') affiliations.delete(bare);
  yield* keep(collection, node, () => {
    subscriptions.add(address);
    if (before === undefined) affiliations.delete(bare);
    else affiliations.set(bare, before);
  });
  const event = new Element('event', { xmlns: NS.pubsubEvent });
  event.c('subscription', { node: node.name, jid: address, subscription: isApproved ? 'subscribed' : 'none' });
  send?.(address, event);
  return undefined;
}
