/** Who may do what at a node. Spec: XEP-0060 §4.1, §4.5, §6.5.9, §7.1.3. Not here: what is done (publish.ts, read.ts,
 *  manage.ts). @module */
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import { StanzaError } from '../stanzas/error.ts';
import { NS } from '../xml/namespaces.ts';
import type { Node, Relation } from './nodes.ts';
import type { NodeAffiliation } from '../store/node-operations.ts';
import { optionOf } from './options.ts';

/** An error with what XEP-0060 adds to it.
 *  @example
 *  pubsubError('bad-request', 'nodeid-required'); */
export const pubsubError = (
  condition: ConstructorParameters<typeof StanzaError>[0],
  specific: string,
  text?: string,
): StanzaError => new StanzaError(condition, text, { name: specific, xmlns: NS.pubsubErrors });

/** The affiliation of an address at a node. */
export function affiliationOf({ affiliations }: Node, { isOwner }: Relation, { bare }: Jid): NodeAffiliation | 'none' {
  return isOwner ? 'owner' : (affiliations.get(bare) ?? 'none');
}

/** The error for a reader who may not read a node or subscribe to it; undefined if it may. Without a presence
 *  subscription, the error is the same for every node, existing or not, so it reveals neither nodes nor accounts
 *  (THEOREMS T5). */
export function readingRefusal(node: Node | undefined, relation: Relation, reader: Jid): StanzaError | undefined {
  if (node === undefined)
    return relation.isOwner || relation.isSubscriber ? new StanzaError('item-not-found') : unseen();
  const affiliation = affiliationOf(node, relation, reader);
  if (affiliation === 'outcast') return new StanzaError('forbidden');
  if (affiliation !== 'none' && affiliation !== 'publish-only') return undefined;
  switch (optionOf(node.options, 'access_model')) {
    case 'open':
      return undefined;
    case 'presence':
      return relation.isSubscriber ? undefined : unseen();
    case 'roster':
      if (relation.groups.some((group) => node.options['roster_groups_allowed']?.includes(group))) return undefined;
      return relation.isSubscriber ? pubsubError('not-authorized', 'not-in-roster-group') : unseen();
    case 'authorize':
      return pubsubError('not-authorized', 'not-subscribed');
    default:
      return relation.isSubscriber ? pubsubError('not-allowed', 'closed-node') : unseen();
  }
}

const unseen = (): StanzaError => pubsubError('not-authorized', 'presence-subscription-required');

/** The state that a subscription has or would have (§4.2): where owners approve, it is pending until the subscriber is
 *  a member. */
export function subscriptionOf({ options, affiliations }: Node, address: string): 'pending' | 'subscribed' {
  const jid = optionOf(options, 'access_model') === 'authorize' ? parseJid(address) : undefined;
  return jid === undefined || affiliations.has(jid.bare) ? 'subscribed' : 'pending';
}

/** Whether somebody may publish at a node (§4.1, §16.4.3 `publish_model`). */
export function mayPublish(node: Node, relation: Relation, publisher: Jid): boolean {
  const affiliation = affiliationOf(node, relation, publisher);
  if (
    affiliation === 'outcast'
    || affiliation === 'owner'
    || affiliation === 'publisher'
    || affiliation === 'publish-only'
  )
    return affiliation !== 'outcast';
  const model = optionOf(node.options, 'publish_model');
  if (model === 'subscribers')
    return [publisher.bare, publisher.full].some(
      (address) =>
        address !== undefined && node.subscriptions.has(address) && subscriptionOf(node, address) === 'subscribed',
    );
  return model === 'open' && readingRefusal(node, relation, publisher) === undefined;
}
