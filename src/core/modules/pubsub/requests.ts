/** Dispatches requests to the nodes of one owner: one function for each child of `<pubsub/>`. Spec: XEP-0060 §5 to §8.
 *  Not here: whom the nodes belong to, and who is told of what is new (pep.ts, service.ts). @module */
import { expiryTime } from '../../kernel/expiry-time.ts';
import type { IqAnswer } from '../../kernel/feature.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { beyond, StanzaError } from '../../stanzas/error.ts';
import { childElements } from '../../stanzas/stanza.ts';
import { isTask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { hasAccess, rightsOf } from './access.ts';
import { expires, removeExpired } from './expiry.ts';
import { mayBeFull } from './lists.ts';
import {
  affiliate,
  configuration,
  configure,
  create,
  listAffiliations,
  listSubscriptions,
  remove,
  subscribePeople,
  usualConfiguration,
} from './manage.ts';
import type { Asked } from './asked.ts';
import { publish, purge, retract } from './publish.ts';
import { items, ownAffiliations, ownSubscriptions, subscribe, unsubscribe } from './read.ts';
import { inTurn } from './turns.ts';
import { grantRefusal } from '../../accounts/removal-fence.ts';
import { removalsOf } from '../../accounts/predecessors.ts';

/** Requests that may wait for one node before those of anybody but its owners and publishers are refused. */
const MOST_WAITING = 1_000;

/** Does what one element asks. */
export type Answering = (asked: Asked) => IqAnswer | Task<IqAnswer>;

const answering: ReadonlyMap<string, Answering> = new Map<string, Answering>([
  [`get ${NS.pubsub} items`, items],
  [`get ${NS.pubsub} subscriptions`, ownSubscriptions],
  [`get ${NS.pubsub} affiliations`, ownAffiliations],
  [`set ${NS.pubsub} publish`, publish],
  [`set ${NS.pubsub} retract`, retract],
  [`set ${NS.pubsub} subscribe`, subscribe],
  [`set ${NS.pubsub} unsubscribe`, unsubscribe],
  [`set ${NS.pubsub} create`, create],
  [`get ${NS.pubsubOwner} configure`, configuration],
  [`set ${NS.pubsubOwner} configure`, configure],
  [`get ${NS.pubsubOwner} default`, usualConfiguration],
  [`set ${NS.pubsubOwner} delete`, remove],
  [`set ${NS.pubsubOwner} purge`, purge],
  [`get ${NS.pubsubOwner} affiliations`, listAffiliations],
  [`set ${NS.pubsubOwner} affiliations`, affiliate],
  [`get ${NS.pubsubOwner} subscriptions`, listSubscriptions],
  [`set ${NS.pubsubOwner} subscriptions`, subscribePeople],
]);

/** Answers `<pubsub/>`. */
export function answerPubsub(
  kernel: Kernel,
  type: 'get' | 'set',
  request: Omit<Asked, 'element' | 'grantRefusal' | 'removals'>,
): IqAnswer | Task<IqAnswer> {
  const { collection, payload, from, relation } = request;
  const [element] = childElements(payload);
  if (element === undefined) return new StanzaError('bad-request');
  const handler = answering.get(`${type} ${payload.attrs.xmlns} ${element.name}`);
  if (handler === undefined)
    return new StanzaError('feature-not-implemented', undefined, { name: 'unsupported', xmlns: NS.pubsubErrors });
  const asked: Asked = {
    ...request,
    element,
    grantRefusal: (users) => grantRefusal(kernel, users),
    removals: () => removalsOf(kernel.config, from.bare),
  };
  // A request that has waited could still make its sender an owner or a subscriber.
  const answer: typeof handler = (now) => grantRefusal(kernel, [from.bare]) ?? handler(now);
  const { node: name = '' } = element.attrs;
  const waiting = collection.turns?.get(name)?.queue.length;
  if (waiting === undefined && !isExclusive(asked)) return answer(asked);
  const named = collection.nodes.get(name);
  if ((waiting ?? 0) >= MOST_WAITING && named !== undefined && rightsOf(named, relation, from).change !== 'any')
    return beyond(MOST_WAITING, 'requests that wait for one node');
  // The roster may change while the request waits.
  const current = (): Asked => ({ ...asked, relation: collection.relationOf(from) });
  return inTurn(
    kernel,
    collection,
    name,
    () => isExclusive(current()),
    function* () {
      const node = collection.nodes.get(name);
      if (node !== undefined && hasAccess(node, current().relation, from))
        yield* removeExpired(collection, node, Math.min(request.at, expiryTime(kernel)));
      const given = answer(current());
      return isTask(given) ? yield* given : given;
    },
  );
}

/** Whether a request waits for the store before it writes or removes items, and so needs its node to itself: it
 *  creates the node, removes expired items, or must know the items' authors or their number. */
function isExclusive({ collection, element, relation, from }: Asked): boolean {
  const node = collection.nodes.get(element.attrs.node ?? '');
  if (node === undefined) return element.name === 'publish' && (relation.isOwner || relation.isCreator === true);
  const changesItems = element.name === 'publish' || element.name === 'retract';
  const needsItems =
    expires(node.options)
    || (changesItems && rightsOf(node, relation, from).change === 'own')
    || (element.name === 'publish' && mayBeFull(node, collection));
  return needsItems && hasAccess(node, relation, from);
}
