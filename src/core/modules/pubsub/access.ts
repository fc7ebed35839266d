/** Who may do what at a node. Spec: XEP-0060 §4.1, §4.5, §6.5.9, §7.1.3. Not here: what is done (publish.ts, read.ts,
 *  manage.ts). @module */
import { parseJid } from '../../stanzas/jid.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { NS } from '../../xml/namespaces.ts';
import type { Node, Relation } from '../../state/nodes.ts';
import type { ItemRecord, NodeAffiliation } from '../../store/node-operations.ts';
import { optionOf } from './options.ts';
import { isSameAccount, type RemovalTimes } from '../../accounts/predecessors.ts';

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

/** Whether everybody may read a node. */
export const isPublic = ({ options, affiliations }: Node): boolean =>
  optionOf(options, 'access_model') === 'open' && ![...affiliations.values()].includes('outcast');

const unseen = (): StanzaError => pubsubError('not-authorized', 'presence-subscription-required');

/** The state that a subscription has or would have (§4.2): where owners approve, it is pending until the subscriber is
 *  a member. */
export function subscriptionOf({ options, affiliations }: Node, address: string): 'pending' | 'subscribed' {
  const jid = optionOf(options, 'access_model') === 'authorize' ? parseJid(address) : undefined;
  return jid === undefined || affiliations.has(jid.bare) ? 'subscribed' : 'pending';
}

/** What an affiliation may do with the items of a node (§4.1; docs/reference/access.md). */
interface ItemRights {
  /** Whether it may publish; with `model`, the node's `publish_model` decides. */
  readonly publish: boolean | 'model';
  /** Whose items it may replace and retract. */
  readonly change: 'any' | 'own' | 'none';
  /** Whose item its new one may push out of a full node. */
  readonly displace: 'any' | 'own' | 'none';
}

const itemRights: Readonly<Record<NodeAffiliation | 'none', ItemRights>> = {
  owner: { publish: true, change: 'any', displace: 'any' },
  publisher: { publish: true, change: 'any', displace: 'any' },
  'publish-only': { publish: true, change: 'own', displace: 'any' },
  member: { publish: 'model', change: 'own', displace: 'own' },
  none: { publish: 'model', change: 'own', displace: 'own' },
  outcast: { publish: false, change: 'none', displace: 'none' },
};

/** What somebody may do with the items of a node. */
export const rightsOf = (node: Node, relation: Relation, requester: Jid): ItemRights =>
  itemRights[affiliationOf(node, relation, requester)];

/** Whether a right to change or displace extends to an item.
 *  @param removals those of the requester's name */
export const covers = (right: ItemRights['change'], item: ItemRecord, { bare }: Jid, removals: RemovalTimes): boolean =>
  right === 'any' || (right === 'own' && item.publisher === bare && isSameAccount(removals, item.at));

/** Whether somebody may publish at a node (§4.1, §16.4.3 `publish_model`). */
export function mayPublish(node: Node, relation: Relation, publisher: Jid): boolean {
  const { publish } = rightsOf(node, relation, publisher);
  if (publish !== 'model') return publish;
  if (readingRefusal(node, relation, publisher) !== undefined) return false;
  const model = optionOf(node.options, 'publish_model');
  if (model !== 'subscribers') return model === 'open';
  return [publisher.bare, publisher.full].some((address) => address !== undefined && node.subscriptions.has(address));
}

/** Whether somebody may read or publish. The requests of anybody else are refused without a look at the items. */
export const hasAccess = (node: Node, relation: Relation, requester: Jid): boolean =>
  readingRefusal(node, relation, requester) === undefined || mayPublish(node, relation, requester);
