/** Dispatches requests to the nodes of one owner: one function for each child of `<pubsub/>`. Spec: XEP-0060 §5 to §8.
 *  Not here: whom the nodes belong to, and who is told of what is new (pep.ts, service.ts). @module */
import type { IqAnswer } from '../kernel/feature.ts';
import { StanzaError } from '../stanzas/error.ts';
import { childElements } from '../stanzas/stanza.ts';
import type { Task } from '../store/task.ts';
import { NS } from '../xml/namespaces.ts';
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
export function answerPubsub(type: 'get' | 'set', asked: Omit<Asked, 'element'>): IqAnswer | Task<IqAnswer> {
  const [element] = childElements(asked.payload);
  if (element === undefined) return new StanzaError('bad-request');
  const answer = answering.get(`${type} ${asked.payload.attrs.xmlns} ${element.name}`);
  return answer === undefined
    ? new StanzaError('feature-not-implemented', undefined, { name: 'unsupported', xmlns: NS.pubsubErrors })
    : answer({ ...asked, element });
}
